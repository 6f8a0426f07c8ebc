package dev.quorate.cli.migrate;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.Cli;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.connect.Endpoint;
import dev.quorate.cli.migrate.live.LiveMigration;
import dev.quorate.cli.migrate.live.MigrationOptions;
import dev.quorate.cli.migrate.live.QuorumSecurity;
import dev.quorate.cli.migrate.live.ServerReport;
import dev.quorate.cli.migrate.live.Source;
import dev.quorate.cli.migrate.live.SourceControl;
import dev.quorate.cli.migrate.live.SourceFiles;
import dev.quorate.cli.migrate.live.SourceServer;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.FreePorts;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;
import picocli.CommandLine;

/**
 * Moves a standalone ZooKeeper through its files while a client writes. The migration dies at exact points, which a
 * test on Kubernetes cannot choose.
 */
@Tag("integration")
@Tag("full")
class OneServerMigrationTest {
    private enum Point {
        NEVER,
        COPYING,
        PREPARING,
        BEFORE_STOP,
        AFTER_STOP,
        BEFORE_COMMIT,
        AFTER_COMMIT
    }

    private interface Redirection {
        void run() throws IOException;
    }

    /** Like SIGKILL, it lets the migration undo nothing. */
    private static final class Killed extends Error {}

    private final int port = FreePorts.next();
    private final Set<String> acknowledged = ConcurrentHashMap.newKeySet();
    private final ByteArrayOutputStream output = new ByteArrayOutputStream();
    private volatile boolean writing = true;

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(strings = {"3.4.14", ZooKeeperProcess.CURRENT})
    void noWriteIsLostWhereverTheMigrationDies(String release) throws Exception {
        try (var ensemble = new InProcessEnsemble(folder.resolve("quorate"), 1);
                var server = new Server(release)) {
            ServerReport report = ServerReport.ask(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            assertThat(report.standalone()).isTrue();
            assertThat(report.settings()).containsEntry("maxSessionTimeout", "600000");
            ZooKeeper client = Trees.connect("127.0.0.1:" + port);
            client.create("/alive", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            Thread writer = Thread.ofPlatform().daemon().start(() -> write(client));

            for (Point point :
                    List.of(Point.COPYING, Point.PREPARING, Point.BEFORE_STOP, Point.AFTER_STOP, Point.BEFORE_COMMIT)) {
                assertThatThrownBy(() -> migrate(ensemble, server, point)).isInstanceOf(Killed.class);
                migrate(ensemble, server, Point.NEVER, "--abort");
                int before = acknowledged.size();
                await().atMost(Trees.LIMIT).until(() -> acknowledged.size() > before);
            }
            for (Point point : List.of(Point.AFTER_STOP, Point.BEFORE_COMMIT, Point.AFTER_COMMIT)) {
                assertThatThrownBy(() -> migrate(ensemble, server, point)).isInstanceOf(Killed.class);
                assertThat(server.process).isNull();
            }
            assertThatThrownBy(() -> migrate(ensemble, server, Point.NEVER, "--abort"))
                    .hasMessageContaining("is committed");
            migrate(ensemble, server, Point.NEVER);
            assertThat(output.toString(UTF_8)).contains("The migration is complete");

            writing = false;
            client.updateServerList(ensemble.clientAddress(1));
            writer.join();
            await().atMost(Trees.LIMIT)
                    .ignoreException(KeeperException.ConnectionLossException.class)
                    .until(() -> client.exists("/alive", false).getEphemeralOwner() == client.getSessionId());
            assertThat(Trees.read(client).keySet()).containsAll(acknowledged);
        }
    }

    /** A standalone server ignores the file, so its zxids stay in an older epoch. */
    @Test
    void serverThatKeptTheEpochFileOfItsFormerEnsembleMigrates() throws Exception {
        try (var ensemble = new InProcessEnsemble(folder.resolve("quorate"), 1);
                var server = new Server(ZooKeeperProcess.CURRENT)) {
            Files.writeString(folder.resolve("zookeeper/data/version-2/currentEpoch"), "2");
            ZooKeeper client = Trees.connect("127.0.0.1:" + port);
            Thread writer = Thread.ofPlatform().daemon().start(() -> write(client));
            server.redirection = () -> client.updateServerList(ensemble.clientAddress(1));
            try {
                migrate(ensemble, server, Point.NEVER);
            } finally {
                writing = false;
            }
            writer.join();
            assertThat(Trees.read(client).keySet()).containsAll(acknowledged);
        }
    }

    @Test
    void warningNamesOnlyTheMissingClientsThatHadAConnection() throws Exception {
        try (var ensemble = new InProcessEnsemble(folder.resolve("quorate"), 1);
                var server = new Server(ZooKeeperProcess.CURRENT);
                var lost = Trees.connect("127.0.0.1:" + port);
                var returning = Trees.connect("127.0.0.1:" + port)) {
            writing = false;
            abandonSession();
            server.redirection = () -> returning.updateServerList(ensemble.clientAddress(1));
            migrate(ensemble, server, Point.NEVER);
            assertThat(output.toString(UTF_8))
                    .contains("the clients of 1 of 2 sessions are not back")
                    .containsPattern(
                            "Not back: 0x" + Long.toHexString(lost.getSessionId()) + " from 127.0.0.1:\\d+\\R");
        }
    }

    /** Opens a session and disconnects without closing it, as a readiness probe may. */
    private void abandonSession() throws IOException {
        try (var socket = new Socket(InetAddress.getLoopbackAddress(), port)) {
            var request = ByteBuffer.allocate(48).putInt(44).putInt(0).putLong(0);
            request.putInt(Trees.SESSION_TIMEOUT_MS).putLong(0).putInt(16);
            socket.getOutputStream().write(request.array());
            assertThat(socket.getInputStream().readNBytes(40)).hasSize(40);
        }
    }

    private void write(ZooKeeper client) {
        while (writing) {
            try {
                acknowledged.add(client.create(
                        "/n", new byte[10], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_SEQUENTIAL));
                Thread.sleep(10); // the rate of the load
            } catch (KeeperException.ConnectionLossException unknown) {
                // The write may or may not have taken effect.
            } catch (KeeperException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }
    }

    private void migrate(InProcessEnsemble ensemble, Server server, Point point, String... options) throws Exception {
        server.diesAt = point;
        var only = new SourceServer(1, "127.0.0.1", 0, 0, port, true);
        var terminal = Cli.pipedTo(output);
        var endpoint = new Endpoint("member", URI.create("http://" + ensemble.adminAddress(1)));
        String[] all = Stream.concat(Stream.of("--yes", "--max-pause=2m"), Stream.of(options))
                .toArray(String[]::new);
        var parsed = new MigrationOptions();
        new CommandLine(parsed)
                .registerConverter(Duration.class, text -> Trees.LIMIT)
                .parseArgs(all);
        try (var admin = new Admin(List.of(endpoint), false, () -> InProcessEnsemble.TOKEN, null, Trees.LIMIT)) {
            new LiveMigration(
                            new Source(List.of(only), QuorumSecurity.of(Map.of(), null)),
                            new SourceFiles(only, List.of(folder.resolve("zookeeper"))),
                            server,
                            admin,
                            terminal,
                            parsed)
                    .run();
        } finally {
            terminal.flush();
        }
    }

    private final class Server implements SourceControl, AutoCloseable {
        private final String release;
        private @Nullable ZooKeeperProcess process;
        private Point diesAt = Point.NEVER;
        private Redirection redirection = () -> {};

        Server(String release) throws IOException {
            this.release = release;
            restore();
        }

        private void reach(Point point) {
            if (point == diesAt) {
                throw new Killed();
            }
        }

        @Override
        public InetAddress address(SourceServer server) {
            reach(Point.COPYING);
            return InetAddress.getLoopbackAddress();
        }

        @Override
        public State state(SourceServer server) {
            return process == null ? State.STOPPED : State.RUNNING;
        }

        @Override
        public void prepare() {
            reach(Point.PREPARING);
            // These writes are only in the log's tail.
            int before = acknowledged.size();
            await().atMost(Trees.LIMIT).until(() -> process == null || !writing || acknowledged.size() > before);
        }

        @Override
        public void stop(SourceServer server) {
            reach(Point.BEFORE_STOP);
            close();
            reach(Point.AFTER_STOP);
        }

        @Override
        public @Nullable String redirect(SourceServer stopped) {
            reach(Point.BEFORE_COMMIT);
            return null;
        }

        @Override
        public void redirectAll() throws IOException {
            redirection.run();
        }

        @Override
        public void restore() throws IOException {
            if (process == null) {
                Path volume = folder.resolve("zookeeper");
                process = new ZooKeeperProcess(
                        release,
                        volume.resolve("data"),
                        Files.createDirectories(volume.resolve("log")),
                        "127.0.0.1:" + port,
                        "");
            }
        }

        @Override
        public Retirement retire() {
            reach(Point.AFTER_COMMIT);
            return new Retirement(List.of(), List.of());
        }

        @Override
        public void close() {
            if (process != null) {
                process.close();
                process = null;
            }
        }
    }
}
