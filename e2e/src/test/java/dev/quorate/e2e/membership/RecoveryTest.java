package dev.quorate.e2e.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.process.DataFolders;
import dev.quorate.e2e.process.MemberProcess;
import java.io.IOException;
import java.time.Duration;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** After a permanent loss of quorum, {@code /v1/recover} lets one surviving member continue with its data. */
@DisabledIfSystemProperty(
        named = "quorate.test.server",
        matches = "zookeeper",
        disabledReason = "ZooKeeper has no recovery")
@EnabledIfSystemProperty(named = "quorate.full", matches = "true")
class RecoveryTest extends MembershipTestBase {
    @Test
    void lastOfThreeRecoversWithItsDataAndGrowsAgain() throws Exception {
        var last = ensemble.member(3);
        try (var client = new ZooKeeperAdminClient(last)) {
            create(client, "/kept", "1");
            assertRefused(last, "[1,2]", "QuorumLeft", "Use /v1/reconfig to change the members");
            lose(ensemble.member(1));
            lose(ensemble.member(2));
            assertThat(recover(last, "[3]")).startsWith("400").contains("Member 3 received this request");
            assertThat(recover(last, "[4]")).startsWith("400").contains("Member 4 has never existed");
            await().atMost(ZooKeeperAdminClient.LIMIT)
                    .until(() -> !recover(last, "[1]").contains("leads it"));
            assertRefused(last, "[1]", "QuorumLeft", "not declared lost are enough for a quorum");

            var done = recover(last, "[1,2]");
            assertThat(done).startsWith("200").contains(last.serverLine()).doesNotContain("server.1=", "server.2=");
            assertThat(recover(last, "[1,2]")).as("a repeated request").isEqualTo(done);
            assertThat(client.client.getData("/kept", false, null)).isEqualTo("1".getBytes(UTF_8));

            var lines = ensemble.join().serverLine() + "\",\"" + ensemble.join().serverLine();
            await().atMost(ZooKeeperAdminClient.LIMIT)
                    .pollInterval(Duration.ofMillis(100))
                    .until(() -> post(last, "/v1/reconfig", "{\"add\":[\"" + lines + "\"]}", TOKEN)
                                    .statusCode()
                            == 200);
            assertThat(last.status().orElseThrow()).contains("\"voters\":[3,4,5]");
            create(client, "/after", "2");
        }
        last.kill();
        try (var joined = new ZooKeeperAdminClient(ensemble.member(5))) {
            assertThat(joined.client.getChildren("/", false)).contains("kept", "after");
        }
    }

    /** The two were partitioned with their clients, kept a quorum, and committed writes that the survivor lacks. */
    @Test
    void membersDeclaredLostCannotOverrideTheRecovery() throws Exception {
        var leader = ensemble.awaitLeader(ZooKeeperAdminClient.LIMIT);
        var last = ensemble.members().stream()
                .filter(member -> !member.equals(leader))
                .findFirst()
                .orElseThrow();
        var others = ensemble.members().stream()
                .filter(member -> !member.equals(last))
                .toList();
        try (var before = new ZooKeeperAdminClient(last)) {
            create(before, "/kept", "1");
        }
        last.pause();
        // Until the leader drops the link, the paused member would still find proposals in its socket buffer.
        await().atMost(ZooKeeperAdminClient.LIMIT)
                .ignoreExceptions()
                .until(() -> !ensemble.leader()
                        .status()
                        .orElseThrow()
                        .split("\"learners\":")[1]
                        .contains("{\"id\":" + last.id() + ","));
        try (var theirs = new ZooKeeperAdminClient(others.getFirst())) {
            create(theirs, "/theirs", "2");
            for (var other : others) {
                other.pause();
            }
            last.resume();
            var lost = others.stream().map(MemberProcess::id).toList();
            await().atMost(ZooKeeperAdminClient.LIMIT)
                    .until(() -> recover(last, lost.toString()).startsWith("200"));
            try (var client = new ZooKeeperAdminClient(last)) {
                create(client, "/ours", "3");
                for (var other : others) {
                    other.resume();
                }
                for (var other : others) {
                    await().atMost(ZooKeeperAdminClient.LIMIT)
                            .until(() -> other.status().orElse("").contains("is not part of the ensemble any more"));
                    other.checkAlive();
                }
                assertThat(client.client.getChildren("/", false))
                        .contains("kept", "ours")
                        .doesNotContain("theirs");
                create(client, "/more", "4");
                assertThat(client.wasDisconnected())
                        .as("a client of the recovered member")
                        .isFalse();
            }
        }
    }

    @Test
    void recoveryWaitsForMembersThatAreNotDeclaredLost() throws Exception {
        var last = ensemble.member(3);
        var observer = ensemble.join();
        var line = observer.serverLine().replace(":participant", ":observer");
        await().atMost(ZooKeeperAdminClient.LIMIT)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> post(last, "/v1/reconfig", "{\"add\":[\"" + line + "\"]}", TOKEN)
                                .statusCode()
                        == 200);
        observer.kill();
        lose(ensemble.member(1));
        lose(ensemble.member(2));
        await().atMost(ZooKeeperAdminClient.LIMIT)
                .until(() -> !recover(last, "[1,2]").contains("leads it"));
        assertRefused(last, "[1,2]", "MemberMissing", "Members [4] are not connected");
        observer.start();
        await().atMost(ZooKeeperAdminClient.LIMIT)
                .until(() -> observer.status().orElse("").contains("\"role\":\"looking\""));
        await().atMost(ZooKeeperAdminClient.LIMIT)
                .until(() -> !recover(last, "[1,2]").contains("MemberMissing"));
        assertThat(recover(last, "[1,2]")).startsWith("200").contains(line);
        await().atMost(ZooKeeperAdminClient.LIMIT)
                .until(() -> observer.role().filter("observer"::equals).isPresent());
        try (var client = new ZooKeeperAdminClient(observer)) {
            create(client, "/after", "1");
        }
    }

    @Test
    void observerRecoversWhenNoVoterIsLeft() throws Exception {
        var observer = ensemble.join();
        var line = observer.serverLine().replace(":participant", ":observer");
        await().atMost(ZooKeeperAdminClient.LIMIT)
                .pollInterval(Duration.ofMillis(100))
                .until(() -> post(ensemble.member(1), "/v1/reconfig", "{\"add\":[\"" + line + "\"]}", TOKEN)
                                .statusCode()
                        == 200);
        try (var client = new ZooKeeperAdminClient(observer)) {
            create(client, "/kept", "1");
            for (int id = 1; id <= 3; id++) {
                lose(ensemble.member(id));
            }
            await().atMost(ZooKeeperAdminClient.LIMIT)
                    .until(() -> recover(observer, "[1,2,3]").startsWith("200"));
            assertThat(observer.status().orElseThrow()).contains("\"voters\":[4]");
            create(client, "/after", "2");
            assertThat(client.client.getChildren("/", false)).contains("kept", "after");
            assertThat(client.client.getData("/zookeeper/config", false, null))
                    .asString(UTF_8)
                    .contains(observer.serverLine());
        }
    }

    private static void create(ZooKeeperAdminClient client, String path, String data)
            throws KeeperException, InterruptedException {
        client.client.create(path, data.getBytes(UTF_8), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }

    /** Kills the member and deletes its directory. */
    private static void lose(MemberProcess member) throws IOException {
        member.kill();
        DataFolders.delete(member.folder());
    }

    private static void assertRefused(MemberProcess member, String lost, String code, String message) throws Exception {
        assertThat(recover(member, lost))
                .startsWith("409")
                .contains("\"code\":\"" + code + "\"")
                .contains(message);
    }
}
