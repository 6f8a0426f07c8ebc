package dev.quorate.e2e.membership;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.process.PeerWatermarks;
import dev.quorate.testkit.Folders;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.DisabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that members detect a volume that was reverted in place to an older snapshot. Only the watermarks can reveal
 * this: each member's record of the latest state that it has seen of its peers' disks.
 */
@DisabledIfSystemProperty(
        named = "quorate.test.server",
        matches = "zookeeper",
        disabledReason = "ZooKeeper does not detect this")
@Tag("full")
class RevertTest extends MembershipTestBase {
    @TempDir
    private Path snapshots;

    @Test
    void revertedMemberFormsNoQuorumWithOneThatMissedTheSameWrite() throws Exception {
        takeSnapshot(2);
        PeerWatermarks.awaitPeerWatermark(data(3), 2, create(2, "/seen"));
        ensemble.member(3).kill();
        create(2, "/missed");
        ensemble.member(1).kill();
        revert(2);
        ensemble.member(3).start();
        awaitStatus(2, "\"setAside\":\\{|\"inSync\":true");
        ensemble.member(1).start();
        awaitStatus(2, "\"inSync\":true,\"stayOutReason\":null");
        ensemble.member(1).kill();
        create(2, "/after");
        assertThat(children(2)).contains("seen", "missed", "after");
        await().atMost(ZooKeeperAdminClient.LIMIT)
                .untilAsserted(() -> assertThat(ensemble.member(2).log())
                        .content()
                        .contains("The disk was rolled back: member 3 has seen a newer state"));
    }

    @Test
    void twoRevertedMembersDoNotOverwriteTheThird() throws Exception {
        revertTwoBehindTheThird();
        ensemble.member(3).start();
        awaitStatus(1, "\"setAside\":\\{");
        awaitStatus(2, "\"setAside\":\\{");
        awaitRecovered(ensemble.member(3));
        assertThat(children(1)).contains("seen").doesNotContain("apart");
    }

    @Test
    void rollbackReportFromARemovedMemberIsIgnored() throws Exception {
        revertTwoBehindTheThird();
        reconfig(ensemble.member(1), removing(3));
        ensemble.member(3).start();
        await().atMost(ZooKeeperAdminClient.LIMIT)
                .untilAsserted(
                        () -> assertThat(ensemble.member(1).log()).content().contains("it knows a later state"));
        create(1, "/after");
        assertThat(children(2)).contains("apart", "after");
    }

    /** Afterward member 3 is down and alone has /seen. Members 1 and 2 continue and have /apart. */
    private void revertTwoBehindTheThird() throws Exception {
        takeSnapshot(1, 2);
        long zxid = create(3, "/seen");
        PeerWatermarks.awaitPeerWatermark(data(3), 1, zxid);
        PeerWatermarks.awaitPeerWatermark(data(3), 2, zxid);
        PeerWatermarks.awaitPeerWatermark(data(1), 3, zxid);
        ensemble.member(3).kill();
        revert(1, 2);
        create(1, "/apart");
    }

    /** Copies the data of paused members, which then keep running, so their boot counts do not reveal the revert. */
    private void takeSnapshot(int... ids) throws IOException {
        for (int id : ids) {
            ensemble.member(id).pause();
        }
        for (int id : ids) {
            Folders.copy(data(id), snapshots.resolve("of-" + id));
            ensemble.member(id).resume();
        }
    }

    private void revert(int... ids) throws IOException {
        for (int id : ids) {
            ensemble.member(id).kill();
        }
        for (int id : ids) {
            Folders.copy(snapshots.resolve("of-" + id), data(id));
            ensemble.member(id).start();
        }
    }

    private long create(int id, String path) throws Exception {
        try (var admin = new ZooKeeperAdminClient(ensemble.member(id))) {
            var stat = new Stat();
            admin.client.create(path, new byte[0], Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT, stat);
            return stat.getCzxid();
        }
    }

    private List<String> children(int id) throws Exception {
        try (var admin = new ZooKeeperAdminClient(ensemble.member(id))) {
            return admin.client.getChildren("/", false);
        }
    }
}
