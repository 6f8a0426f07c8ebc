package dev.quorate.cli.migrate;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.config.Config;
import dev.quorate.ensemble.config.ConfigException;
import dev.quorate.ensemble.net.tls.PortMode;
import dev.quorate.testkit.TestCa;
import java.io.File;
import java.io.StringReader;
import java.net.InetSocketAddress;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Map;
import java.util.Properties;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.api.parallel.Isolated;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvFileSource;

/** Gives each row of {@code zookeeper-settings.csv} to the parser of ZooKeeper 3.10, and to a member's. */
@Isolated("ZooKeeper's parser sets system properties")
class ZooKeeperSettingsTest {
    @TempDir
    static Path folder;

    @AutoClose
    private static URLClassLoader zooKeeper;

    @BeforeAll
    static void prepare() throws Exception {
        var urls = new ArrayList<URL>();
        for (String entry : ZooKeeperProcess.classPath("3.10.0").split(File.pathSeparator, -1)) {
            urls.add(Path.of(entry).toUri().toURL());
        }
        zooKeeper = new URLClassLoader(urls.toArray(URL[]::new), ClassLoader.getPlatformClassLoader());
        var ca = new TestCa("ca");
        var own = ca.issue("CN=member", "localhost");
        Files.writeString(folder.resolve("key.pem"), own.keyPem() + own.certificatePem());
        Files.writeString(folder.resolve("ca.pem"), ca.pem());
        Files.writeString(folder.resolve("password"), "secret");
        Files.writeString(folder.resolve("myid"), "1");
        Files.writeString(folder.resolve("dynamic"), "server.1=localhost:2888:3888;2181;2281");
        Files.writeString(
                folder.resolve("jaas"),
                "Server { org.apache.zookeeper.server.auth.DigestLoginModule required user_app=\"secret\"; };");
    }

    @ParameterizedTest(name = "{0}: {1}")
    @CsvFileSource(resources = "zookeeper-settings.csv", delimiterString = " | ")
    void settingWorksOrIsIgnoredOrIsRefused(String outcome, String settings, String detail) throws Exception {
        String text = expand(settings);
        Path file = Files.writeString(folder.resolve("zoo.cfg"), text);
        var lines = new Properties();
        lines.load(new StringReader(text));
        parseWithZooKeeper(lines);

        if (outcome.equals("refused")) {
            assertThatThrownBy(() -> Config.load(file, Map.of(), null))
                    .isInstanceOf(ConfigException.class)
                    .hasMessageContaining(detail);
            return;
        }
        var config = Config.load(file, Map.of(), null);
        var keys = lines.stringPropertyNames().stream()
                .filter(key -> (" " + settings).contains(" " + key + "="))
                .toList();
        switch (outcome) {
            case "works" -> assertThat(config.ignoredKeys()).noneMatch(keys::contains);
            case "ignored" -> assertThat(config.ignoredKeys()).containsAll(keys);
            case "warns" -> assertThat(config.warnings()).anyMatch(warning -> warning.contains(detail));
            default -> throw new AssertionError(outcome);
        }
        if (!outcome.equals("warns")) {
            assertThat(config.warnings()).isEmpty();
            assertThat(ports(config)).isEqualTo(detail.equals("-") ? "plain:2181" : detail);
        }
    }

    private static String expand(String settings) {
        String clientPort =
                settings.matches("(?i).*(clientPort=|server\\.1=|dynamicConfig).*") ? "" : "clientPort=2181 ";
        return ("dataDir=$DIR initLimit=10 syncLimit=5 standaloneEnabled=true reconfigEnabled=false " + clientPort
                        + settings)
                .replace("$TLS", "ssl.keyStore.location=$DIR/key.pem ssl.trustStore.location=$DIR/ca.pem")
                .replace(
                        "$PEER_TLS",
                        "ssl.quorum.keyStore.location=$DIR/key.pem ssl.quorum.trustStore.location=$DIR/ca.pem")
                .replace("$SASL", "java.security.auth.login.config=$DIR/jaas")
                .replace(
                        "$PROMETHEUS",
                        "metricsProvider.className=org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider")
                .replace(' ', '\n')
                .replace("$DIR", folder.toString());
    }

    private static void parseWithZooKeeper(Properties lines) throws Exception {
        var given = (Properties) lines.clone();
        given.remove("metricsProvider.className"); // The parser loads that class, which is in another jar.
        Path file = folder.resolve("zookeeper.cfg");
        try (var out = Files.newOutputStream(file)) {
            given.store(out, null);
        }
        Properties system = System.getProperties();
        System.setProperties((Properties) system.clone());
        try {
            // The parser of server lines reads only the system property.
            System.setProperty("zookeeper.multiAddress.enabled", lines.getProperty("multiAddress.enabled", "false"));
            Class<?> parser = zooKeeper.loadClass("org.apache.zookeeper.server.quorum.QuorumPeerConfig");
            parser.getMethod("parse", String.class)
                    .invoke(parser.getConstructor().newInstance(), file.toString());
        } finally {
            System.setProperties(system);
        }
    }

    /** Describes the ports for clients and metrics, and the other ports unless they are plaintext. */
    private static String ports(Config config) {
        var ports = new ArrayList<String>();
        var tls = config.tls();
        if (tls.clientPort() != PortMode.TLS) {
            ports.add((tls.clientPort() == PortMode.PLAIN ? "plain:" : "both:")
                    + text(config.ports().client()));
        }
        if (tls.secureClientPort() != null) {
            ports.add("tls:" + text(tls.secureClientPort()));
        }
        if (tls.peerPort() != PortMode.PLAIN) {
            ports.add(tls.peerPort() == PortMode.TLS ? "peer:tls" : "peer:both");
        }
        if (tls.adminPort() != PortMode.PLAIN) {
            ports.add(tls.adminPort() == PortMode.TLS ? "admin:tls" : "admin:both");
        }
        if (config.ports().metrics() != null) {
            ports.add("metrics:" + text(config.ports().metrics()));
        }
        return String.join(" ", ports);
    }

    private static String text(InetSocketAddress address) {
        return (address.getAddress().isAnyLocalAddress() ? "" : address.getHostString() + ":") + address.getPort();
    }
}
