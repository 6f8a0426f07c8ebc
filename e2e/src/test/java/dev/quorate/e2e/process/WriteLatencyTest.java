package dev.quorate.e2e.process;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.testkit.Durations;
import dev.quorate.testkit.Durations.Limit;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Executors;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** With three voters that are far apart, a write through any of them costs one round trip, and a read at most one. */
@Tag("timed")
@Tag("full")
class WriteLatencyTest {
    private static final Duration DELAY = Duration.ofMillis(20);
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final int SAMPLES = 101;

    @Test
    void writeThroughAFollowerTakesAboutAsLongAsThroughTheLeader(@TempDir Path folder) throws Exception {
        var options = new EnsembleProcesses.Options(ServerKind.QUORATE, folder, 3);
        try (var network = new PeerNetwork(DELAY);
                var ensemble = EnsembleProcesses.start(options, network)) {
            MemberProcess leader = ensemble.awaitLeader(LIMIT);
            List<Duration> throughLeader = timeWrites(leader);
            assertThat(Durations.median(throughLeader))
                    .as("the network delays a round trip")
                    .isGreaterThan(DELAY.multipliedBy(2));
            for (MemberProcess member : ensemble.members()) {
                if (member.id() != leader.id()) {
                    Durations.compare(
                            "write through follower " + member.id(),
                            timeWrites(member),
                            Limit.of(Duration.ZERO, 1.2, throughLeader));
                }
            }
        }
    }

    /** Prints the figures of {@code docs/internals/replication.md}. */
    @Test
    void readOfABusyZnodeWaitsAtMostOneRoundTrip(@TempDir Path folder) throws Exception {
        var options = new EnsembleProcesses.Options(ServerKind.QUORATE, folder, 3);
        try (var network = new PeerNetwork(DELAY);
                var ensemble = EnsembleProcesses.start(options, network);
                var writer = new ZooKeeper(ensemble.awaitLeader(LIMIT).clientAddress(), 30_000, event -> {});
                var thread = Executors.newSingleThreadScheduledExecutor()) {
            for (String path : List.of("/busy", "/quiet")) {
                writer.create(path, new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            var writes = thread.scheduleAtFixedRate(
                    () -> writer.setData("/busy", new byte[100], -1, (code, path, context, stat) -> {}, null),
                    0,
                    10,
                    TimeUnit.MILLISECONDS);
            for (MemberProcess member : ensemble.members()) {
                try (var reader = new ZooKeeper(member.clientAddress(), 30_000, event -> {})) {
                    List<Duration> quiet = time(() -> reader.getData("/quiet", false, null));
                    Durations.compare(
                            "read of a busy znode on the " + member.role().orElseThrow(),
                            time(() -> reader.getData("/busy", false, null)),
                            Limit.of(DELAY.multipliedBy(2), 10, quiet));
                }
            }
            assertThat(writes.isDone()).isFalse();
            assertThat(writer.exists("/busy", false).getVersion()).isGreaterThan(SAMPLES);
        }
    }

    private static List<Duration> timeWrites(MemberProcess member) throws Exception {
        try (var client = new ZooKeeper(member.clientAddress(), 30_000, event -> {})) {
            String path =
                    client.create("/" + member.id(), new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            return time(() -> client.setData(path, new byte[100], -1));
        }
    }

    private static List<Duration> time(Durations.Work<Exception> request) throws Exception {
        List<Duration> durations = new ArrayList<>();
        for (int i = 0; i < SAMPLES; i++) {
            durations.add(Durations.time(request));
        }
        return durations;
    }
}
