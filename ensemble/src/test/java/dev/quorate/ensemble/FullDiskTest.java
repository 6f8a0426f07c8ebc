package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests real members whose disks are low on space or fail, with ZooKeeper's client library. */
@Tag("integration")
class FullDiskTest {
    private static final Duration LIMIT = Duration.ofSeconds(30);
    private static final long AMPLE_BYTES = 1L << 40;

    @TempDir
    Path folder;

    @Test
    void writesThatAddDataFailUntilQuorumHasFreeSpace() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 3);
                var clients = new TestClients()) {
            int leader = ensemble.leader();
            int first = ensemble.follower(0);
            int second = ensemble.follower(first);
            var client = clients.connect(ensemble.clientAddress(second));
            create(client, "/a");
            create(client, "/b");
            ensemble.disk(first).setUsableBytes(1000);
            await().atMost(LIMIT)
                    .until(() -> ensemble.observe(first).status().disk().isLow());
            create(client, "/quorum-has-space");
            ensemble.disk(second).setUsableBytes(1000);
            await().atMost(LIMIT)
                    .until(() -> ensemble.observe(second).status().disk().rejectingWrites());
            assertThatThrownBy(() -> create(client, "/c")).isInstanceOf(KeeperException.SystemErrorException.class);
            assertThatThrownBy(() -> client.setData("/a", new byte[9], -1))
                    .isInstanceOf(KeeperException.SystemErrorException.class);
            assertThatThrownBy(() -> client.multi(List.of(Op.delete("/a", -1), Op.setData("/b", null, -1))))
                    .isInstanceOf(KeeperException.SystemErrorException.class);
            client.delete("/a", -1);
            assertThat(client.getChildren("/", false))
                    .contains("b", "quorum-has-space")
                    .doesNotContain("a");
            try (var newcomer =
                    new ZooKeeper(ensemble.clientAddress(first), TestClients.SESSION_TIMEOUT_MS, event -> {})) {
                await().atMost(LIMIT).until(() -> newcomer.exists("/b", false) != null);
            }
            assertThat(ensemble.leader()).isEqualTo(leader);
            ensemble.disk(first).setUsableBytes(AMPLE_BYTES);
            await().atMost(LIMIT)
                    .until(() -> !ensemble.observe(second).status().disk().rejectingWrites());
            create(client, "/c");
            assertThat(clients.losses()).isZero();
        }
    }

    @Test
    void leaderLowOnDiskSpaceHandsOver() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 3);
                var clients = new TestClients()) {
            int leader = ensemble.leader();
            var client = clients.connect(ensemble.clientAddress(ensemble.follower(0)));
            ensemble.disk(leader).setUsableBytes(1000);
            await().atMost(LIMIT).until(() -> ensemble.leader() != leader);
            create(client, "/after-hand-over");
            assertThat(clients.losses()).isZero();
        }
    }

    /** The leader's connections stay open, so without a hand-over the followers would wait for the peer timeout. */
    @Test
    void leaderWithFailedDiskHandsOverBeforeItExits() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 3, "quorate.peerTimeoutMs=600000"); // outlasts the test
                var clients = new TestClients()) {
            int leader = ensemble.leader();
            int first = ensemble.follower(0);
            int second = ensemble.follower(first);
            var client = clients.connect(ensemble.clientAddress(first));
            ensemble.disk(leader).failFsyncs();
            client.setData("/", new byte[8], -1, (code, path, context, stat) -> {}, null);
            await().atMost(Duration.ofSeconds(60))
                    .until(() -> ensemble.peer(first).role() == RoleName.LEADING
                            || ensemble.peer(second).role() == RoleName.LEADING);
            create(client, "/after-hand-over");
            assertThat(ensemble.claimFatalFailures())
                    .singleElement()
                    .asString()
                    .contains("member " + leader, "Disk failure");
            assertThat(clients.losses()).isZero();
        }
    }

    private static void create(ZooKeeper client, String path) throws KeeperException, InterruptedException {
        client.create(path, new byte[8], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
    }
}
