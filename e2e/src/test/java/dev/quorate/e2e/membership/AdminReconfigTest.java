package dev.quorate.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.LevelRequest;
import dev.quorate.admin.ReconfigRequest;
import dev.quorate.admin.RequestRefusedException;
import dev.quorate.e2e.process.MemberProcess;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/**
 * Tests reconfig through the admin API, which any member accepts: replacing the leader, growing a standalone member,
 * and the errors for invalid requests.
 */
@DisabledIfSystemProperty(
        named = "quorate.test.server",
        matches = "zookeeper",
        disabledReason = "ZooKeeper has no such API")
@Tag("full")
class AdminReconfigTest extends MembershipTestBase {
    @Test
    void removedLeaderHandsOver() throws Exception {
        var leader = ensemble.leader();
        var follower = ensemble.others(leader).getFirst();
        try (var client = new ZooKeeperAdminClient(follower)) {
            var joiner = ensemble.join();
            var swap = ReconfigRequest.incremental(List.of(joiner.serverLine()), List.of(leader.id()));
            refusal(401, () -> answer(admin.reconfig(follower.adminAddress(), "wrong", swap)));
            await().atMost(ZooKeeperAdminClient.LIMIT)
                    .ignoreExceptionsMatching(
                            thrown -> thrown instanceof RequestRefusedException refusal && refusal.status() == 409)
                    .until(() -> reconfig(follower, swap), Objects::nonNull);
            await().atMost(ZooKeeperAdminClient.LIMIT)
                    .until(() -> follower.status().orElse("").contains("\"change\":null"));
            assertThat(follower.assertStatusJson())
                    .contains(joiner.serverLine().split("=", 2)[1])
                    .doesNotContain("{\"id\":" + leader.id() + ",\"role\"");
            await().atMost(ZooKeeperAdminClient.LIMIT)
                    .ignoreExceptions()
                    .until(() -> !leaderOtherThan(leader).equals(leader));
            answer(admin.handOver(leaderOtherThan(leader).adminAddress(), TOKEN));
            await().atMost(ZooKeeperAdminClient.LIMIT)
                    .ignoreExceptions()
                    .until(() -> client.client
                                    .setData("/zookeeper/quota", new byte[0], -1)
                                    .getVersion()
                            >= 0);
            assertThat(client.wasDisconnected())
                    .as("a client of a member that stays")
                    .isFalse();
        }
    }

    @Test
    void standaloneMemberGetsAnAddressAndGrows() throws Exception {
        ensemble.close();
        ensemble = start(1);
        var lone = ensemble.member(1);
        try (var client = new ZooKeeperAdminClient(lone)) {
            assertThat(refusal(400, () -> reconfig(lone, adding("server.2=127.0.0.1:1:2;3")))
                            .error())
                    .contains("has no address yet");
            reconfig(lone, ReconfigRequest.replacing(List.of(lone.serverLine())));
            awaitAdded(lone, ensemble.join().serverLine(), ensemble.join().serverLine());
            ensemble.awaitServing(ZooKeeperAdminClient.LIMIT);
            assertThat(lone.assertStatusJson()).contains("\"voters\":[1,2,3]");
            assertThat(client.wasDisconnected()).isFalse();
        }
    }

    @Test
    void invalidRequestsAreRefusedWithAnExplanation() throws Exception {
        var any = ensemble.member(2);
        var stale = refusal(409, () -> reconfig(any, removing(3).onlyFrom(7)));
        assertThat(stale.code()).isEqualTo("BadVersion");
        assertThat(stale.error()).contains("read configVersion at /v1/status");
        assertThat(refusal(400, () -> reconfig(any, removing(1, 2, 3))).error())
                .contains("no participant would be left");
        assertThat(refusal(409, () -> reconfig(any, adding("server.9=127.0.0.1:1:2;3")))
                        .code())
                .isEqualTo("NewConfigNoQuorum");
        assertThat(refusal(400, () -> answer(admin.raiseLevel(any.adminAddress(), TOKEN, new LevelRequest(5))))
                        .error())
                .contains("raised by one");
    }

    /** The current leader, other than the removed member. */
    private MemberProcess leaderOtherThan(MemberProcess removed) {
        return ensemble.members().stream()
                .filter(member -> !member.equals(removed))
                .filter(member -> member.role().filter("leader"::equals).isPresent())
                .findFirst()
                .orElseThrow();
    }
}
