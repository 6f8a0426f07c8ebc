package dev.quorate.e2e.process;

import static dev.quorate.e2e.process.BulkRequests.connect;
import static dev.quorate.e2e.process.BulkRequests.sendAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.MemberStatus;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a client cannot run three members with 128 MiB of heap each out of memory. Creates beyond the tree's size
 * limit fail with QUOTAEXCEEDED, no member exits, a restarted follower still catches up, and deleting znodes allows
 * writes again.
 */
@Tag("full")
class FullHeapTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final long TREE_LIMIT_BYTES = 32 << 20;
    private static final List<String> JVM_FLAGS = List.of(
            "-Xmx128m",
            "-XX:+UseG1GC",
            "-XX:+UseCompactObjectHeaders",
            "-XX:+ExitOnOutOfMemoryError",
            "-XX:TieredStopAtLevel=1");
    /** The members purge their logs early, so that a member that was down needs a snapshot. */
    private static final Map<String, String> SETTINGS =
            Map.of("snapCount", "100", "autopurge.snapRetainCount", "1", "quorate.peerTimeoutMs", "5000");

    private static final int IN_FLIGHT = 200;

    @TempDir
    Path folder;

    @Test
    void znodesOfHundredKilobytes() throws Exception {
        assertExcessIsRefusedAndNoMemberExits(1_500, 1, 100_000);
    }

    @Test
    void znodesOfOneMegabyte() throws Exception {
        assertExcessIsRefusedAndNoMemberExits(200, 1, 1_000_000);
    }

    @Test
    void emptyZnodes() throws Exception {
        assertExcessIsRefusedAndNoMemberExits(400, 1_000, 0);
    }

    private void assertExcessIsRefusedAndNoMemberExits(int requests, int znodesPerRequest, int znodeBytes)
            throws Exception {
        var options = new EnsembleProcesses.Options(
                ServerKind.QUORATE, folder, 3, SETTINGS, JVM_FLAGS, EnsembleProcesses.ownClassPath());
        try (var ensemble = EnsembleProcesses.start(options);
                var client = connect(ensemble.awaitLeader(LIMIT))) {
            var leader = ensemble.leader();
            var follower = ensemble.others(leader).getFirst();
            var data = new byte[znodeBytes];
            client.create("/small", null, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);

            var results = sendAll(
                    requests,
                    IN_FLIGHT,
                    (i, done) -> client.multi(
                            creates(i, znodesPerRequest, data),
                            (code, path, context, parts) -> done.accept(code),
                            null));
            assertThat(results).containsOnlyKeys(Code.OK, Code.QUOTAEXCEEDED);
            var status = await().atMost(LIMIT)
                    .ignoreExceptionsInstanceOf(AssertionError.class)
                    .until(leader::assertStatus, MemberStatus::inSync);
            assertThat(status.treeSize()).isNotNull().satisfies(size -> {
                assertThat(size.limitBytes()).isEqualTo(TREE_LIMIT_BYTES);
                assertThat(size.bytes()).isLessThanOrEqualTo(TREE_LIMIT_BYTES);
                assertThat(size.full()).isTrue();
            });
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(leader.log()).content().contains("quorate.treeBytesLimit"));
            try (var newcomer = connect(follower)) {
                newcomer.sync("/");
                assertThat(newcomer.getData("/n0-0", false, null)).hasSize(znodeBytes);
            }

            follower.kill();
            follower.start();
            awaitEqualTrees(ensemble);

            // The follower has a full tree when it receives the leader's.
            follower.kill();
            long snapshotsBefore = snapshotsReceived(follower);
            overflowTheLog(client, (int) status.znodes());
            follower.start();
            awaitEqualTrees(ensemble);
            await().atMost(LIMIT)
                    .untilAsserted(() -> assertThat(snapshotsReceived(follower)).isGreaterThan(snapshotsBefore));

            var excess = creates(requests, znodesPerRequest, data);
            assertThatThrownBy(() -> client.multi(excess)).isInstanceOf(KeeperException.QuotaExceededException.class);
            for (int i = 0; i < 3; i++) {
                client.multi(creates(i, znodesPerRequest, data).stream()
                        .map(op -> Op.delete(op.getPath(), -1))
                        .toList());
            }
            client.multi(excess);
            awaitEqualTrees(ensemble);
        }
    }

    private static List<Op> creates(int request, int count, byte[] data) {
        List<Op> ops = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            ops.add(Op.create("/n" + request + "-" + i, data, Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT));
        }
        return ops;
    }

    /** Logs more than the members keep, in enough transactions for a snapshot. Failed writes are logged too. */
    private static void overflowTheLog(ZooKeeper client, int znodes) throws InterruptedException {
        BulkRequests.logFailedWrites(client, IN_FLIGHT);
        assertThat(sendAll(
                        znodes + 200,
                        IN_FLIGHT,
                        (i, done) -> client.setData(
                                "/small", null, -1, (code, path, context, stat) -> done.accept(code), null)))
                .containsOnlyKeys(Code.OK);
    }

    /** Fails at once if a member has exited. */
    private static void awaitEqualTrees(EnsembleProcesses ensemble) {
        await().atMost(LIMIT).untilAsserted(() -> {
            var statuses =
                    ensemble.members().stream().map(MemberProcess::assertStatus).toList();
            assertThat(statuses)
                    .allMatch(status -> status.inSync()
                            && status.digest().equals(statuses.getFirst().digest()));
        });
    }

    private static long snapshotsReceived(MemberProcess member) throws IOException {
        return Files.readAllLines(member.log()).stream()
                .filter(line -> line.contains("(SNAP)"))
                .count();
    }
}
