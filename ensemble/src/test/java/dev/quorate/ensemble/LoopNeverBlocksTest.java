package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.testkit.Durations;
import dev.quorate.testkit.Durations.Limit;
import dev.quorate.testkit.Jute;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.proto.GetDataRequest;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Checks that a stalled disk, peer or client does not block the loop. Other clients stay connected and get prompt
 * replies, the leader keeps its epoch, and queues stay bounded. Members and clients run in this process, on real
 * sockets and files.
 */
@Tag("integration")
class LoopNeverBlocksTest {
    private static final boolean FULL = Boolean.getBoolean("quorate.full");
    private static final Duration LIMIT = Duration.ofSeconds(60);
    /** The duration of a stall, which exceeds the peer timeout. */
    private static final int STALL_MS = FULL ? 8_000 : 4_000;

    private static final String PEER_TIMEOUT = "quorate.peerTimeoutMs=" + (FULL ? 4_000 : 3_000);
    private static final int VALUE_BYTES = 200_000;
    private static final long CATCH_UP_BYTES = (FULL ? 200L : 50L) << 20;
    private static final int GET_DATA = 4;
    private static final long MEGABYTE = 1 << 20;
    /**
     * Less than what four clients have in flight, but more than half of it, because all reading stops at twice the
     * limit.
     */
    private static final long OUTSTANDING_BYTES = 7 * MEGABYTE;

    @TempDir
    Path folder;

    private final TestClients clients = new TestClients();
    private final List<RawClient> nonReadingClients = new ArrayList<>();
    private final CountDownLatch blocked = new CountDownLatch(1);

    @AfterEach
    void closeClients() throws Exception {
        clients.close();
        for (var client : nonReadingClients) {
            client.close();
        }
    }

    @Test
    @Tag("full")
    void followerWithFullLogQueueDoesNotDisturbOthers() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 3, PEER_TIMEOUT)) {
            int leader = ensemble.leader();
            int stuck = ensemble.follower(0);
            int other = ensemble.follower(stuck);
            var before = ensemble.peer(leader);
            clients.probe(ensemble.clientAddress(leader), "/leader", true);
            clients.probe(ensemble.clientAddress(other), "/follower", true);
            clients.load(ensemble.clientAddress(leader), "/load", VALUE_BYTES);
            ensemble.disk(stuck).setStalled(true);
            await().atMost(LIMIT).until(() -> queuedBytes(ensemble, stuck) > Storage.MAX_QUEUED_BYTES);
            TimeUnit.MILLISECONDS.sleep(STALL_MS);
            assertThat(queuedBytes(ensemble, stuck)).isLessThan(Storage.MAX_QUEUED_BYTES + 24 * MEGABYTE);
            assertUndisturbed(ensemble, before);
            ensemble.disk(stuck).setStalled(false);
            await().atMost(LIMIT).until(() -> ensemble.isInSync(stuck));
            assertUndisturbed(ensemble, before);
        }
    }

    @Test
    void standaloneMemberWithFullLogQueueStillServesReads() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 1, "quorate.outstandingBytesLimit=" + OUTSTANDING_BYTES)) {
            clients.probe(ensemble.clientAddress(1), "/read", false);
            for (int i = 0; i < 4; i++) {
                clients.load(ensemble.clientAddress(1), "/load" + i, VALUE_BYTES);
            }
            ensemble.disk(1).setStalled(true);
            await().atMost(LIMIT).until(() -> ensemble.observe(1).traffic().outstanding() >= 4);
            int probes = clients.probes();
            long loadedBytes = clients.loadedBytes();
            TimeUnit.MILLISECONDS.sleep(STALL_MS);
            assertThat(clients.loadedBytes()).as("writes wait").isLessThan(loadedBytes + 4 * MEGABYTE);
            assertThat(clients.probes()).as("reads are answered").isGreaterThan(probes);
            Durations.compare(
                    "time per read during the stall",
                    List.of(Duration.ofMillis(STALL_MS).dividedBy(clients.probes() - probes)),
                    Limit.of(Duration.ofMillis(20), 1, clients.latencies()));
            ensemble.disk(1).setStalled(false);
            await().atMost(LIMIT).until(() -> clients.loadedBytes() > loadedBytes + 4 * MEGABYTE);
            assertUndisturbed(ensemble, ensemble.peer(1));
        }
    }

    @Test
    @Tag("full")
    void peerThatDoesNotReadDoesNotDisturbOthers() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 3, PEER_TIMEOUT, "quorate.peerQueueBytesLimit=" + 8 * MEGABYTE)) {
            int leader = ensemble.leader();
            int stalled = ensemble.follower(0);
            int other = ensemble.follower(stalled);
            var before = ensemble.peer(leader);
            clients.probe(ensemble.clientAddress(leader), "/leader", true);
            clients.probe(ensemble.clientAddress(other), "/follower", true);
            clients.load(ensemble.clientAddress(other), "/load", VALUE_BYTES);
            ensemble.server(stalled).loop().post(() -> {
                try {
                    blocked.await();
                } catch (InterruptedException interrupted) {
                    Thread.currentThread().interrupt();
                }
            });
            try {
                TimeUnit.MILLISECONDS.sleep(STALL_MS);
                assertUndisturbed(ensemble, before);
            } finally {
                blocked.countDown();
            }
            await().atMost(LIMIT).until(() -> ensemble.isInSync(stalled));
            assertUndisturbed(ensemble, before);
        }
    }

    @Test
    void clientsThatDoNotReadUseBoundedMemory() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 3, PEER_TIMEOUT, "quorate.unreadBytesLimit=" + 8 * MEGABYTE)) {
            int leader = ensemble.leader();
            var before = ensemble.peer(leader);
            clients.connect(ensemble.clientAddress(leader))
                    .create("/large", new byte[900_000], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            clients.probe(ensemble.clientAddress(leader), "/leader", true);
            clients.load(ensemble.clientAddress(leader), "/load", VALUE_BYTES);
            long usedBytes = usedBytes();
            for (int i = 0; i < 20; i++) {
                var client = new RawClient(ensemble.socketAddress(leader));
                nonReadingClients.add(client);
                assertThat(client.handshake()).isPositive();
                client.sendBytes(reads("/large", 500));
                client.sendBytes(reads("/load", 500));
            }
            TimeUnit.MILLISECONDS.sleep(STALL_MS);
            // Each of the three members keeps up to 32 MiB for learners, and those buffers may be full by now.
            assertThat(usedBytes() - usedBytes)
                    .as("heap growth after clients requested 11 GB")
                    .isLessThan(250 * MEGABYTE);
            assertUndisturbed(ensemble, before);
        }
    }

    @Test
    @Tag("full")
    void longCatchUpUnderLoadDoesNotDisturbOthers() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 3, PEER_TIMEOUT)) {
            int leader = ensemble.leader();
            int late = ensemble.follower(0);
            int other = ensemble.follower(late);
            var before = ensemble.peer(leader);
            clients.probe(ensemble.clientAddress(leader), "/leader", true);
            clients.probe(ensemble.clientAddress(other), "/follower", true);
            clients.load(ensemble.clientAddress(leader), "/load", VALUE_BYTES);
            clients.load(ensemble.clientAddress(other), "/other", VALUE_BYTES);
            ensemble.stop(late);
            await().atMost(LIMIT).until(() -> clients.loadedBytes() > CATCH_UP_BYTES);
            ensemble.start(late);
            await().atMost(LIMIT).until(() -> ensemble.isInSync(late));
            assertUndisturbed(ensemble, before);
        }
    }

    /**
     * Without a short log queue, the leader would write more during the learner's disk read than it keeps in memory.
     */
    @Test
    @Tag("full")
    void catchUpCompletesWhileLeaderDiskIsSaturated() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 3, PEER_TIMEOUT)) {
            int leader = ensemble.leader();
            int late = ensemble.follower(0);
            var before = ensemble.peer(leader);
            for (int i = 0; i < 3; i++) {
                clients.load(ensemble.clientAddress(leader), "/load" + i, 900_000);
            }
            ensemble.stop(late);
            ensemble.disk(leader).limitThroughput(40);
            await().atMost(LIMIT).until(() -> clients.loadedBytes() > CATCH_UP_BYTES);
            ensemble.start(late);
            await().atMost(LIMIT).until(() -> ensemble.isInSync(late));
            assertThat(ensemble.peer(leader).epoch()).isEqualTo(before.epoch());
            assertThat(clients.losses()).isZero();
        }
    }

    private void assertUndisturbed(TestEnsemble ensemble, PeerView before) {
        var now = ensemble.peer(before.leader());
        assertThat(now.epoch()).as("the leader's epoch").isEqualTo(before.epoch());
        assertThat(now.inSync()).isTrue();
        assertThat(now.elections()).isEqualTo(before.elections());
        assertThat(clients.losses()).as("lost connections and failed requests").isZero();
        assertThat(clients.probes()).isPositive();
        List<Duration> all = clients.latencies();
        // Their median is the 99th percentile.
        Durations.compare(
                "slowest 2% of the probes",
                all.subList(0, 1 + all.size() / 50), Limit.of(Duration.ofSeconds(1), 10, all));
    }

    private static long queuedBytes(TestEnsemble ensemble, int id) {
        return ensemble.observe(id).status().disk().queuedBytes();
    }

    private static long usedBytes() {
        System.gc();
        return ManagementFactory.getMemoryMXBean().getHeapMemoryUsage().getUsed();
    }

    /** Encodes {@code count} consecutive getData requests, each with a watch. */
    private static byte[] reads(String path, int count) throws IOException {
        return Jute.frames(count, GET_DATA, i -> new GetDataRequest(path, true));
    }
}
