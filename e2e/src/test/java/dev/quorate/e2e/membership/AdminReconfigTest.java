package dev.quorate.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.process.MemberProcess;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/** Any member accepts a reconfig through the admin API. */
@DisabledIfSystemProperty(
        named = "quorate.test.server",
        matches = "zookeeper",
        disabledReason = "ZooKeeper has no such API")
class AdminReconfigTest extends MembershipTestBase {
    @Test
    void removedLeaderHandsOver() throws Exception {
        var leader = ensemble.leader();
        var follower = ensemble.members().stream()
                .filter(member -> !member.equals(leader))
                .findFirst()
                .orElseThrow();
        try (var client = new ZooKeeperAdminClient(follower)) {
            var joiner = ensemble.join();
            var swap = "{\"add\":[\"" + joiner.serverLine() + "\"],\"remove\":[" + leader.id() + "]}";
            assertThat(post(follower, "/v1/reconfig", swap, "wrong").statusCode())
                    .isEqualTo(401);
            await().atMost(ZooKeeperAdminClient.LIMIT)
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> {
                        var answer = post(follower, "/v1/reconfig", swap, TOKEN);
                        assertThat(answer.statusCode()).as(answer.body()).isIn(200, 409);
                        return answer.statusCode() == 200;
                    });
            await().atMost(ZooKeeperAdminClient.LIMIT)
                    .until(() -> follower.status().orElse("").contains("\"change\":null"));
            assertThat(follower.status().orElseThrow())
                    .contains(joiner.serverLine().split("=", 2)[1])
                    .doesNotContain("{\"id\":" + leader.id() + ",\"role\"");
            await().atMost(ZooKeeperAdminClient.LIMIT)
                    .ignoreExceptions()
                    .until(() -> !leaderOtherThan(leader).equals(leader));
            var handedOver = post(leaderOtherThan(leader), "/v1/handover", "", TOKEN);
            assertThat(handedOver.statusCode()).as(handedOver.body()).isEqualTo(202);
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
            var early = post(lone, "/v1/reconfig", "{\"add\":\"server.2=127.0.0.1:1:2;3\"}", TOKEN);
            assertThat(early.statusCode()).as(early.body()).isEqualTo(400);
            assertThat(early.body()).contains("has no address yet");
            var named = post(lone, "/v1/reconfig", "{\"members\":\"" + lone.serverLine() + "\"}", TOKEN);
            assertThat(named.statusCode()).as(named.body()).isEqualTo(200);
            var lines = ensemble.join().serverLine() + "\",\"" + ensemble.join().serverLine();
            await().atMost(ZooKeeperAdminClient.LIMIT)
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> post(lone, "/v1/reconfig", "{\"add\":[\"" + lines + "\"]}", TOKEN)
                                    .statusCode()
                            == 200);
            ensemble.awaitServing(ZooKeeperAdminClient.LIMIT);
            assertThat(lone.status().orElseThrow()).contains("\"voters\":[1,2,3]");
            assertThat(client.wasDisconnected()).isFalse();
        }
    }

    @Test
    void invalidRequestsAreRefusedWithAnExplanation() throws Exception {
        var any = ensemble.member(2);
        assertThat(post(any, "/v1/reconfig", "{\"remove\":[3],\"fromVersion\":7}", TOKEN)
                        .body())
                .contains("\"code\":\"BadVersion\"")
                .contains("read configVersion at /v1/status");
        assertThat(post(any, "/v1/reconfig", "{\"remove\":[1,2,3]}", TOKEN).body())
                .contains("no participant would be left");
        assertThat(post(any, "/v1/reconfig", "{\"add\":\"server.9=127.0.0.1:1:2;3\"}", TOKEN)
                        .body())
                .contains("\"code\":\"NewConfigNoQuorum\"");
        assertThat(post(any, "/v1/level", "{\"level\":5}", TOKEN).body()).contains("raised by one");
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
