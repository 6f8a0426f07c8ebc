package dev.quorate.bench.client;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.bench.client.Load.Mix;
import dev.quorate.testkit.EmbeddedZooKeeper;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.apache.zookeeper.server.DataNode;
import org.apache.zookeeper.server.ZooKeeperServer;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the benchmark's client workloads against an in-process ZooKeeper, and checks their effects and results. */
@Tag("integration")
class LoadTest {
    @TempDir
    private static Path folder;

    private static ZooKeeperServer server;

    @AutoClose
    private static EmbeddedZooKeeper zooKeeper;

    private static Target target;

    @BeforeAll
    static void start() throws IOException, InterruptedException {
        zooKeeper = new EmbeddedZooKeeper(folder, 200);
        server = zooKeeper.server();
        server.setMaxSessionTimeout(60_000);
        target = new Target(
                List.of(zooKeeper.address()),
                Target.Protocol.ZOOKEEPER,
                null,
                Usage.Meter.NONE,
                Duration.ofMillis(50),
                Duration.ofMillis(200));
        Znodes.prepare(target.members(), 100);
    }

    @Test
    void createWorkloadReachesItsMinimumAndDeletesItsZnodes() throws IOException {
        int before = server.getZKDatabase().getNodeCount();
        Load load = Load.pipelined(Mix.CREATES, 100).withMinRequests(3_000);
        Measurement measured = Generator.run(load, target.lasting(Duration.ZERO, Duration.ZERO));
        assertThat(measured.operations()).isGreaterThanOrEqualTo(3_000);
        int parents = load.connectionsPerMember();
        assertThat(server.getZKDatabase().getNodeCount()).isEqualTo(before + parents);
    }

    @Test
    void pairedEnsemblesGetEquallyManyWritesInWholeTurns() throws IOException {
        long before = server.getZKDatabase().getDataTreeLastProcessedZxid();
        List<Measurement> measured = PairedWrites.run(List.of(target, target), 100, PairedWrites.UNPACED);
        long writes = measured.getFirst().operations();
        assertThat(writes).isPositive().isEqualTo(measured.getLast().operations());
        assertThat(writes % PairedWrites.WRITES_PER_TURN).isZero();
        assertThat(server.getZKDatabase().getDataTreeLastProcessedZxid() - before)
                .as("the warm-up does not count")
                .isGreaterThanOrEqualTo(2 * (writes + PairedWrites.WRITES_PER_TURN));
    }

    @Test
    void pairedEnsemblesGetNoMoreThanTheirRate() throws IOException {
        Target second = target.lasting(Duration.ZERO, Duration.ofSeconds(1));
        List<Measurement> measured = PairedWrites.run(List.of(second, second), 100, 10);
        assertThat(measured.getFirst().operations())
                .isBetween(1L, 11L)
                .isEqualTo(measured.getLast().operations());
    }

    @Test
    void fillCreatesExactlyTheRequestedZnodes() throws IOException {
        int before = server.getZKDatabase().getNodeCount();
        int added = Znodes.fill(target.member(0), 2_050, Znodes.data(100));
        assertThat(added)
                .isEqualTo(2_050 + 3 + 1)
                .isEqualTo(server.getZKDatabase().getNodeCount() - before);
        assertThat(server.getZKDatabase().getNode(Znodes.filled(2_049)).getData())
                .hasSize(100);
    }

    @Test
    void everyWatchRoundWritesOnceAndFiresAllWatches() throws IOException {
        DataNode watched = server.getZKDatabase().getNode(Znodes.path(100, 0));
        int before = watched.stat.getVersion();
        Measurement measured = WatchFanOut.run(20, 100, target.lasting(Duration.ZERO, Duration.ZERO));
        int warmUpRounds = 1;
        assertThat(watched.stat.getVersion() - before).isEqualTo((int) measured.operations() + warmUpRounds);
        assertThat(server.getZKDatabase().getDataTree().getWatchCount()).isZero();
    }

    @Test
    void lockIsHandedOver() throws IOException, InterruptedException {
        assertPlausible(LockContention.run(3, target.lasting(Duration.ZERO, Duration.ofSeconds(2))));
    }

    @Test
    void sessionStormEndsWhenTheSessionsHaveExpired() throws IOException, InterruptedException {
        long startNanos = System.nanoTime();
        SessionStorm storm = SessionStorm.run(50, 100, target);
        assertThat(Duration.ofNanos(System.nanoTime() - startNanos)).isGreaterThan(Duration.ofSeconds(8));
        assertThat(server.getZKDatabase().getDataTree().getEphemeralsCount()).isZero();
        assertThat(storm.connectNanos()).isPositive();
        assertThat(storm.writeLatencies().getTotalCount()).isPositive();
    }

    @Test
    void writeWorkloadCommitsTransactions() throws IOException {
        long before = server.getZKDatabase().getDataTreeLastProcessedZxid();
        long digestBefore = treeDigest();
        Measurement measured = Generator.run(Load.pipelined(Mix.WRITES, 100), target);
        assertPlausible(measured);
        assertThat(treeDigest()).isNotEqualTo(digestBefore);
        assertThat(server.getZKDatabase().getDataTreeLastProcessedZxid() - before)
                .isGreaterThan(measured.operations());
    }

    @Test
    void readWorkloadDoesNotWrite() throws IOException {
        // The zxid cannot tell: it also counts the sessions of earlier tests, which may still be closing.
        long before = treeDigest();
        assertPlausible(Generator.run(Load.pipelined(Mix.READS, 100), target));
        assertThat(treeDigest()).isEqualTo(before);
    }

    @Test
    void hotZnodeIsTheOnlyOneWritten() throws IOException, InterruptedException {
        DataNode hot = server.getZKDatabase().getNode(Znodes.path(100, 0));
        DataNode other = server.getZKDatabase().getNode(Znodes.path(100, 1));
        int hotBefore = hot.stat.getVersion();
        int otherBefore = other.stat.getVersion();
        assertPlausible(HotReads.run(100, 100, target));
        assertThat(hot.stat.getVersion()).isGreaterThanOrEqualTo(hotBefore + 6);
        assertThat(other.stat.getVersion()).isEqualTo(otherBefore);
    }

    @Test
    void writesAndReadsReturnTheZnodesMzxid() throws IOException {
        String path = Znodes.path(100, 7);
        try (var client = BlockingClient.open(target.member(0))) {
            assertThat(client.setData(path, Znodes.data(100)))
                    .isEqualTo(server.getZKDatabase().getNode(path).stat.getMzxid())
                    .isEqualTo(client.getData(path));
        }
    }

    @Test
    void singleServerHasNoStaleReads() throws IOException {
        assertThat(StaleReads.run(100, target.member(0), target).allPercent()).isZero();
    }

    @Test
    void latencyWorkloadKeepsOneRequestInFlight() throws IOException {
        Measurement measured = Generator.run(Load.oneInFlight(Mix.WRITES, 100), target);
        assertPlausible(measured);
        double nanosInFlight = measured.latencies().getMean() * measured.operations();
        double underWayAtTheStart = measured.latencies().getMaxValue();
        assertThat(nanosInFlight).isLessThanOrEqualTo(1.01 * (measured.windowNanos() + underWayAtTheStart));
    }

    @Test
    void workloadRunsThroughClientLibrary() throws IOException, InterruptedException {
        assertPlausible(LibraryLoad.run(Load.pipelined(Mix.MIXED, 100), target));
    }

    @Test
    void mixesHaveTheirShareOfReads() {
        assertThat(Mix.values())
                .extracting(mix -> IntStream.range(0, 300).filter(mix::isRead).count())
                .containsExactly(0L, 0L, 0L, 300L, 300L, 300L, 210L, 200L);
    }

    private static long treeDigest() {
        return server.getZKDatabase().getDataTree().getTreeDigest();
    }

    private void assertPlausible(Measurement measured) {
        assertThat(measured.operations()).isPositive();
        assertThat(measured.windowNanos())
                .isGreaterThanOrEqualTo(target.window().toNanos());
        assertThat(measured.latencies().getValueAtPercentile(50)).isPositive();
        assertThat(measured.generatorShare()).isEqualTo(1);
    }
}
