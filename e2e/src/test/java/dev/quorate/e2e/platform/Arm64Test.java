package dev.quorate.e2e.platform;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.admin.AdminClient;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.MemberPorts;
import dev.quorate.testkit.Programs;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooKeeper;
import org.awaitility.core.ConditionFactory;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@code bin/quorate-server} on Debian's Java for arm64, under {@code qemu-user-static}. */
@Tag("full")
class Arm64Test {
    private static final Path ROOT = Path.of("..").toAbsolutePath();
    private static final Duration LIMIT = Duration.ofMinutes(10);
    private static final int SESSION_TIMEOUT_MS = 60_000;
    private static final String TOKEN = "the token of this test";
    private static final byte[] DATA = "on arm64".getBytes(UTF_8);

    @TempDir
    Path folder;

    private final MemberPorts ports = MemberPorts.allocate();

    @Test
    void memberServesWithTheNativeTransportAndRecoversItsLog() throws Exception {
        assumeTrue(Files.isDirectory(ROOT.resolve("ensemble/target/lib")), "skipped: the server is not packaged");
        String javaHome = Programs.succeed(new ProcessBuilder(ROOT + "/.ci/build-arm64-java"))
                .lines()
                .toList()
                .getLast();

        try (var member = start(javaHome);
                var admin = new AdminClient(LIMIT, LIMIT)) {
            URI address = AdminClient.address("127.0.0.1", ports.admin());
            whileAlive(member).until(() -> admin.status(address).get().isServing());
            try (var client = connect()) {
                var changed = new CompletableFuture<String>();
                client.exists("/znode", event -> changed.complete(event.getPath()));
                client.create("/znode", DATA, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
                assertThat(changed).succeedsWithin(LIMIT).isEqualTo("/znode");
            }
            assertThat(Path.of("/proc/" + member.handle().pid() + "/maps"))
                    .content()
                    .contains("libnetty_transport_native_epoll_aarch_64");
            // The loop's stack names its transport only while it waits or does I/O.
            whileAlive(member)
                    .untilAsserted(() -> assertThat(
                                    admin.diagnostics(address, TOKEN).get().threads())
                            .contains("EpollIoHandler"));
        }

        try (var member = start(javaHome)) {
            byte[] recovered = whileAlive(member).until(this::read, data -> true);
            assertThat(recovered).isEqualTo(DATA);
            member.terminate();
            assertThat(member.awaitExit(LIMIT)).isTrue();
            assertThat(member.exitCode()).isZero();
        }
    }

    private ChildProcess start(String javaHome) throws IOException {
        Path token = Files.writeString(folder.resolve("admin.token"), TOKEN);
        Path config = Files.writeString(
                folder.resolve("zoo.cfg"), """
                dataDir=%s
                clientPort=%d
                admin.serverPort=%d
                quorate.adminTokenFile=%s
                """.formatted(folder.resolve("data"), ports.client(), ports.admin(), token));
        var server = new ProcessBuilder(ROOT + "/bin/quorate-server", config.toString());
        server.environment().put("JAVA_HOME", javaHome);
        server.environment().put("QUORATE_JVM_FLAGS", "-Xmx256m -Dquorate.bind=127.0.0.1");
        return new ChildProcess(server, folder.resolve("member.log"));
    }

    private static ConditionFactory whileAlive(ChildProcess member) {
        return await().atMost(LIMIT)
                .pollInterval(Duration.ofSeconds(1))
                .failFast(() -> member.checkAlive("The member"))
                .ignoreExceptions();
    }

    private byte[] read() throws IOException, KeeperException, InterruptedException {
        try (var client = connect()) {
            return client.getData("/znode", false, null);
        }
    }

    private ZooKeeper connect() throws IOException {
        return new ZooKeeper("127.0.0.1:" + ports.client(), SESSION_TIMEOUT_MS, event -> {});
    }
}
