package dev.quorate.ensemble;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.HttpEndpoint;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.slf4j.LoggerFactory;

/** Tests a member process on a host with a stalled log reader, few file descriptors, or an address that is missing. */
@Tag("integration")
class HostFaultsTest {
    private static final Duration LIMIT = Duration.ofMinutes(2);
    private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

    private final int clientPort = FreePorts.next();
    private final int adminPort = FreePorts.next();
    private final InetSocketAddress address = new InetSocketAddress(LOOPBACK, clientPort);
    private final List<AutoCloseable> open = new ArrayList<>();

    @TempDir
    Path folder;

    /** A member that has more to say than a pipe and the queues hold. */
    static final class TalkativeMember {
        private TalkativeMember() {}

        public static void main(String[] args) {
            Main.main(args);
            for (int i = 0; i < 400; i++) {
                LoggerFactory.getLogger(TalkativeMember.class).info("x".repeat(8000));
                System.out.println("x".repeat(1000));
            }
        }
    }

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : open.reversed()) {
            each.close();
        }
    }

    private List<String> command(Class<?> main, String... lines) throws IOException {
        var config = new ArrayList<>(List.of(
                "dataDir=" + folder.resolve("data"), "clientPort=" + clientPort, "admin.serverPort=" + adminPort));
        config.addAll(List.of(lines));
        for (String key : List.of("clientPortAddress=", "admin.serverAddress=")) {
            if (config.stream().noneMatch(line -> line.startsWith(key))) {
                config.add(key + "127.0.0.1");
            }
        }
        var command = Jvm.running(
                main.getName(), Files.write(folder.resolve("zoo.cfg"), config).toString());
        command.add(1, "-Djdk.net.hosts.file=" + Files.writeString(folder.resolve("hosts"), "127.0.0.1 localhost"));
        return command;
    }

    private Process start(ProcessBuilder builder) throws IOException {
        Process member = builder.start();
        open.add(() -> member.destroyForcibly().waitFor());
        CompletableFuture.delayedExecutor(2 * LIMIT.toSeconds(), TimeUnit.SECONDS)
                .execute(member::destroyForcibly);
        return member;
    }

    private ZooKeeper connect() throws Exception {
        await().atMost(LIMIT).until(() -> RawClient.mode(address, 5000).isPresent());
        var clients = new TestClients();
        open.add(clients);
        ZooKeeper client = clients.connect("127.0.0.1:" + clientPort);
        client.create("/a", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
        return client;
    }

    private double metric(String name) throws IOException, InterruptedException {
        return HttpEndpoint.onLoopback(adminPort, LIMIT).metric(name);
    }

    @Test
    void memberServesWhileNothingReadsItsOutput() throws Exception {
        Process member = start(new ProcessBuilder(command(TalkativeMember.class)));
        ZooKeeper client = connect();
        await().atMost(LIMIT).until(() -> metric("log_lines_dropped") > 0);
        assertThat(client.setData("/a", new byte[1], 0).getVersion()).isEqualTo(1);

        try (var log = member.errorReader(UTF_8)) {
            assertThat(log.lines().anyMatch(line -> line.matches(".* WARN .* Dropped \\d+ log lines.*")))
                    .isTrue();
            member.toHandle().destroy(); // leaves the pipes open
            assertThat(log.lines()).anyMatch(line -> line.contains("Shutting down"));
        }
        assertThat(member.waitFor()).as("although stdout is still stalled").isZero();
    }

    @Test
    void leakedConnectionsLeaveDescriptorsForSnapshots() throws Exception {
        int descriptors = 400;
        var command = command(
                Main.class,
                "maxClientCnxns=0",
                "snapCount=10",
                "quorate.handshakeTimeoutMs=600000",
                "quorate.networkThreads=3");
        command.addAll(0, List.of("sh", "-c", "ulimit -n " + descriptors + " && exec \"$@\"", "sh"));
        Path log = folder.resolve("log");
        Process member =
                start(new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile()));
        ZooKeeper client = connect();
        for (int i = 0; i < descriptors; i++) {
            open.add(new Socket(LOOPBACK, clientPort));
            open.add(new Socket(LOOPBACK, adminPort));
        }
        await().atMost(LIMIT).ignoreExceptions().until(() -> metric("connection_rejected") > 0);

        double snapshots = metric("snapshottime_count");
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(1)).until(() -> {
            client.setData("/a", new byte[1], -1);
            return metric("snapshottime_count") > snapshots + 1;
        });
        assertThat(member.isAlive()).isTrue();
        await().atMost(LIMIT)
                .untilAsserted(() -> assertThat(log).content().contains("fewer than maxCnxns", "ulimit -n"));
        assertThat(log).content().doesNotContain("Too many open files");
    }

    /** 192.0.2.1 is an address for documentation, which no interface has. */
    @ParameterizedTest
    @CsvSource({"clientPortAddress, 192.0.2.1", "admin.serverAddress, 192.0.2.1", "clientPortAddress, not-yet.invalid"})
    void missingListenAddressExitsWithACodeThatTheUnitRestarts(String key, String host) throws Exception {
        Process member = start(new ProcessBuilder(command(Main.class, key + "=" + host)).redirectErrorStream(true));

        assertThat(member.getInputStream()).asString(UTF_8).contains(host);
        assertThat(member.waitFor()).isEqualTo(14);
        assertThat(Files.readAllLines(Path.of("../dist/src/main/tarball/systemd/quorate.service")))
                .contains("Restart=on-failure", "StartLimitIntervalSec=0")
                .noneMatch(line -> line.startsWith("RestartPreventExitStatus=") && line.contains("14"));
    }

    @Test
    void portInUseStaysAConfigurationError() throws Exception {
        open.add(new ServerSocket(clientPort, 1, LOOPBACK));
        Process member = start(new ProcessBuilder(command(Main.class)).redirectErrorStream(true));

        assertThat(member.getInputStream()).asString(UTF_8).contains("Cannot listen for clients");
        assertThat(member.waitFor()).isEqualTo(2);
    }
}
