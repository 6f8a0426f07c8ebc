package dev.quorate.e2e.process;

import static dev.quorate.e2e.process.BulkRequests.connect;
import static dev.quorate.e2e.process.BulkRequests.sendAll;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.testkit.BackgroundLoad;
import dev.quorate.testkit.Durations;
import dev.quorate.testkit.Durations.Limit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.Code;
import org.apache.zookeeper.ZooDefs.Ids;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The leader is killed while a follower loads a large tree. Writes resume before that load is complete. */
@Tag("timed")
@Tag("full")
class FailoverDuringReloadTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final int ZNODES = 600_000;
    private static final int IN_FLIGHT = 500;
    private static final Pattern RELOADED = Pattern.compile("Reloaded from disk in (\\d+) ms.*");
    private static final List<String> JVM_FLAGS = List.of("-Xmx512m", "-XX:+UseG1GC", "-XX:TieredStopAtLevel=1");
    /** The members purge their logs early, so that a member that was down needs a snapshot. */
    private static final Map<String, String> SETTINGS =
            Map.of("snapCount", "100", "autopurge.snapRetainCount", "1", "quorate.peerTimeoutMs", "5000");

    @Test
    void writesResumeBeforeTheFollowerHasLoadedItsTree(@TempDir Path folder) throws Exception {
        var options = new EnsembleProcesses.Options(
                ServerKind.QUORATE, folder, 3, SETTINGS, JVM_FLAGS, EnsembleProcesses.ownClassPath());
        try (var ensemble = EnsembleProcesses.start(options)) {
            ensemble.awaitServing(LIMIT);
            var first = ensemble.awaitLeader(LIMIT);
            var loading = ensemble.others(first).getFirst();
            loading.kill();
            try (var client = connect(first)) {
                fill(client);
            }
            var leader = ensemble.awaitLeader(LIMIT);
            var survivor = ensemble.others(leader, loading).getFirst();

            try (var client = connect(survivor)) {
                loading.start();
                await().atMost(LIMIT)
                        .pollInterval(Duration.ofMillis(5))
                        .until(() -> Files.readString(loading.log()).contains("(SNAP)"));
                var killed = new AtomicBoolean();
                var longestGapNs = new AtomicLong();
                var writer = new BackgroundLoad("writer").repeat(() -> {
                    long startNs = System.nanoTime();
                    client.setData("/n0", null, -1);
                    if (killed.get()) {
                        longestGapNs.accumulateAndGet(System.nanoTime() - startNs, Math::max);
                    }
                });
                await().atMost(LIMIT)
                        .pollInterval(Duration.ofMillis(5))
                        .until(() -> Files.readString(loading.log()).contains("Dropping the tree"));
                killed.set(true);
                Duration untilWrite = Durations.time(() -> {
                    leader.kill();
                    client.setData("/n1", null, -1);
                });
                Duration untilLoaded = untilWrite.plus(Durations.time(() -> await().atMost(LIMIT)
                        .pollInterval(Duration.ofMillis(5))
                        .until(() -> RELOADED.matcher(Files.readString(loading.log()))
                                .find())));
                // A write that waits for the load takes as long as the rest of the load.
                Durations.compare(
                        "first write after the kill", List.of(untilWrite), new Limit(Duration.ZERO, 0.9, untilLoaded));
                await().atMost(LIMIT)
                        .untilAsserted(() ->
                                assertThat(loading.assertStatus().inSync()).isTrue());
                writer.stop(LIMIT);
                writer.check();
                Matcher reloaded = RELOADED.matcher(Files.readString(loading.log()));
                assertThat(reloaded.find()).isTrue();
                Durations.compare(
                        "longest gap",
                        List.of(Duration.ofNanos(longestGapNs.get())),
                        new Limit(Duration.ZERO, 1, Duration.ofMillis(Long.parseLong(reloaded.group(1)))));
                await().atMost(LIMIT)
                        .untilAsserted(() -> assertThat(loading.assertStatus().digest())
                                .isEqualTo(survivor.assertStatus().digest()));
            }
        }
    }

    /** Logs more than the members keep, with writes that fail, and then creates the znodes. */
    private static void fill(ZooKeeper client) throws InterruptedException {
        BulkRequests.logFailedWrites(client, IN_FLIGHT);
        var data = new byte[100];
        assertThat(sendAll(
                        ZNODES,
                        IN_FLIGHT,
                        (i, done) -> client.create(
                                "/n" + i,
                                data,
                                Ids.OPEN_ACL_UNSAFE,
                                CreateMode.PERSISTENT,
                                (code, path, context, name) -> done.accept(code),
                                null)))
                .containsOnlyKeys(Code.OK);
    }
}
