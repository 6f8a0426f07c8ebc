package dev.quorate.cli.znode;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.cli.Cli;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.Relay;
import dev.quorate.testkit.TcpServer;
import java.io.DataInputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import org.apache.zookeeper.AddWatchMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** Tests what the subtree commands send to Quorate. {@link ZnodeCommandsContract} tests their results on each server. */
@Tag("integration")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@SuppressWarnings("NullAway.Init")
class SubtreeCommandsTest {
    private static final int ZNODES = 3_000;

    private Path folder;
    private InProcessEnsemble ensemble;
    private ZooKeeper client;

    /** Gives the path of the i-th znode, from the paths before it. */
    enum Shape {
        FLAT((paths, i) -> paths.getFirst() + "/" + i),
        BUSHY((paths, i) -> paths.get((i - 1) / 15) + "/" + i),
        BINARY((paths, i) -> paths.get((i - 1) / 2) + "/" + i % 2),
        CHAINS((paths, i) -> paths.get(Math.max(0, i - 100)) + "/" + i),
        LONG_NAMES((paths, i) -> paths.getFirst() + "/" + "ü".repeat(200) + i);

        @SuppressWarnings("ImmutableEnumChecker")
        private final BiFunction<List<String>, Integer, String> next;

        Shape(BiFunction<List<String>, Integer, String> next) {
            this.next = next;
        }

        List<String> paths(String top) {
            var paths = new ArrayList<>(List.of(top));
            IntStream.range(1, ZNODES).forEach(i -> paths.add(next.apply(paths, i)));
            return paths;
        }
    }

    @BeforeAll
    void start(@TempDir Path temporary) throws Exception {
        folder = temporary;
        ensemble = new InProcessEnsemble(
                folder.resolve("members"), 1, "audit.enable=true", "quorate.auditFile=" + folder.resolve("audit"));
        client = new ZooKeeper(ensemble.clientAddress(1), 60_000, event -> {});
    }

    @AfterAll
    void stop() throws Exception {
        client.close();
        ensemble.close();
    }

    /** A command cannot wait for more round trips than it sends requests. */
    @ParameterizedTest
    @EnumSource
    void requestsGrowWithTheDepthAndTheBatches(Shape shape) throws Exception {
        String top = "/" + shape;
        List<String> paths = shape.paths(top);
        Subtrees.create(client, paths, new byte[1]);

        try (var distant = Relay.delaying(ensemble.socketAddress(1).getPort(), Duration.ofMillis(10), port -> false);
                var counted = new CountingRelay(distant.socketAddress())) {
            Cli cli = ensemble.cli().env("QUORATE_SERVER", counted.address());
            assertThat(cli.ok("tree", top, "-o", "json").json())
                    .extracting(path -> path.asText())
                    .isEqualTo(paths.stream().sorted().toList());
            assertThat(counted.requests.getAndSet(0)).as("tree").isLessThan(60);

            assertThat(cli.ok("du", top).out()).containsPattern("\n3000 +2.9 KiB +" + top + "\n");
            assertThat(counted.requests.getAndSet(0)).as("du").isLessThan(60);

            assertThat(cli.ok("ls", "-l", top).out())
                    .hasLineCount(1
                            + Objects.requireNonNull(client.exists(top, false)).getNumChildren());
            assertThat(counted.requests.getAndSet(0)).as("ls").isLessThan(30);

            assertThat(cli.ok("delete", "-ry", top).out()).isEqualTo("Deleted 3,000 znodes\n");
            assertThat(counted.requests.get()).as("delete").isLessThan(100 + parents(paths));
        }
        assertThat(client.exists(top, false)).isNull();
    }

    @Test
    void commandsThatNeedOnlyStatsDownloadNoValues() throws Exception {
        Subtrees.create(client, Subtrees.flat("/values", 5), new byte[1_000_000]);

        try (var counted = new CountingRelay(ensemble.socketAddress(1))) {
            Cli cli = ensemble.cli().env("QUORATE_SERVER", counted.address());
            assertThat(cli.ok("du", "/values").out()).contains("5.7 MiB");
            for (String line : List.of("tree /values", "ls -l /values", "delete -ry /values")) {
                cli.ok(line.split(" ", 0));
            }
            assertThat(counted.replyBytes.get()).isLessThan(10_000);
        }
    }

    /** Single requests would take 10 minutes at this rate. */
    @Test
    void tenantAtItsLimitsDeletesItsSubtree() throws Exception {
        Subtrees.create(client, Subtrees.flat("/slow", 0), new byte[0]);
        Subtrees.create(client, Shape.BUSHY.paths("/slow/old"), new byte[0]);
        Path password = Files.writeString(folder.resolve("password"), "the-password-of-slow");
        ensemble.cli()
                .ok(
                        "tenant",
                        "slow",
                        "--path=/slow",
                        "--adopt",
                        "--yes",
                        "--max-znodes=10",
                        "--max-requests-per-second=10",
                        "--add-password-file=" + password);

        try (var counted = new CountingRelay(ensemble.socketAddress(1))) {
            Cli tenant = ensemble.cli()
                    .env("QUORATE_SERVER", counted.address() + "/slow")
                    .env("QUORATE_DIGEST_USER", "slow")
                    .env("QUORATE_PASSWORD_FILE", password.toString());
            assertThat(tenant.ok("delete", "-ry", "/old").out()).isEqualTo("Deleted 3,000 znodes\n");
            assertThat(counted.requests.get()).isLessThan(100 + parents(Shape.BUSHY.paths("/old")));
            tenant.fails(ExitCode.NOT_FOUND, "stat", "/old");
        }
    }

    @Test
    void eachDeletedZnodeFiresItsWatchAndIsAudited() throws Exception {
        List<String> paths = Subtrees.flat("/seen", 600);
        Subtrees.create(client, paths, new byte[0]);
        var fired = ConcurrentHashMap.<String>newKeySet();
        client.addWatch(
                "/seen",
                event -> fired.add(event.getType() + " " + event.getPath()),
                AddWatchMode.PERSISTENT_RECURSIVE);

        ensemble.cli().ok("delete", "-ry", "/seen");

        await().atMost(InProcessEnsemble.LIMIT).untilAsserted(() -> {
            assertThat(fired)
                    .containsAll(paths.stream().map("NodeDeleted "::concat).toList());
            assertThat(Files.readAllLines(folder.resolve("audit")))
                    .filteredOn(line -> line.contains("\"delete\"") && line.contains("\"/seen"))
                    .hasSameSizeAs(paths);
        });
    }

    /** A delete reads the ACL of each parent, which no multi can do. */
    private static int parents(List<String> paths) {
        return (int) paths.stream()
                .map(path -> path.substring(0, path.lastIndexOf('/')))
                .distinct()
                .count();
    }

    @Test
    void checkOfAnOpenSubtreeAttemptsNoWrite() throws Exception {
        var paths = new ArrayList<>(List.of("/open"));
        for (int i = 0; i < 100; i++) {
            paths.addAll(List.of("/open/" + i, "/open/" + i + "/a", "/open/" + i + "/a/b"));
        }
        Subtrees.create(client, paths, new byte[0]);
        long before = ensemble.status(1).appliedZxid();

        var unused = SubtreeDelete.list(client, Cli.pipedTo(OutputStream.nullOutputStream()), "/open");

        assertThat(ensemble.status(1).appliedZxid()).isEqualTo(before);
    }

    @Test
    void listsThatExceedTheReplyLimitOnlyTogetherAreRead(@TempDir Path small) throws Exception {
        try (var limited = new InProcessEnsemble(small, 1, "quorate.replyBytesLimit=65536")) {
            Cli cli = limited.cli();
            for (String parent : List.of("/a/1/", "/a/2/", "/a/3/")) {
                cli.ok("create", "-p", parent + "n".repeat(30_000));
            }
            assertThat(cli.ok("tree", "/a").out()).hasLineCount(7);
        }
    }

    @Test
    void lostConnectionEndsADeleteWithAnUnknownOutcome() throws Exception {
        Subtrees.create(client, Subtrees.flat("/cut", 600), new byte[0]);
        try (var cutting = new CountingRelay(ensemble.socketAddress(1), ZooDefs.OpCode.multi)) {
            assertThat(ensemble.cli()
                            .env("QUORATE_SERVER", cutting.address())
                            .fails(ExitCode.OUTCOME_UNKNOWN, "delete", "-ry", "/cut"))
                    .contains("Stopped after at least 0 of 601 znodes", "may or may not be applied");
        }
    }

    /** Counts the requests, and the bytes of the replies. */
    private static final class CountingRelay implements AutoCloseable {
        final AtomicInteger requests = new AtomicInteger();
        final AtomicLong replyBytes = new AtomicLong();
        private final TcpServer listener;

        CountingRelay(InetSocketAddress target) {
            this(target, Integer.MIN_VALUE);
        }

        /** @param cutAt the opcode at which the connection is closed */
        CountingRelay(InetSocketAddress target, int cutAt) {
            listener = new TcpServer(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), tool -> {
                try (var server = new Socket(target.getAddress(), target.getPort())) {
                    tool.setTcpNoDelay(true);
                    server.setTcpNoDelay(true);
                    Thread.ofPlatform()
                            .daemon()
                            .start(() -> forward(server, tool, reply -> {
                                replyBytes.addAndGet(reply.capacity());
                                return true;
                            }));
                    forward(tool, server, request -> {
                        requests.incrementAndGet();
                        return request.getInt(8) != cutAt;
                    });
                }
            });
        }

        private static void forward(Socket from, Socket to, Predicate<ByteBuffer> passes) {
            try (to) {
                var in = new DataInputStream(from.getInputStream());
                while (true) {
                    int length = in.readInt();
                    var frame = ByteBuffer.allocate(4 + length).putInt(length);
                    in.readFully(frame.array(), 4, length);
                    if (!passes.test(frame)) {
                        return;
                    }
                    to.getOutputStream().write(frame.array());
                }
            } catch (IOException closed) {
                // One side has ended the connection.
            }
        }

        String address() {
            return listener.address();
        }

        @Override
        public void close() {
            listener.close();
        }
    }
}
