package dev.quorate.images;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.Programs;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.TestCa;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.UUID;
import java.util.stream.Stream;
import javax.security.auth.login.AppConfigurationEntry;
import javax.security.auth.login.AppConfigurationEntry.LoginModuleControlFlag;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the server's image in a Docker engine, with compose files in the styles of ZooKeeper's images. */
@Tag("images")
class ComposeTest {
    private static final String IMAGE =
            System.getProperty("quorate.registry") + "/ensemble:" + System.getProperty("quorate.version");
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String STORE_PASSWORD = "store-secret";
    private static final List<String> ENSEMBLE = List.of("zk1", "zk2", "zk3");

    @TempDir
    static Path certificates;

    /** Names the project, or else the container, its network and its volume. */
    private final String name = "quorate-test-" + UUID.randomUUID();

    private final Docker docker = new Docker(Map.of(
            "QUORATE_IMAGE", IMAGE,
            "QUORATE_PEER_KEY", UUID.randomUUID().toString(),
            "CERTS", certificates.toString(),
            "ZK1_PORT", Integer.toString(FreePorts.next()),
            "ZK2_PORT", Integer.toString(FreePorts.next()),
            "ZK3_PORT", Integer.toString(FreePorts.next())));
    private List<String> compose = List.of();

    @BeforeAll
    static void prepare() throws Exception {
        new Docker(Map.of()).run(List.of("load", "-i", "target/ensemble.tar"));
        var authority = new TestCa("ca");
        var keys = authority
                .issue("CN=zk", "zk1", "zk2", "zk3", "localhost", "127.0.0.1")
                .writeKeyStore(certificates.resolve("keystore.jks"), "JKS", STORE_PASSWORD);
        var trust = authority.writeTrustStore(certificates.resolve("truststore.jks"), "JKS", STORE_PASSWORD);
        for (var path : List.of(certificates, keys, trust)) {
            Files.setPosixFilePermissions(path, PosixFilePermissions.fromString("rwxr-xr-x"));
        }
        Configuration.setConfiguration(new Configuration() {
            @Override
            public AppConfigurationEntry[] getAppConfigurationEntry(String section) {
                return new AppConfigurationEntry[] {
                    new AppConfigurationEntry(
                            "org.apache.zookeeper.server.auth.DigestLoginModule",
                            LoginModuleControlFlag.REQUIRED,
                            Map.of("username", "app", "password", "app-secret"))
                };
            }
        });
    }

    @AfterAll
    static void forgetLogin() {
        Configuration.setConfiguration(null);
    }

    @AfterEach
    void remove() throws Exception {
        if (compose.isEmpty()) {
            docker.attempt(List.of("rm", "-f", name));
            docker.attempt(List.of("volume", "rm", name));
            docker.attempt(List.of("network", "rm", name));
        } else {
            docker.run(compose, "down", "--volumes");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"official:2181", "confluent:22181"})
    void membersKeepTheirDataWhenTheirContainersAreReplaced(String styleAndPort) throws Exception {
        String[] parts = styleAndPort.split(":", -1);
        up("src/test/resources/compose/" + parts[0] + ".yaml");
        assertThat(docker.run(compose, "logs", "single"))
                .contains("maxHeapMiB=200")
                .doesNotContain("WARN");
        assertThat(RawClient.ask(socket(address("single", parts[1])), "conf")).contains("maxClientCnxns=77");
        writeReplaceAndRead(List.of("single", "zk1"), parts[1], client(false, false));
    }

    @Test
    void bitnamiMembersServeOnlyClientsWithCredentials() throws Exception {
        up("src/test/resources/compose/bitnami.yaml");
        writeReplaceAndRead(List.of("single", "zk1"), "3181", client(true, true));
        for (var service : List.of("single", "zk2")) {
            var anonymous = new ZooKeeper(address(service, "3181"), 30_000, event -> {}, client(true, false));
            try {
                await().atMost(LIMIT)
                        .untilAsserted(() -> assertThatThrownBy(() -> anonymous.exists("/", false))
                                .isInstanceOf(KeeperException.SessionClosedRequireAuthException.class));
            } finally {
                anonymous.close();
            }
        }
    }

    @Test
    void exampleServesAndReportsALostQuorum() throws Exception {
        up("../../docs/examples/compose.yaml");
        writeReplaceAndRead(List.of("zk1"), "2181", client(false, false));
        docker.run(compose, "stop", "zk2", "zk3");
        await().atMost(LIMIT)
                .until(() -> docker.attempt(compose, "exec", "-T", "zk1", "quorate-health")
                                .exitCode()
                        == 1);
    }

    @Test
    void imageServesWithoutConfigurationAndGuardsItsVolume() throws Exception {
        docker.run(List.of("network", "create", name));
        var run = List.of("run", "--name", name, "--network", name, "-v", name + ":/data");
        // The health command gets these options too, while the member has the JMX port.
        var jmx = "JAVA_TOOL_OPTIONS=-Dcom.sun.management.jmxremote.port=9999"
                + " -Dcom.sun.management.jmxremote.authenticate=false -XX:StartFlightRecording=name=test";
        docker.run(run, "-d", "-p", "127.0.0.1::2181", "-e", jmx, IMAGE);
        write(docker.run(List.of("port", name, "2181")), client(false, false));
        assertThat(docker.run(List.of("exec", name, "quorate-health"))).endsWith("\nok");
        docker.run(List.of("rm", "-f", name));

        assertRefused(docker.attempt(run, "--rm", IMAGE, "/etc/quorate/zoo.cfg"), 2, "does not exist");
        assertRefused(docker.attempt(run, "--rm", "-e", "QUORATE_CLUSTER_ID=zk", IMAGE), 2, "does not exist");
        assertRefused(
                docker.attempt(run, "--rm", "--user", "1000:1000", IMAGE),
                11,
                "docker run --rm -v " + name + ":/data busybox chown -R 1000:1000 /data");
    }

    private static void assertRefused(Programs.Finished result, int exitCode, String message) {
        assertThat(result.output()).contains(message);
        assertThat(result.exitCode()).isEqualTo(exitCode);
    }

    private void up(String file) throws Exception {
        compose = List.of("compose", "-p", name, "-f", file);
        var result = docker.attempt(compose, "up", "--wait");
        assertThat(result.exitCode())
                .as("%s%n%s", result.output(), docker.attempt(compose, "logs").output())
                .isZero();
    }

    /** Writes through the given services, and reads from them and from all members of the ensemble. */
    private void writeReplaceAndRead(List<String> writers, String port, ZKClientConfig config) throws Exception {
        for (var service : writers) {
            write(address(service, port), config);
        }
        docker.run(compose, "down");
        up(compose.getLast());
        for (var service :
                Stream.concat(writers.stream(), ENSEMBLE.stream()).distinct().toList()) {
            retry(address(service, port), config, client -> {
                client.sync("/");
                assertThat(client.getData("/kept", false, null)).asString(UTF_8).isEqualTo("value");
            });
        }
    }

    private static void write(String address, ZKClientConfig config) {
        retry(address, config, client -> {
            if (client.exists("/kept", false) == null) {
                client.create("/kept", "value".getBytes(UTF_8), ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
        });
    }

    private interface Requests {
        void send(ZooKeeper client) throws Exception;
    }

    private static void retry(String address, ZKClientConfig config, Requests requests) {
        await().atMost(LIMIT).ignoreExceptionsInstanceOf(KeeperException.class).untilAsserted(() -> {
            var client = new ZooKeeper(address, 30_000, event -> {}, config);
            try {
                requests.send(client);
            } finally {
                client.close();
            }
        });
    }

    private String address(String service, String port) throws Exception {
        return docker.run(compose, "port", service, port);
    }

    private static InetSocketAddress socket(String address) {
        return new InetSocketAddress(
                InetAddress.getLoopbackAddress(), Integer.parseInt(address.replaceFirst(".*:", "")));
    }

    private static ZKClientConfig client(boolean tls, boolean sasl) {
        var config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.ENABLE_CLIENT_SASL_KEY, Boolean.toString(sasl));
        config.setProperty("zookeeper.fips-mode", "false"); // the client refuses DIGEST-MD5 otherwise
        if (tls) {
            config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
            config.setProperty(
                    ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, "org.apache.zookeeper.ClientCnxnSocketNetty");
            config.setProperty(
                    "zookeeper.ssl.trustStore.location",
                    certificates.resolve("truststore.jks").toString());
            config.setProperty("zookeeper.ssl.trustStore.password", STORE_PASSWORD);
        }
        return config;
    }
}
