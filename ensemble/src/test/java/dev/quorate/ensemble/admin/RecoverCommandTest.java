package dev.quorate.ensemble.admin;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.ForcedRecoveryResult;
import dev.quorate.ensemble.zab.ForcedRecoveryResult.Reason;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the validation and the responses of the recover command against a fake member. */
class RecoverCommandTest {
    private static final Configuration CURRENT = new Configuration(
            0x100000001L,
            1,
            4,
            List.of(new ConfigMember(1, 1, true, "a:1:2;3"), new ConfigMember(2, 1, true, "b:1:2;3")),
            null);

    private final List<List<Integer>> requests = new ArrayList<>();
    private final List<CompletableFuture<ForcedRecoveryResult>> outcomes = new ArrayList<>();

    @Test
    void completedRecoveryReturnsTheNewConfiguration() throws Exception {
        var response = post("{\"lost\":[2,3]}", 60_000);
        assertThat(requests).containsExactly(List.of(2, 3));
        assertThat(response).isNotDone();
        outcomes.getFirst().complete(new ForcedRecoveryResult.Done(CURRENT));
        assertThat(text(response))
                .isEqualTo("200 {\"config\":\"server.1=a:1:2;3\\nserver.2=b:1:2;3\\nversion=100000001\","
                        + "\"configVersion\":\"0x100000001\"}\n");
    }

    @ParameterizedTest
    @CsvSource({
        "QUORUM_LEFT, QuorumLeft",
        "NOT_A_MEMBER, NotAMember",
        "DAMAGED, Damaged",
        "MEMBER_ALIVE, MemberAlive",
        "MEMBER_MISSING, MemberMissing",
        "MEMBER_NEWER, MemberNewer"
    })
    void refusalHasACodeAndAMessage(Reason reason, String code) throws Exception {
        var response = post("{\"lost\":[]}", 60_000);
        outcomes.getFirst().complete(new ForcedRecoveryResult.Refused(reason, "do this"));
        assertThat(text(response)).isEqualTo("409 {\"code\":\"" + code + "\",\"error\":\"do this\"}\n");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            {} => Field lost is required
            {"lost":["x"]} => lost is
            {"lost":[0]} => Member 0 has never existed
            {"lost":[2,5]} => Member 5 has never existed
            {"lost":[1]} => Member 1 received this request
            {"loss":[2]} => Unknown field loss""")
    void invalidRequestDoesNotReachTheMember(String body, String expected) throws Exception {
        assertThat(text(post(body, 60_000)))
                .startsWith("400 {\"code\":\"BadArguments\",\"error\":\"")
                .contains(expected);
        assertThat(requests).isEmpty();
    }

    @Test
    void memberWithoutAnEpochAcceptsAnyLostId() {
        assertThat(post("{\"lost\":[2,5]}", 60_000, 0)).isNotDone();
        assertThat(requests).containsExactly(List.of(2, 5));
    }

    @Test
    void memberRestoringQuarantinedDataAsksForARetry() throws Exception {
        var response = post("{\"lost\":[]}", 60_000);
        outcomes.getFirst().complete(new ForcedRecoveryResult.Restorable());
        assertThat(text(response)).startsWith("202 {\"result\":\"").contains("repeat the request");
    }

    /** A recovery must not start after its sender has received 504. */
    @Test
    void timedOutRequestIsCanceled() throws Exception {
        assertThat(text(post("{\"lost\":[2]}", 1))).startsWith("504 ");
        assertThat(outcomes.getFirst()).failsWithin(Duration.ofSeconds(10));
    }

    private CompletableFuture<String> post(String body, int timeoutMs) {
        return post(body, timeoutMs, 2);
    }

    private CompletableFuture<String> post(String body, int timeoutMs, long epoch) {
        var view = new PeerView(RoleName.LOOKING, epoch, 0, 0, false, false, 1, 1, 1, List.of(), 1, 0, CURRENT, null);
        var status = new Status(
                new Status.MemberInfo(1, "c", 1, 1, true, "h:2181", "", 5),
                view,
                new Status.MembershipInfo(CURRENT, null),
                new Status.Tree(1, 1, 1, 1, 1, 1, 1),
                new Status.Work(1, 1, 1, 1, 1, 1, 0),
                new Status.Disk(1, false, false, false, 1));
        var memberView = new MemberView(status, new MemberView.Traffic(0, 0, 0, 0, new Histogram()), false, 0);
        var command = new RecoverCommand((lost, response) -> {
            requests.add(lost);
            outcomes.add(response);
        });
        var response = new CompletableFuture<String>();
        new AdminCommands(
                        new LoopGateway(
                                Runnable::run,
                                () -> memberView,
                                ForkJoinPool.commonPool(),
                                ForkJoinPool.commonPool(),
                                1000),
                        () -> List.of("secret"),
                        timeoutMs,
                        Map.of("/v1/recover", command::recover),
                        Runnable::run)
                .post("/v1/recover", "secret", body, (code, type, text) -> response.complete(code + " " + text));
        return response;
    }

    private static String text(CompletableFuture<String> response) throws Exception {
        return response.get(10, TimeUnit.SECONDS);
    }
}
