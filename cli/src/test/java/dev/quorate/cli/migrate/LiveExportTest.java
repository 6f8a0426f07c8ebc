package dev.quorate.cli.migrate;

import static dev.quorate.cli.migrate.Trees.line;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.MigrationStatus;
import dev.quorate.admin.MigrationStatus.Phase;
import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.BackgroundLoad;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.Relay;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.WatchedEvent;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests {@code quorate export --live}, which moves a running ensemble to real ZooKeeper processes. A client must keep
 * its session, its watch and every acknowledged write. After a failed export or {@code --reopen}, the ensemble must
 * serve.
 */
@Tag("integration")
class LiveExportTest {
    private static final String LONG_SESSIONS = "maxSessionTimeout=600000";

    @TempDir
    Path folder;

    private static String create(ZooKeeper client, String path, CreateMode mode) throws Exception {
        return client.create(path, null, ZooDefs.Ids.OPEN_ACL_UNSAFE, mode);
    }

    private static Phase phase(InProcessEnsemble ensemble) {
        return Objects.requireNonNull(ensemble.status(1).migration()).phase();
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void clientKeepsItsSessionItsWatchAndEveryAcknowledgedWrite(int servers) throws Exception {
        String zooKeeperAddress = "127.0.0.1:" + FreePorts.next();
        Path data = folder.resolve("exported");
        var zooKeeperServes = new AtomicBoolean();
        // The relay turns the client away while ZooKeeper starts; see ZooKeeperProcess.
        try (var quorate = new InProcessEnsemble(folder.resolve("quorate"), 3, LONG_SESSIONS);
                var relay = Relay.cutting(zooKeeperAddress, 0, () -> !zooKeeperServes.get());
                var client = Trees.connect(quorate.clientAddress(2) + "," + relay.address())) {
            var events = new CopyOnWriteArrayList<WatchedEvent>();
            create(client, "/ephemeral", CreateMode.EPHEMERAL);
            create(client, "/queue", CreateMode.PERSISTENT);
            client.getData("/ephemeral", events::add, null);
            List<String> acknowledged = new CopyOnWriteArrayList<>();
            var writer = new BackgroundLoad("writer").repeat(() -> {
                try {
                    acknowledged.add(create(client, "/queue/n", CreateMode.PERSISTENT_SEQUENTIAL));
                } catch (KeeperException.ConnectionLossException unknown) {
                    // The write may or may not exist.
                }
            });
            await().atMost(Trees.LIMIT).until(() -> acknowledged.size() > 20);

            quorate.cli().ok(line("export", "--live", "--to", data, "--yes"));

            assertThat(quorate.cli().start("status").exits(ExitCode.UNHEALTHY).out())
                    .contains("fenced");
            await().atMost(Trees.LIMIT).until(() -> !client.getState().isConnected());
            int beforeMove = acknowledged.size();
            try (var zooKeeper = new ZooKeeperEnsemble(data, folder.resolve("zookeeper"), servers, zooKeeperAddress)) {
                zooKeeperServes.set(true);
                writer.await(Trees.LIMIT, () -> acknowledged.size() > beforeMove + 20);
                writer.close();

                client.setData("/ephemeral", new byte[1], -1);
                await().atMost(Trees.LIMIT)
                        .until(() -> events.stream().anyMatch(event -> event.getType() == EventType.NodeDataChanged));
                for (var server : zooKeeper.servers()) {
                    // The new session is a transaction, so the server has applied all earlier ones.
                    var tree = Trees.read(server.connect());
                    assertThat(tree.keySet()).containsAll(acknowledged);
                    assertThat(Objects.requireNonNull(tree.get("/ephemeral"))
                                    .stat()
                                    .getEphemeralOwner())
                            .isEqualTo(client.getSessionId());
                }
                assertThat(acknowledged).doesNotHaveDuplicates();
            }
        }
    }

    @Test
    void ttlZnodesNeedZooKeepersSettingOrTheOption() throws Exception {
        try (var quorate = new InProcessEnsemble(folder.resolve("quorate"), 1, "extendedTypesEnabled=true")) {
            Cli cli = quorate.cli();
            cli.ok("create", "/jobs", "--ttl", "1h");
            Path backup = folder.resolve("zk.qbk");
            cli.ok(line("backup", backup));
            Path target = folder.resolve("target");
            Path config = Files.createDirectory(folder.resolve("conf")).resolve("zoo.cfg");

            for (Object source : List.of("--live", backup)) {
                assertThat(cli.fails(ExitCode.CONFLICT, line("export", source, "--to", target, "--yes")))
                        .contains("1 TTL znode", "children", "--zookeeper-config", "--allow-ttl-loss")
                        .doesNotContain("Fencing");
                assertThat(target).doesNotExist();
            }
            assertThat(quorate.status(1).migration().phase()).isEqualTo(MigrationStatus.Phase.NONE);
            String[] withConfig = line("export", backup, "--to", target, "--zookeeper-config", config);
            cli.fails(ExitCode.USAGE, withConfig);
            // ZooKeeper takes none of these for true.
            for (String value : List.of("false", "true # for Helix", "\"true\"")) {
                Files.writeString(config, "extendedTypesEnabled=" + value);
                assertThat(cli.fails(ExitCode.CONFLICT, withConfig)).contains(config.toString());
            }

            Files.writeString(config, "extendedTypesEnabled=true \n");
            assertThat(cli.ok(withConfig).err()).doesNotContain("TTL");
            Files.writeString(config, "");
            Files.writeString(
                    config.resolveSibling("java.env"), "SERVER_JVMFLAGS=-Dzookeeper.extendedTypesEnabled=true\n");
            cli.ok(line("export", backup, "--to", folder.resolve("by-flag"), "--zookeeper-config", config));
            assertThat(cli.ok(line("export", "--live", "--to", folder.resolve("accepted"), "-y", "--allow-ttl-loss"))
                            .err())
                    .contains("-Dzookeeper.extendedTypesEnabled=true", "children");
        }
    }

    @Test
    void oneRefusalNamesEveryOptionThatIsNeeded() throws Exception {
        try (var quorate = new InProcessEnsemble(folder.resolve("quorate"), 1, "extendedTypesEnabled=true")) {
            Cli cli = quorate.cli();
            cli.ok("create", "/jobs", "--ttl", "1h");
            cli.ok("tenant", "shop", "--path", "/shop");
            Path target = folder.resolve("target");

            assertThat(cli.fails(ExitCode.CONFLICT, line("export", "--live", "--to", target, "--yes")))
                    .contains("--allow-ttl-loss", "--allow-open-data");
            assertThat(cli.fails(ExitCode.CONFLICT, line("export", "--live", "--to", target, "--allow-open-data")))
                    .contains("--allow-ttl-loss");
        }
    }

    @Test
    void reopenedEnsembleKeepsItsSessionsAndABackupOfTheFencedOneServes() throws Exception {
        Path backup = folder.resolve("fenced.qbk");
        try (var quorate = new InProcessEnsemble(folder.resolve("quorate"), 1, LONG_SESSIONS);
                var client = Trees.connect(quorate.clientAddress(1))) {
            Cli cli = quorate.cli();
            create(client, "/ephemeral", CreateMode.EPHEMERAL);
            create(client, "/kept", CreateMode.PERSISTENT);
            cli.ok(line("export", "--live", "--to", folder.resolve("first"), "--yes"));
            assertThat(cli.ok(line("export", "--live", "--to", folder.resolve("second"), "--yes"))
                            .err())
                    .contains("already fenced");
            cli.ok(line("backup", backup));

            cli.fails(ExitCode.NOT_CONFIRMED, "export", "--reopen");
            assertThat(phase(quorate)).isEqualTo(Phase.FENCED);
            await().atMost(Trees.LIMIT).until(() -> !client.getState().isConnected());
            cli.ok("export", "--reopen", "--yes");

            await().atMost(Trees.LIMIT).until(() -> client.getState().isConnected());
            assertThat(client.exists("/ephemeral", false).getEphemeralOwner()).isEqualTo(client.getSessionId());
        }
        try (var restored = new InProcessEnsemble(folder.resolve("restored"), 0)) {
            new Cli().ok(line("restore", backup, "--data-dir", restored.dataDir(1)));
            restored.start(1);
            restored.awaitServing();
            assertThat(restored.cli().ok("ls", "/").out()).contains("kept").doesNotContain("ephemeral");
        }
    }

    @Test
    void whatZooKeeperCannotLoadIsNamedBeforeTheFence() throws Exception {
        try (var quorate = new InProcessEnsemble(folder.resolve("quorate"), 1, "jute.maxbuffer=4000000");
                var client = Trees.connect(quorate.clientAddress(1))) {
            Cli cli = quorate.cli();
            String[] export = line("export", "--live", "--to", folder.resolve("target"));
            cli.ok("create", "/good");
            cli.ok("quota", "/good", "--znodes=5", "--hard-bytes=100");
            assertThat(cli.fails(ExitCode.NOT_CONFIRMED, export)).doesNotContain("Warning");

            cli.ok("create", "/zookeeper/quota/zookeeper_limits", "count=5,bytes=-1");
            cli.ok("create", "--parents", "/zookeeper/quota/bad/zookeeper_limits", "count=10k,bytes=-1");
            client.create("/large", new byte[3_000_000], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            create(client, "/container", CreateMode.CONTAINER);
            for (int i = 0; i < 20; i++) {
                create(client, "/" + "e".repeat(60_000) + i, CreateMode.EPHEMERAL);
            }

            assertThat(cli.fails(ExitCode.NOT_CONFIRMED, export))
                    .contains("/zookeeper/quota/zookeeper_limits", "/zookeeper/quota/bad/zookeeper_limits")
                    .contains("-Djute.maxbuffer=3001024", "/large", "deletes 1 container")
                    .contains("after session 0x" + Long.toHexString(client.getSessionId()))
                    .doesNotContain("/good");
            assertThat(phase(quorate)).isEqualTo(Phase.NONE);
        }
    }

    @Test
    void failedExportLeavesTheEnsembleServing() throws Exception {
        Path used = Files.createDirectories(folder.resolve("used/version-2/log.1"))
                .resolve("../..")
                .normalize();
        Path file = Files.createFile(folder.resolve("file"));
        Path target = folder.resolve("target");
        try (var quorate = new InProcessEnsemble(folder.resolve("quorate"), 1, LONG_SESSIONS)) {
            Cli cli = quorate.cli();
            cli.fails(ExitCode.USAGE, line("export", "--to", target));
            cli.fails(ExitCode.USAGE, line("export", "--live"));
            cli.fails(ExitCode.USAGE, line("export", "--reopen", "--live", "--to", target));
            cli.fails(ExitCode.NOT_CONFIRMED, line("export", "--live", "--to", target));
            cli.fails(ExitCode.CONFLICT, line("export", "--live", "--to", used, "--yes"));
            cli.fails(ExitCode.FAILED, line("export", "--live", "--to", file, "--yes"));
            assertThat(phase(quorate)).isEqualTo(Phase.NONE);

            ZooKeeper vanished = Trees.connect(quorate.clientAddress(1));
            quorate.stop(1);
            vanished.close();
            quorate.start(1);
            quorate.awaitServing();
            assertThat(cli.fails(ExitCode.CONFLICT, line("export", "--live", "--to", target, "--wait", "1ms", "-y")))
                    .contains("would refuse 1 session", "serves clients as before");
            assertThat(phase(quorate)).isEqualTo(Phase.NONE);

            cli.ok(line("export", "--live", "--to", target, "--wait", "1ms", "--allow-session-loss", "-y"));
            assertThat(phase(quorate)).isEqualTo(Phase.FENCED);
        }
    }
}
