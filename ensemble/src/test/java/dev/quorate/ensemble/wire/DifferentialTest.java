package dev.quorate.ensemble.wire;

import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.fail;

import dev.quorate.ensemble.TestEnsemble;
import dev.quorate.testkit.EmbeddedZooKeeper;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import org.apache.zookeeper.metrics.impl.NullMetricsProvider;
import org.apache.zookeeper.server.ServerMetrics;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.io.TempDirFactory;

/**
 * Runs the same seeded random programs on Apache ZooKeeper and on Quorate. Replies, errors, stats, sequence names and
 * watch events must be equal.
 *
 * <p>These are the only differences. docs/reference/compatibility.md gives their reasons.
 *
 * <p>Transcripts hide:
 *
 * <ul>
 *   <li>The values of zxids, times, session ids and passwords.
 *   <li>The order of children, ephemerals, identities, ACL entries, and the events of one closed session.
 *   <li>Whether a resumed session, or a write that is rejected as invalid, uses a zxid.
 * </ul>
 *
 * <p>Programs avoid:
 *
 * <ul>
 *   <li>A setWatches for a znode that the client may not read.
 *   <li>A write in flight behind a setACL, or behind another write under a quota.
 *   <li>/zookeeper, except for the quotas in it.
 *   <li>deleteContainer, unknown opcodes, and a createContainer or createTTL with a mode of another kind.
 *   <li>getAllChildrenNumber of an invalid path.
 *   <li>Resuming a session with another timeout, or with a zxid that the server has not reached.
 * </ul>
 */
@Tag("integration")
class DifferentialTest {
    /** The longest session timeout is 20 ticks. No session may expire, however slow the machine is. */
    private static final int TICK_MS = 10_000;

    private static final Map<String, String> SETTINGS = Map.of(
            "extendedTypesEnabled",
            "true",
            "enforceQuota",
            "true",
            "DigestAuthenticationProvider.superDigest",
            RandomRequests.digest(RandomRequests.SUPERUSER));

    /** Uses memory where possible, because Quorate flushes every write. */
    static final class InMemory implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context) throws IOException {
            Path memory = Path.of("/dev/shm");
            return Files.isWritable(memory)
                    ? Files.createTempDirectory(memory, "differential")
                    : Files.createTempDirectory("differential");
        }
    }

    @SeededTest(fixed = 200, from = 1)
    void randomProgramsBehaveAsOnZooKeeper(Seeds seeds, @TempDir(factory = InMemory.class) Path dir) throws Exception {
        try (var zooKeeper = startZooKeeper(dir.resolve("zookeeper"));
                TestEnsemble quorate = new TestEnsemble(dir.resolve("quorate"), 1, quorateSettings());
                ProgramRunner onZooKeeper = new ProgramRunner(zooKeeper.address());
                ProgramRunner onQuorate = new ProgramRunner(quorate.socketAddress(1));
                ExecutorService background = Executors.newSingleThreadExecutor()) {
            seeds.run(seed -> {
                Program program = Program.random(seed);
                Future<List<String>> expected = background.submit(() -> onZooKeeper.run(program));
                try {
                    List<String> actual = onQuorate.run(program);
                    compare(program, expected.get(), actual);
                } catch (IOException | ExecutionException | RuntimeException e) {
                    throw new AssertionError("The program did not finish: " + e + "\n" + program, e);
                }
            });
        }
    }

    @Test
    void onlyQuorateExpiresTheSessionOfAnotherHistory(@TempDir(factory = InMemory.class) Path dir) throws Exception {
        try (var zooKeeper = startZooKeeper(dir.resolve("zookeeper"));
                TestEnsemble quorate = new TestEnsemble(dir.resolve("quorate"), 1, quorateSettings())) {
            assertThatThrownBy(() -> resumeWithNewerZxid(zooKeeper.address())).isInstanceOf(EOFException.class);
            assertThatThrownBy(() -> resumeWithNewerZxid(quorate.socketAddress(1)))
                    .isInstanceOf(RawClient.SessionExpiredException.class);
        }
    }

    private static void resumeWithNewerZxid(InetSocketAddress server) throws IOException {
        try (var client = new RawClient(server)) {
            client.handshake(new RawClient.Session(42, new byte[16]), 2 * TICK_MS, Long.MAX_VALUE);
        }
    }

    /** The reference server runs no task that deletes containers and TTL znodes, so Quorate must not either. */
    private static String[] quorateSettings() {
        List<String> lines =
                new ArrayList<>(List.of("tickTime=" + TICK_MS, "znode.container.checkIntervalMs=86400000"));
        SETTINGS.forEach((key, value) -> lines.add(key + "=" + value));
        return lines.toArray(String[]::new);
    }

    private static void compare(Program program, List<String> expected, List<String> actual) {
        for (int i = 0; i < Math.max(expected.size(), actual.size()); i++) {
            if (!line(expected, i).equals(line(actual, i))) {
                fail(
                        "Seed %d differs.%nZooKeeper: %s%nQuorate:   %s%nThe program, after which the tree is read:%n%s",
                        program.seed(), line(expected, i), line(actual, i), program);
            }
        }
    }

    private static String line(List<String> lines, int index) {
        return index < lines.size() ? lines.get(index) : "nothing more";
    }

    /** ZooKeeper reads some settings only once in a JVM, so all tests use the same. */
    private static EmbeddedZooKeeper startZooKeeper(Path dataDir) throws IOException, InterruptedException {
        // These settings save work that no client can observe.
        System.setProperty("zookeeper.forceSync", "no");
        System.setProperty("zookeeper.digest.enabled", "false");
        System.setProperty("zookeeper.nio.numWorkerThreads", "0");
        System.setProperty("zookeeper.nio.numSelectorThreads", "1");
        System.setProperty("zookeeper.preAllocSize", "1024");
        ServerMetrics.metricsProviderInitialized(NullMetricsProvider.INSTANCE);
        SETTINGS.forEach((key, value) -> System.setProperty("zookeeper." + key, value));
        return new EmbeddedZooKeeper(dataDir, TICK_MS);
    }
}
