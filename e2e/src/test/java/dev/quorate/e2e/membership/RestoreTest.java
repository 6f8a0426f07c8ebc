package dev.quorate.e2e.membership;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.RecoverResponse;
import dev.quorate.e2e.process.MemberProcess;
import dev.quorate.e2e.process.PeerWatermarks;
import java.io.IOException;
import java.util.List;
import java.util.Optional;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;

/**
 * Tests members whose volumes were restored from a backup, and so have new PVC UIDs. Such a member does not vote until
 * a serving quorum has resynchronized it or a recovery is authorized.
 */
@DisabledIfSystemProperty(
        named = "quorate.test.server",
        matches = "zookeeper",
        disabledReason = "ZooKeeper does not detect restores")
@Tag("full")
class RestoreTest extends MembershipTestBase {
    @BeforeEach
    void writeOnTheOriginalPvcs() throws Exception {
        restartOnPvcs("first", 1, 2, 3);
        ensemble.awaitServing(ZooKeeperAdminClient.LIMIT);
        try (var client = new ZooKeeperAdminClient(ensemble.member(1))) {
            client.client.create("/kept", "1".getBytes(UTF_8), Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            // Members 1 and 3 are a quorum, but the tests recover member 2, which must have the write.
            PeerWatermarks.awaitPeerWatermark(
                    data(1), 2, client.client.exists("/kept", false).getCzxid());
        }
    }

    @Test
    void fullyRestoredEnsembleRecoversFromOneMember() throws Exception {
        restartOnPvcs("second", 1, 2, 3);
        var chosen = ensemble.member(2);
        for (var member : ensemble.members()) {
            awaitStatus(member.id(), "\"setAside\":\\{");
            assertThat(status(member)).contains("\"role\":\"founding\"", "\"damage\":null");
        }
        assertThat(recover(chosen))
                .isInstanceOfSatisfying(
                        RecoverResponse.Restarting.class,
                        restarting -> assertThat(restarting.result()).contains("repeat the request"));
        await().atMost(ZooKeeperAdminClient.LIMIT)
                .ignoreExceptions()
                .until(() -> recover(chosen) instanceof RecoverResponse.Recovered);
        chosen.checkAlive();
        assertThat(status(chosen)).contains("\"voters\":[2]", "\"observers\":[1,3]", "\"setAside\":null");

        awaitAdded(chosen, ensemble.member(1).serverLine(), ensemble.member(3).serverLine());
        assertThat(status(chosen)).contains("\"voters\":[1,2,3]");
        chosen.kill();
        try (var client = new ZooKeeperAdminClient(ensemble.member(3))) {
            assertThat(client.client.getData("/kept", false, null)).isEqualTo("1".getBytes(UTF_8));
        }
        restartOnPvcs("second", 1, 2, 3);
        ensemble.awaitServing(ZooKeeperAdminClient.LIMIT);
    }

    @Test
    void memberWithItsOriginalDataIsPreferred() throws Exception {
        restartOnPvcs("second", 2, 3);
        var survivor = ensemble.member(1);
        await().atMost(ZooKeeperAdminClient.LIMIT)
                .untilAsserted(() -> assertThatThrownBy(() -> recover(ensemble.member(2)))
                        .hasMessageContaining("member 1 has data"));
        awaitRecovered(survivor);
        assertThat(status(survivor)).contains("\"voters\":[1]", "\"observers\":[2,3]");
        await().atMost(ZooKeeperAdminClient.LIMIT)
                .until(() ->
                        ensemble.member(2).role().filter("observer"::equals).isPresent());
        assertThat(status(ensemble.member(2))).contains("\"setAside\":null");
    }

    @Test
    void servingQuorumResynchronizesARestoredMember() throws Exception {
        restartOnPvcs("second", 2);
        var restored = ensemble.member(2);
        awaitStatus(restored.id(), "\"inSync\":true");
        assertThat(refusal(409, () -> recover(restored, 1)).code()).isEqualTo("QuorumLeft");
        assertThat(status(restored)).contains("\"setAside\":null");
        // Once it is in sync, the leader readmits it.
        awaitStatus(restored.id(), "\"stayOutReason\":null");
    }

    /** Retries, because a request can time out on a busy machine. */
    private static String status(MemberProcess member) {
        return await().atMost(ZooKeeperAdminClient.LIMIT)
                .until(member::status, Optional::isPresent)
                .orElseThrow();
    }

    /** Restarts these members on the same data, but with other PVC UIDs. */
    private void restartOnPvcs(String uidPrefix, Integer... ids) throws IOException {
        var members = List.of(ids).stream().map(ensemble::member).toList();
        members.forEach(MemberProcess::close);
        for (var member : members) {
            member.setPvcUid(uidPrefix + member.id());
            member.start();
        }
    }
}
