package dev.quorate.e2e.process;

import static dev.quorate.e2e.process.BulkRequests.connect;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.e2e.CliRun;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.Programs;
import dev.quorate.testkit.Relay;
import dev.quorate.testkit.TcpServer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.OpResult;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests {@code quorate backup} and {@code restore} against server processes. A backup taken under write load must
 * survive the kill of the member that it reads from, and restore the tree as of its zxid. On a full disk, both commands
 * must fail and leave no partial data.
 *
 * <p>With {@code -Dquorate.full=true} the tree has 1,000,000 znodes, the tool always runs as a process, and the times
 * are printed.
 */
@Tag("full")
class BackupProcessesTest {
    private static final boolean FULL = Boolean.getBoolean("quorate.full");
    private static final String JIT = FULL ? "-XX:+TieredCompilation" : "-XX:TieredStopAtLevel=1";
    private static final int ZNODES = FULL ? 1_000_000 : 10_000;
    private static final int DATA_BYTES = 100;
    private static final int PER_REQUEST = 1000;
    private static final int WRITES_IN_FLIGHT = 32;
    private static final Duration LIMIT = Duration.ofMinutes(5);

    @TempDir
    Path folder;

    private record Finished(int exitCode, String output, double seconds, double cpuSeconds) {}

    /** Keeps setting {@code /counter}, and remembers the version that each zxid gave it. */
    private static final class Counter {
        final ConcurrentSkipListMap<Long, Integer> versions = new ConcurrentSkipListMap<>();
        final AtomicLong writes = new AtomicLong();
        volatile KeeperException.Code failure = KeeperException.Code.OK;
        volatile boolean stopped;

        void start(ZooKeeper client) {
            for (int i = 0; i < WRITES_IN_FLIGHT; i++) {
                write(client);
            }
        }

        private void write(ZooKeeper client) {
            if (stopped) {
                return;
            }
            client.setData(
                    "/counter",
                    data(0),
                    -1,
                    (code, path, context, stat) -> {
                        if (code == KeeperException.Code.OK.intValue()) {
                            versions.put(stat.getMzxid(), stat.getVersion());
                            writes.incrementAndGet();
                            write(client);
                        } else {
                            failure = KeeperException.Code.get(code);
                        }
                    },
                    null);
        }

        double measureRate(int count) {
            long startNs = System.nanoTime();
            long before = writes.get();
            // After a write with an unknown outcome, the model is incomplete.
            await().atMost(LIMIT)
                    .failFast(() -> assertThat(failure).isEqualTo(KeeperException.Code.OK))
                    .until(() -> writes.get() > before + count);
            return (writes.get() - before) / secondsSince(startNs);
        }
    }

    private static double secondsSince(long startNs) {
        return (System.nanoTime() - startNs) / 1e9;
    }

    /** Random bytes do not compress, which is the slowest case. */
    private static byte[] data(int index) {
        byte[] data = new byte[DATA_BYTES];
        new Random(index).nextBytes(data);
        return data;
    }

    private static void fill(ZooKeeper client, int from, int to) throws KeeperException, InterruptedException {
        for (int first = from; first < to; first += PER_REQUEST) {
            client.multi(IntStream.range(first, first + PER_REQUEST)
                    .mapToObj(i -> Op.create("/n" + i, data(i), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT))
                    .toList());
        }
    }

    /** @param shellPrefix runs before the tool, in the same shell */
    private Finished run(String shellPrefix, Object... arguments) throws IOException, InterruptedException {
        String script = shellPrefix + "TIMEFORMAT='%U %S'; time \"$@\"";
        var command = new ArrayList<>(List.of("bash", "-c", script, "quorate", Jvm.JAVA));
        command.addAll(List.of("-XX:+UseSerialGC", "-XX:-UsePerfData", "-XX:+UseCompactObjectHeaders", "-Xmx1g"));
        command.addAll(List.of("-XX:NewRatio=5", "@../bin/lib/compiler.options")); // as in bin/quorate
        command.addAll(List.of(JIT, "-cp", System.getProperty("java.class.path"), "dev.quorate.cli.Main"));
        Stream.of(arguments).map(String::valueOf).forEach(command::add);
        var builder = new ProcessBuilder(command);
        builder.environment().putAll(environment());
        long startNs = System.nanoTime();
        var tool = Programs.run(builder);
        double cpuSeconds = Stream.of(tool.output().lines().toList().getLast().split(" ", -1))
                .mapToDouble(time -> Double.parseDouble(time.replace(',', '.')))
                .sum();
        return new Finished(tool.exitCode(), tool.output(), secondsSince(startNs), cpuSeconds);
    }

    private Map<String, String> environment() {
        return Map.of("QUORATE_TOKEN_FILE", folder.resolve("token").toString(), "QUORATE_TIMEOUT", "60s");
    }

    private Finished runInProcess(Object... arguments) {
        long startNs = System.nanoTime();
        var run = CliRun.of(environment(), arguments);
        return new Finished(run.exitCode(), run.output(), secondsSince(startNs), Double.NaN);
    }

    private Finished succeed(Object... arguments) throws IOException, InterruptedException {
        Finished finished = FULL ? run("", arguments) : runInProcess(arguments);
        assertThat(finished.exitCode()).as(finished.output()).isZero();
        return finished;
    }

    private EnsembleProcesses.Options options(String name, int members) throws IOException {
        Path token = Files.writeString(folder.resolve("token"), "token-of-the-backup-test");
        return new EnsembleProcesses.Options(
                ServerKind.QUORATE,
                folder.resolve(name),
                members,
                Map.of("quorate.adminTokenFile", token.toString(), "quorate.peerTimeoutMs", "15000"),
                List.of("-XX:+UseSerialGC", "-Xmx1g", JIT),
                EnsembleProcesses.ownClassPath());
    }

    @Test
    void backupUnderLoadWhoseSourceIsKilledRestoresTheModel() throws Exception {
        Path backup = folder.resolve("backup.qbk");
        var counter = new Counter();
        long zxid;
        try (var ensemble = EnsembleProcesses.start(options("original", 3));
                var client = connect(ensemble.awaitLeader(LIMIT))) {
            client.create("/counter", data(0), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            if (FULL) {
                measure(ensemble, client, counter);
            } else {
                fill(client, 0, ZNODES);
                counter.start(client);
                counter.measureRate(WRITES_IN_FLIGHT);
            }
            zxid = backUpAndKillTheSource(ensemble, backup);
            counter.measureRate(WRITES_IN_FLIGHT);
            counter.stopped = true;
            assertFullDiskLeavesNothing(ensemble, backup);
        }
        try (var restored = EnsembleProcesses.prepare(options("restored", 3))) {
            for (MemberProcess member : restored.members()) {
                succeed("restore", backup, "--config", member.folder().resolve("zoo.cfg"), "--cluster-id=restored");
                member.start();
            }
            restored.awaitServing(LIMIT);
            try (var client = connect(restored.member(1))) {
                Stat stat = client.exists("/counter", false);
                assertThat(Map.entry(stat.getMzxid(), stat.getVersion())).isEqualTo(counter.versions.floorEntry(zxid));
                assertHasAllZnodes(client);
            }
        }
    }

    /** Fills the tree and starts the load. */
    private void measure(EnsembleProcesses ensemble, ZooKeeper client, Counter counter) throws Exception {
        String endpoints = ensemble.members().stream()
                .map(member -> member.adminAddress().toString())
                .collect(Collectors.joining(","));
        fill(client, 0, ZNODES);
        counter.start(client);
        counter.measureRate(ZNODES / 50); // warms the members up
        double rate = counter.measureRate(ZNODES / 50);
        long before = counter.writes.get();
        Finished backup = succeed("backup", folder.resolve("large.qbk"), "-e", endpoints);
        double rateMeanwhile = (counter.writes.get() - before) / backup.seconds();
        System.out.printf("Writes a second: %.0f before the backup, %.0f during it%n", rate, rateMeanwhile);
        assertThat(rateMeanwhile).isPositive();
    }

    @Test
    @EnabledIfSystemProperty(named = "quorate.full", matches = "true")
    void cost() throws Exception {
        try (var ensemble = EnsembleProcesses.start(options("idle", 1));
                var client = connect(ensemble.awaitLeader(LIMIT))) {
            fill(client, 0, ZNODES / 10);
            printCost(ZNODES / 10, ensemble.member(1));
            fill(client, ZNODES / 10, ZNODES);
            printCost(ZNODES, ensemble.member(1));
        }
    }

    private void printCost(int znodes, MemberProcess member) throws Exception {
        Path file = folder.resolve(znodes + ".qbk");
        Finished backup = succeed("backup", file, "-e", member.adminAddress());
        Finished restore = succeed("restore", file, "--data-dir", folder.resolve("restored-" + znodes));
        assertThat(Files.size(file)).isGreaterThan((long) znodes * DATA_BYTES);
        System.out.printf(
                "%,d znodes: backup %.1f s (CPU %.1f s), restore %.1f s (CPU %.1f s), %,d bytes%n",
                znodes,
                backup.seconds(),
                backup.cpuSeconds(),
                restore.seconds(),
                restore.cpuSeconds(),
                Files.size(file));
    }

    /** Returns the zxid of the backup. */
    private long backUpAndKillTheSource(EnsembleProcesses ensemble, Path backup) throws Exception {
        var killed = new AtomicBoolean();
        var relays = new ArrayList<TcpServer>();
        try {
            for (MemberProcess member : ensemble.members()) {
                relays.add(Relay.cutting(member.adminAddress().getAuthority(), ZNODES * 80L, () -> {
                    boolean first = killed.compareAndSet(false, true);
                    if (first) {
                        member.kill();
                    }
                    return first;
                }));
            }
            String endpoints = relays.stream().map(TcpServer::address).collect(Collectors.joining(","));
            Path result = folder.resolve("result.json");
            assertThat(succeed("backup", backup, "-e", endpoints, "--result-file", result)
                            .output())
                    .contains("Cannot read the history of");
            assertThat(killed).isTrue();
            return Long.decode(
                    new ObjectMapper().readTree(result.toFile()).get("zxid").asText());
        } finally {
            relays.forEach(TcpServer::close);
        }
    }

    /** A limit on the size of files makes a write fail half way, as on a full disk, and needs no privileges. */
    private void assertFullDiskLeavesNothing(EnsembleProcesses ensemble, Path backup) throws Exception {
        String limit = "ulimit -f 200; ";
        Path place = Files.createDirectory(folder.resolve("full"));

        Finished write =
                run(limit, "backup", place, "-e", ensemble.awaitLeader(LIMIT).adminAddress());
        assertThat(write.exitCode()).isEqualTo(1);
        assertThat(write.output()).contains("Cannot write a backup to " + place, "File too large");
        assertThat(place).isEmptyDirectory();

        Finished restore = run(limit, "restore", backup, "--data-dir", place);
        assertThat(restore.exitCode()).isEqualTo(1);
        assertThat(restore.output()).contains("Cannot restore to " + place, "File too large");
        assertThat(place.toFile().list()).containsExactly("lock");
    }

    private static void assertHasAllZnodes(ZooKeeper client) throws KeeperException, InterruptedException {
        assertThat(client.exists("/", false).getNumChildren()).isEqualTo(ZNODES + 2);
        for (int first = 0; first < ZNODES; first += PER_REQUEST) {
            var results = client.multi(IntStream.range(first, first + PER_REQUEST)
                    .mapToObj(i -> Op.getData("/n" + i))
                    .toList());
            for (int i = 0; i < PER_REQUEST; i++) {
                assertThat(((OpResult.GetDataResult) results.get(i)).getData()).isEqualTo(data(first + i));
            }
        }
    }
}
