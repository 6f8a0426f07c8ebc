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
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RecoverCommandTest {
    private static final Configuration PRESENT = new Configuration(0x100000001L, 1, 4,
            List.of(new ConfigMember(1, 1, true, "a:1:2;3"), new ConfigMember(2, 1, true, "b:1:2;3")), null);

    private final List<List<Integer>> asked = new ArrayList<>();
    private final List<CompletableFuture<ForcedRecoveryResult>> deciding = new ArrayList<>();

    @Test
    void theAnswerIsThatOfAReconfiguration() throws Exception {
        var answer = post("{\"lost\":[2,3]}", 60_000);
        assertThat(asked).containsExactly(List.of(2, 3));
        assertThat(answer).isNotDone();
        deciding.getFirst().complete(new ForcedRecoveryResult.Done(PRESENT));
        assertThat(text(answer))
                .isEqualTo("200 {\"config\":\"server.1=a:1:2;3\\nserver.2=b:1:2;3\\nversion=100000001\","
                        + "\"configVersion\":\"0x100000001\"}\n");
    }

    @ParameterizedTest
    @CsvSource({"QUORUM_LEFT, QuorumLeft", "NOT_A_MEMBER, NotAMember", "DAMAGED, Damaged", "MEMBER_ALIVE, MemberAlive",
            "MEMBER_MISSING, MemberMissing", "MEMBER_NEWER, MemberNewer"})
    void aRefusalHasACodeAndASentence(Reason reason, String code) throws Exception {
        var answer = post("{\"lost\":[]}", 60_000);
        deciding.getFirst().complete(new ForcedRecoveryResult.Refused(reason, "do this"));
        assertThat(text(answer)).isEqualTo("409 {\"code\":\"" + code + "\",\"error\":\"do this\"}\n");
    }

    @ParameterizedTest
    @CsvSource(delimiterString = "=>", quoteCharacter = '`', textBlock = """
            {} => name the members whose data is given up
            {"lost":["x"]} => lost is
            {"lost":[0]} => there never was a member 0
            {"lost":[2,5]} => there never was a member 5
            {"lost":[1]} => member 1 is this one
            {"loss":[2]} => the field loss is not known""")
    void whatIsPlainlyWrongIsNotAskedFor(String body, String expected) throws Exception {
        assertThat(text(post(body, 60_000))).startsWith("400 {\"code\":\"BadArguments\",\"error\":\"")
                .contains(expected);
        assertThat(asked).isEmpty();
    }

    @Test
    void aRefillThatBrokeOffDoesNotTellWhichMembersThereWere() {
        assertThat(post("{\"lost\":[2,5]}", 60_000, 0)).isNotDone();
        assertThat(asked).containsExactly(List.of(2, 5));
    }

    @Test
    void whoStartsAgainWithWhatItHadSetAsideIsToBeAskedAgain() throws Exception {
        var answer = post("{\"lost\":[]}", 60_000);
        deciding.getFirst().complete(new ForcedRecoveryResult.Restorable());
        assertThat(text(answer)).startsWith("202 {\"result\":\"").contains("send the same again");
    }

    /** Who was told that nothing is decided must not find later that it happened all the same. */
    @Test
    void whenNobodyWaitsAnyMoreNothingIsBegun() throws Exception {
        assertThat(text(post("{\"lost\":[2]}", 1))).startsWith("504 ");
        assertThat(deciding.getFirst()).failsWithin(Duration.ofSeconds(10));
    }

    private CompletableFuture<String> post(String body, int limitMs) {
        return post(body, limitMs, 2);
    }

    private CompletableFuture<String> post(String body, int limitMs, long epoch) {
        var view = new PeerView(RoleName.LOOKING, epoch, 0, 0, false, 1, 1, 1, List.of(), 1, PRESENT, null);
        var status = new Status(new Status.MemberInfo(1, "c", 1, 1, true, "h:2181", 5), view,
                new Status.MembershipInfo(PRESENT, null), new Status.Tree(1, 1, 1, 1, 1, 1, 1),
                new Status.Work(1, 1, 1, 1, 1, 1), new Status.Disk(1, false, false, 1));
        var seen = new MemberView(status, new MemberView.Traffic(0, 0, 0, 0, 0, 0, 0, 0, new Histogram()), false);
        var command = new RecoverCommand((lost, answer) -> {
            asked.add(lost);
            deciding.add(answer);
        });
        var answer = new CompletableFuture<String>();
        new AdminCommands(new LoopGateway(Runnable::run, () -> seen, 1000), "secret", limitMs,
                Map.of("/v1/recover", command::recover)).post("/v1/recover", "secret", body,
                        (code, type, text) -> answer.complete(code + " " + text));
        return answer;
    }

    private static String text(CompletableFuture<String> answer) throws Exception {
        return answer.get(10, TimeUnit.SECONDS);
    }
}
