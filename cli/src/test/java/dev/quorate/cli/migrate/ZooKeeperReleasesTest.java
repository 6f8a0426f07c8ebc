package dev.quorate.cli.migrate;

import static dev.quorate.cli.migrate.Trees.line;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.Cli;
import dev.quorate.cli.znode.Subtrees;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.FreePorts;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.data.Stat;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/** Moves the data of real ZooKeeper servers, killed under load, to Quorate and back. */
@Tag("integration")
class ZooKeeperReleasesTest {
    private static final int WRITES = 2_000;
    private static final int PATHS = 100;
    private static final int ACLS = 5;
    private static final List<ACL> OPEN = ZooDefs.Ids.OPEN_ACL_UNSAFE;

    @TempDir
    Path folder;

    static Stream<Arguments> releases() {
        return Boolean.getBoolean("quorate.full")
                ? Stream.of(
                        Arguments.of("3.4.14", ""),
                        Arguments.of("3.5.10", ""),
                        Arguments.of("3.6.4", "gz"),
                        Arguments.of("3.7.2", ""),
                        Arguments.of("3.8.4", ""),
                        Arguments.of("3.10.0", ""),
                        Arguments.of(ZooKeeperProcess.CURRENT, "snappy"))
                : Stream.of(Arguments.of(ZooKeeperProcess.CURRENT, "snappy"));
    }

    /** This release has no multiRead, and closes the connection of a client that sends one. */
    @Test
    void subtreeCommandsWorkOnZooKeeper35() throws Exception {
        Path data = folder.resolve("zookeeper/data");
        String address = "127.0.0.1:" + FreePorts.next();
        try (var server = new ZooKeeperProcess("3.5.10", data, data, address, "");
                var client = server.connect()) {
            Subtrees.create(client, Subtrees.flat("/app", 600), new byte[1]);
            Cli cli = new Cli().env("QUORATE_SERVER", address).env("QUORATE_TIMEOUT", "60s");
            assertThat(cli.ok("tree", "/app").out()).hasLineCount(601);
            assertThat(cli.ok("ls", "-l", "/app").out()).hasLineCount(601);
            assertThat(cli.ok("delete", "-ry", "/app").out()).isEqualTo("Deleted 601 znodes\n");
        }
    }

    @ParameterizedTest
    @MethodSource("releases")
    void treeAndSessionsSurviveTheImportAndTheExport(String release, String compression) throws Exception {
        Path data = folder.resolve("zoo keeper/data");
        Path log = folder.resolve("zoo keeper/log");
        String elsewhere = "127.0.0.1:" + FreePorts.next();
        try (var quorate = new InProcessEnsemble(
                folder.resolve("quorate"), 0, "maxSessionTimeout=600000", "znode.container.checkIntervalMs=3600000")) {
            String address = quorate.clientAddress(1);
            var events = new LinkedBlockingQueue<WatchedEvent>();
            ZooKeeper old;
            try (var server = new ZooKeeperProcess(release, data, log, address, compression)) {
                old = server.connect();
                createEveryKind(old, release);
                old.getData("/watched", events::add, null);
                writeUntilKilled(server);
            }
            try (old) {
                var before = Trees.fingerprint(folder.resolve("zoo keeper"));
                new Cli()
                        .ok(line(
                                "import",
                                "--from",
                                data,
                                "--from-log",
                                log,
                                "--data-dir",
                                quorate.dataDir(1),
                                "--allow-open-data"));
                assertThat(Trees.fingerprint(folder.resolve("zoo keeper"))).isEqualTo(before);

                quorate.start(1);
                quorate.awaitServing();
                try (var restarted = new ZooKeeperProcess(release, data, log, elsewhere, compression)) {
                    assertSameTree(Trees.connect(address), restarted.connect());
                }

                await().atMost(Trees.LIMIT).until(() -> old.getState().isConnected());
                assertThat(old.exists("/ephemeral", false).getEphemeralOwner()).isEqualTo(old.getSessionId());
                old.setData("/watched", new byte[1], -1);
                await().atMost(Trees.LIMIT)
                        .until(() -> events.stream()
                                .anyMatch(event -> event.getType() == Watcher.Event.EventType.NodeDataChanged));
                assertThat(old.create("/queue/n", null, OPEN, CreateMode.PERSISTENT_SEQUENTIAL))
                        .isEqualTo("/queue/n0000000002");

                Path backup = folder.resolve("zk.qbk");
                Path back = folder.resolve("back/data");
                quorate.cli().ok(line("backup", backup));
                var exported = new Cli()
                        .ok(line("export", backup, "--to", back, "--allow-ttl-loss", "-o", "json"))
                        .json();
                int expected = release.startsWith("3.4") ? 0 : 1;
                assertThat(exported.get("containers").asInt()).isEqualTo(expected);
                assertThat(exported.get("ttlZnodes").asInt()).isEqualTo(expected);
                try (var loaded = new ZooKeeperProcess(release, back, back, elsewhere, compression)) {
                    assertSameTree(loaded.connect(), Trees.connect(address));
                }
            }
            assertThat(Trees.read(Trees.connect(address))).doesNotContainKey("/ephemeral");
        }
    }

    private static void assertSameTree(ZooKeeper actual, ZooKeeper expected) throws Exception {
        var wanted = Trees.read(expected);
        var found = Trees.read(actual);
        assertThat(found.keySet()).hasSizeGreaterThan(PATHS / 3).isEqualTo(wanted.keySet());
        wanted.forEach((path, seen) -> assertThat(found.get(path)).as(path).isEqualTo(seen));
    }

    private static void createEveryKind(ZooKeeper client, String release) throws Exception {
        client.setData("/", new byte[] {1}, -1);
        for (String path : List.of("/watched", "/queue", "/load", "/größe", "/zookeeper/quota/load")) {
            client.create(path, new byte[] {0, -1}, OPEN, CreateMode.PERSISTENT);
        }
        byte[] limits = "count=100000,bytes=-1".getBytes(StandardCharsets.UTF_8);
        client.create("/zookeeper/quota/load/zookeeper_limits", limits, OPEN, CreateMode.PERSISTENT);
        client.create("/zookeeper/quota/load/zookeeper_stats", limits, OPEN, CreateMode.PERSISTENT);
        client.create("/queue/n", null, OPEN, CreateMode.PERSISTENT_SEQUENTIAL);
        client.delete(client.create("/queue/n", null, OPEN, CreateMode.PERSISTENT_SEQUENTIAL), -1);
        client.create("/ephemeral", new byte[0], OPEN, CreateMode.EPHEMERAL);
        // Older releases cannot restart from a snapshot during which an ACL was first used (ZOOKEEPER-4846).
        for (int i = 0; i < ACLS; i++) {
            client.create("/acl" + i, null, acl(i), CreateMode.PERSISTENT);
        }
        if (!release.startsWith("3.4")) {
            client.create("/container", null, OPEN, CreateMode.CONTAINER);
            client.create("/ttl", null, OPEN, CreateMode.PERSISTENT_WITH_TTL, new Stat(), 86_400_000);
        }
    }

    private static List<ACL> acl(int number) {
        return Arrays.asList(OPEN.getFirst(), new ACL(ZooDefs.Perms.READ, new Id("ip", "10.0.0." + number)));
    }

    /** The server takes its snapshots in the background, so they are fuzzy. */
    private static void writeUntilKilled(ZooKeeperProcess server) throws Exception {
        var random = new Random(1);
        var window = new Semaphore(200);
        try (ZooKeeper writer = server.connect()) {
            ZooKeeper leaving = server.connect();
            leaving.create("/gone", null, OPEN, CreateMode.EPHEMERAL);
            for (int i = 0; i < WRITES; i++) {
                assertThat(window.tryAcquire(Trees.LIMIT.toSeconds(), TimeUnit.SECONDS))
                        .isTrue();
                write(writer, random, i, window::release);
                if (i == WRITES - 250) {
                    leaving.close();
                }
            }
            server.close();
        }
    }

    private static void write(ZooKeeper client, Random random, int number, Runnable done) {
        String path = "/load/n" + random.nextInt(PATHS);
        var data = new byte[random.nextInt(2_000)];
        random.nextBytes(data);
        List<ACL> acl = acl(number % ACLS);
        switch (random.nextInt(7)) {
            case 0, 1 -> client.create(path, data, acl, CreateMode.PERSISTENT, (rc, at, ctx, name) -> done.run(), null);
            case 2 ->
                client.create(path + "/e", data, OPEN, CreateMode.EPHEMERAL, (rc, at, ctx, name) -> done.run(), null);
            case 3 -> client.setData(path, data, -1, (rc, at, ctx, stat) -> done.run(), null);
            case 4 -> client.setACL(path, acl, -1, (rc, at, ctx, stat) -> done.run(), null);
            case 5 -> client.delete(path, -1, (rc, at, ctx) -> done.run(), null);
            default ->
                client.multi(
                        List.of(Op.delete(path + "/e", -1), Op.setData(path, data, -1)),
                        (rc, at, ctx, results) -> done.run(),
                        null);
        }
    }
}
