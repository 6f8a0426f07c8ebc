package dev.quorate.e2e.platform;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.process.ServerKind;
import dev.quorate.testkit.ChildProcess;
import dev.quorate.testkit.Jvm;
import dev.quorate.testkit.Programs;
import dev.quorate.testkit.TestCa;
import dev.quorate.testkit.Tether;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Operates an ensemble on hosts that have only IPv6, with TLS on every port and the default listen addresses. The
 * command-line tool uses ZooKeeper's Java client and the admin API.
 */
@Tag("full")
class Ipv6HostsTest {
    private static final Duration LIMIT = Duration.ofMinutes(10);

    @TempDir
    Path folder;

    private final TestCa ca = new TestCa("ipv6");
    private final Map<Integer, ChildProcess> members = new HashMap<>();

    @SuppressWarnings("NullAway.Init")
    private Ipv6Hosts hosts;

    @BeforeEach
    void createHosts() throws Exception {
        hosts = new Ipv6Hosts(4);
        Files.writeString(folder.resolve("ca.crt"), ca.pem());
        Files.writeString(folder.resolve("admin.token"), "the token of this test");
    }

    @AfterEach
    void stop() {
        members.values().forEach(ChildProcess::close);
        if (hosts != null) {
            hosts.close();
        }
    }

    @Test
    void ensembleServesFailsOverAndReplacesAMember() throws Exception {
        for (int id = 1; id <= 3; id++) {
            start(id);
        }
        // Given one endpoint, the tool finds the others in the configuration.
        assertThat(eventually("status", "-e", host(1))).contains(host(2) + ":8080", host(3) + ":8080");

        eventually("create", "/open", "over IPv6", "--acl", "ip:fd00:61::/64:cdrwa", "-s", host(1) + ":2181");
        eventually("create", "/closed", "--acl", "ip:" + Ipv6Hosts.address(1) + ":cdrwa", "-s", host(2) + ":2181");
        assertThat(quorate("get", "/closed", "-s", host(2) + ":2181").exitCode())
                .isEqualTo(5);

        eventually("handover", "--to", "3", "-e", host(1));
        Objects.requireNonNull(members.remove(3)).kill();
        start(4);
        eventually("members", "--add", serverLine(4), "--remove", "3", "--yes", "-e", host(1));
        assertThat(eventually("get", "/zookeeper/config", "-s", host(4) + ":2181"))
                .contains("server.4=" + host(4) + ":2888:3888:participant;" + host(4) + ":2181")
                .doesNotContain("server.3");
        assertThat(eventually("get", "/open", "-s", host(3) + ":2181," + host(4) + ":2181"))
                .isEqualTo("over IPv6");

        String backup = folder.resolve("zk.qbk").toString();
        eventually("backup", backup, "-e", host(4));
        eventually("delete", "/open", "--yes", "-s", host(4) + ":2181");
        eventually("restore", backup, "--path", "/open", "--yes", "-s", host(4) + ":2181");
        assertThat(eventually("get", "/open", "-s", host(4) + ":2181")).isEqualTo("over IPv6");
        eventually("status", "-e", host(4));
    }

    private static String host(int id) {
        return "[" + Ipv6Hosts.address(id) + "]";
    }

    private static String serverLine(int id) {
        return "server." + id + "=" + host(id) + ":2888:3888;2181";
    }

    private void start(int id) throws IOException {
        Path own = ca.issue("CN=zk" + id, Ipv6Hosts.address(id)).writePem(folder.resolve("zk" + id));
        String servers =
                IntStream.rangeClosed(1, 3).mapToObj(Ipv6HostsTest::serverLine).collect(Collectors.joining("\n"));
        Path config = Files.writeString(own.resolve("zoo.cfg"), """
                dataDir=%1$s/data
                quorate.adminTokenFile=%1$s/../admin.token
                quorate.peerTimeoutMs=10000
                quorate.handshakeTimeoutMs=60000
                clientPort=2181
                secureClientPort=2181
                ssl.clientAuth=none
                quorate.ssl.certFile=%1$s/tls.crt
                quorate.ssl.keyFile=%1$s/tls.key
                sslQuorum=true
                admin.forceHttps=true
                quorate.ssl.quorum.certFile=%1$s/tls.crt
                quorate.ssl.quorum.keyFile=%1$s/tls.key
                quorate.ssl.quorum.caFile=%1$s/ca.crt
                %2$s
                """.formatted(own, servers));
        var server = hosts.on(id, Jvm.running(Tether.class.getName(), ServerKind.QUORATE.mainClass(), "" + config));
        server.environment().put("QUORATE_ID", Integer.toString(id));
        members.put(id, new ChildProcess(server, own.resolve("member.log")));
    }

    /** Repeats a command until it succeeds, and returns its output. */
    private String eventually(String... arguments) {
        return await(String.join(" ", arguments))
                .atMost(LIMIT)
                .pollDelay(Duration.ZERO)
                .pollInterval(Duration.ofSeconds(2))
                .failFast(() -> members.forEach((id, member) -> member.checkAlive("Member " + id)))
                .until(() -> quorate(arguments), finished -> finished.exitCode() == 0)
                .output()
                .strip();
    }

    private Programs.Finished quorate(String... arguments) throws IOException, InterruptedException {
        var command = hosts.on(Ipv6Hosts.CLIENT, Jvm.running("dev.quorate.cli.Main", arguments));
        command.environment()
                .putAll(Map.of(
                        "QUORATE_CACERT", folder.resolve("ca.crt").toString(),
                        "QUORATE_TOKEN_FILE", folder.resolve("admin.token").toString(),
                        "QUORATE_TIMEOUT", "60s"));
        var finished = Programs.run(command);
        System.out.println("quorate " + List.of(arguments) + ": " + finished.exitCode() + "\n" + finished.output());
        return finished;
    }
}
