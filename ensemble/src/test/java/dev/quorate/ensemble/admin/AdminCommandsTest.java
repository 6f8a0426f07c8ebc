package dev.quorate.ensemble.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.RebalanceResponse;
import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.PeerView.LearnerView;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ForkJoinPool;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;

/** Tests authentication and dispatch of admin commands, the hand-over command and the settings command. */
class AdminCommandsTest {
    private final List<String> handedOver = new ArrayList<>();
    private boolean lowOnSpace;
    private long lastZxid = 1;
    private final HandOverCommand handOver =
            new HandOverCommand(handedOver::add, (id, reason) -> !lowOnSpace && handedOver.add("to " + id));

    private String post(PeerView peer, String token, String path, String bearer) throws Exception {
        return post(peer, token, path, bearer, "");
    }

    private String post(PeerView peer, String token, String path, String bearer, String body) throws Exception {
        var member = memberView(peer);
        var response = new CompletableFuture<String>();
        new AdminCommands(
                        new LoopGateway(
                                Runnable::run,
                                () -> member,
                                ForkJoinPool.commonPool(),
                                ForkJoinPool.commonPool(),
                                1000),
                        () -> token.isEmpty() ? List.of() : List.of(token),
                        1000,
                        Map.of("/v1/handover", handOver::handOver))
                .post(path, bearer, body, (code, type, text) -> response.complete(code + " " + text));
        return response.get(10, TimeUnit.SECONDS);
    }

    private static MemberView memberView(PeerView peer) {
        var status = new Status(
                new Status.MemberInfo(1, "c", 1, 1, true, "h:2181", "", 5),
                peer,
                new Status.MembershipInfo(peer.configuration(), null),
                new Status.Tree(1, 1, 1, 1, 1, 1, 1),
                new Status.Work(1, 1, 1, 1, 1, 1, 0),
                new Status.Disk(1, false, false, false, 1));
        return new MemberView(status, new MemberView.Traffic(0, 0, 0, 0, new Histogram()), false, 0);
    }

    private PeerView view(RoleName role, int leader, boolean voterInSync) {
        return new PeerView(
                role,
                2,
                leader,
                0,
                true,
                true,
                lastZxid,
                1,
                1,
                List.of(new LearnerView(2, 12, 1, true, voterInSync, true, 1)),
                1,
                0,
                Configuration.initial(List.of(new ConfigMember(1, 0, true, ""), new ConfigMember(2, 12, true, ""))),
                null);
    }

    @Test
    void leaderHandsOverWithTheRightToken() throws Exception {
        assertThat(post(view(RoleName.LEADING, 1, true), "secret", "/v1/handover", "secret"))
                .isEqualTo("202 {\"result\":\"handing over\"}\n");
        assertThat(handedOver).hasSize(1);
        assertThat(handOver.handedOverEpoch()).isEqualTo(2);
    }

    @Test
    void handOverGoesOnlyToTheNamedVoterAndOnlyIfItIsFit() throws Exception {
        assertThat(handOver(true, "{\"to\": 1}")).contains("409", "Member 1 is already the leader");
        assertThat(handOver(true, "{\"to\": 4294967298}")).contains("409", "is not a voter. The voters are [1, 2]");
        assertThat(handOver(false, "{\"to\": 2}")).contains("409", "Member 2 is not in sync");
        lowOnSpace = true;
        assertThat(handOver(true, "{\"to\": 2}")).contains("409", "Member 2 is low on disk space");
        lowOnSpace = false;
        lastZxid = 20_000;
        assertThat(handOver(true, "{\"to\": 2}")).contains("409", "Member 2 lags");
        assertThat(handedOver).isEmpty();
        assertThat(handOver.handedOverEpoch()).isZero();

        lastZxid = 500;
        assertThat(handOver(true, "{\"to\": 2}")).startsWith("202 ");
        assertThat(handOver.handedOverEpoch()).isEqualTo(2);
        assertThat(handOver(true, "{}")).startsWith("202 ");
        assertThat(handedOver).containsExactly("to 2", "requested through the admin API");
    }

    @Test
    void handOverIgnoresABodyThatNamesNoSuccessor() throws Exception {
        var bodies =
                List.of("{\"reason\": \"move to: rack 2\"}", "{\"a\": {\"to\": 2}}", "[]", "null", "going to reboot");
        for (String body : bodies) {
            assertThat(handOver(true, body)).as(body).startsWith("202 ");
        }
        assertThat(handedOver).hasSameSizeAs(bodies).containsOnly("requested through the admin API");
    }

    @Test
    void handOverRefusesAMalformedSuccessor() throws Exception {
        for (String body : List.of(
                "{\"to\": \"two\"}", "{\"to\": null}", "{\"to\": 2, \"now\": 1}", "{\"to\": 2", "{to: 2}", "to=2")) {
            assertThat(handOver(true, body)).as(body).startsWith("400 ");
        }
        assertThat(handedOver).isEmpty();
    }

    private String handOver(boolean voterInSync, String body) throws Exception {
        return post(view(RoleName.LEADING, 1, voterInSync), "secret", "/v1/handover", "secret", body);
    }

    @Test
    void rebalanceNeedsAValidTarget() {
        var command = new RebalanceCommand(target -> (int) (100 - target));
        var view = memberView(view(RoleName.FOLLOWING, 3, true));
        for (String body : List.of("", "{}", "{\"targetConnections\": -1}", "{\"targetConnections\": \"many\"}")) {
            assertThat(command.rebalance(body)
                            .start(view)
                            .toCompletableFuture()
                            .join()
                            .status())
                    .as(body)
                    .isEqualTo(400);
        }
        assertThat(command.rebalance("{\"targetConnections\": 93}").start(view))
                .isCompletedWithValue(new CommandResult(200, new RebalanceResponse(7)));
    }

    @Test
    void settingsAreReplacedAsAWholeAndEchoed() {
        var store = new FakeSettings();
        assertThat(set(store, "{\"snapCount\": 500, \"words\": [\"ruok\", \"stat\"]}"))
                .isEqualTo("200 {\"snapCount\":\"500\",\"words\":\"ruok,stat\"}\n");
        assertThat(set(store, "{\"snapCount\": 600}")).isEqualTo("200 {\"snapCount\":\"600\"}\n");
        assertThat(set(store, "{\"snapCount\": 0}")).isEqualTo("400 {\"error\":\"no\"}\n");
        assertThat(set(store, "{\"tickTime\": 500}")).startsWith("400 {\"error\":\"Unknown field tickTime");
        assertThat(set(store, "snapCount=5")).startsWith("400 ");
        assertThat(store.overrides()).containsExactly(Map.entry("snapCount", "600"));
        assertThat(set(store, "{}")).isEqualTo("200 {}\n");
    }

    private String set(SettingsCommand.SettingsStore store, String body) {
        var response = new CompletableFuture<String>();
        new AdminCommands(
                        new LoopGateway(
                                Runnable::run,
                                () -> memberView(view(RoleName.FOLLOWING, 3, true)),
                                ForkJoinPool.commonPool(),
                                ForkJoinPool.commonPool(),
                                1000),
                        () -> List.of("secret"),
                        1000,
                        Map.of("/v1/settings", new SettingsCommand(store)::set))
                .post("/v1/settings", "secret", body, (code, type, text) -> response.complete(code + " " + text));
        return response.orTimeout(10, TimeUnit.SECONDS).join();
    }

    /** Accepts every value except 0. */
    private static final class FakeSettings implements SettingsCommand.SettingsStore {
        private SortedMap<String, String> values = new TreeMap<>();

        @Override
        public Set<String> keys() {
            return new TreeSet<>(List.of("snapCount", "words"));
        }

        @Override
        public SortedMap<String, String> overrides() {
            return values;
        }

        @Override
        public String replace(Map<String, String> settings) {
            if (settings.containsValue("0")) {
                return "no";
            }
            values = new TreeMap<>(settings);
            return "";
        }
    }

    @Test
    void commandWithoutTheRightTokenIsRefused() throws Exception {
        for (var wrong : List.of("", "secre", "secrets", "Secret")) {
            assertThat(post(view(RoleName.LEADING, 1, true), "secret", "/v1/handover", wrong))
                    .startsWith("401 ");
        }
        assertThat(post(view(RoleName.LEADING, 1, true), "", "/v1/handover", ""))
                .isEqualTo(
                        "403 {\"error\":\"Admin commands are disabled: set quorate.adminTokenFile to a usable file\"}\n");
        assertThat(handedOver).isEmpty();
    }

    @Test
    void impossibleHandOverIsExplained() throws Exception {
        assertThat(post(view(RoleName.FOLLOWING, 3, true), "secret", "/v1/handover", "secret"))
                .isEqualTo("409 {\"error\":\"This member is not the leader: member 3 is\"}\n");
        assertThat(post(view(RoleName.LOOKING, 0, true), "secret", "/v1/handover", "secret"))
                .isEqualTo("409 {\"error\":\"This member is not the leader, and no leader is known\"}\n");
        assertThat(post(view(RoleName.LEADING, 1, false), "secret", "/v1/handover", "secret"))
                .isEqualTo("409 {\"error\":\"No other voter is in sync\"}\n");
        assertThat(handedOver).isEmpty();
    }

    /** The calling thread may be the loop's, and the first use of Jackson is slow. */
    @Test
    void bodyIsParsedAndResponseIsWrittenOffTheCallingThread() {
        var threads = new CopyOnWriteArrayList<Thread>();
        AdminCommands.Command failing = body -> {
            threads.add(Thread.currentThread());
            throw new IllegalStateException("Planted failure");
        };
        var gateway = new LoopGateway(
                Runnable::run,
                () -> memberView(view(RoleName.LEADING, 1, true)),
                ForkJoinPool.commonPool(),
                ForkJoinPool.commonPool(),
                1000);
        var commands = new AdminCommands(gateway, () -> List.of("secret"), 1000, Map.of("/v1/level", failing));
        Map.of("secret", 500, "wrong", 401).forEach((bearer, expected) -> {
            var status = new CompletableFuture<Integer>();
            commands.post("/v1/level", bearer, "{}", (code, type, text) -> {
                threads.add(Thread.currentThread());
                status.complete(code);
            });
            await().until(status::isDone);
            assertThat(status).isCompletedWithValue(expected);
        });
        assertThat(threads).hasSize(3).doesNotContain(Thread.currentThread());
    }

    @Test
    void unknownCommandIsNotFound() throws Exception {
        assertThat(post(view(RoleName.LEADING, 1, true), "secret", "/v1/other", "secret"))
                .isEqualTo("404 {\"error\":\"No such command. Available: /v1/handover\"}\n");
    }
}
