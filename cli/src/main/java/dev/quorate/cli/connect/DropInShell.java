package dev.quorate.cli.connect;

import static java.util.Map.entry;

import dev.quorate.cli.terminal.CliException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Properties;
import javax.security.auth.login.Configuration;
import org.apache.zookeeper.KafkaStyleShell;
import org.apache.zookeeper.ZooKeeperMain;
import org.apache.zookeeper.client.ZKClientConfig;

/** Starts ZooKeeper's shell in the drop-in image: as {@code zkCli.sh}, or with {@code --kafka} as Kafka's command. */
public final class DropInShell {
    private static final String TLS_OPTION = "-zk-tls-config-file";
    private static final String JAAS_PROPERTY = "java.security.auth.login.config";
    private static final String HOST_CHECK = "ssl.hostnameVerification";

    /** Kafka's keys and the client's system properties, both without the prefix {@code zookeeper.} */
    private static final Map<String, String> TLS_KEYS = Map.ofEntries(
            entry("ssl.client.enable", "client.secure"),
            entry("clientCnxnSocket", "clientCnxnSocket"),
            entry("ssl.keystore.location", "ssl.keyStore.location"),
            entry("ssl.keystore.password", "ssl.keyStore.password"),
            entry("ssl.keystore.type", "ssl.keyStore.type"),
            entry("ssl.truststore.location", "ssl.trustStore.location"),
            entry("ssl.truststore.password", "ssl.trustStore.password"),
            entry("ssl.truststore.type", "ssl.trustStore.type"),
            entry("ssl.protocol", "ssl.protocol"),
            entry("ssl.enabled.protocols", "ssl.enabledProtocols"),
            entry("ssl.cipher.suites", "ssl.ciphersuites"),
            entry("ssl.endpoint.identification.algorithm", HOST_CHECK),
            entry("ssl.crl.enable", "ssl.crl"),
            entry("ssl.ocsp.enable", "ssl.ocsp"));

    private DropInShell() {}

    public static void main(String[] args) throws IOException, InterruptedException {
        readJaasFile();
        var words = new ArrayList<>(List.of(args));
        if (words.isEmpty() || !words.getFirst().equals("--kafka")) {
            ZooKeeperMain.main(args);
            return;
        }
        if (words.size() == 1) {
            System.out.println(
                    "USAGE: /usr/bin/zookeeper-shell zookeeper_host:port[/path] [" + TLS_OPTION + " file] [args...]");
            System.exit(1);
        }
        words.set(0, "-server");
        int option = words.indexOf(TLS_OPTION);
        if (option == words.size() - 1) {
            System.err.println("Error: no filename provided with option " + TLS_OPTION);
            System.exit(1);
        }
        if (option >= 0) {
            readTlsFile(Path.of(words.get(option + 1)));
            words.subList(option, option + 2).clear();
        }
        KafkaStyleShell.start(words.toArray(String[]::new));
    }

    /** An unusable file is left to ZooKeeper's client, which goes on without a login. */
    private static void readJaasFile() {
        String section = System.getProperty(
                ZKClientConfig.LOGIN_CONTEXT_NAME_KEY, ZKClientConfig.LOGIN_CONTEXT_NAME_KEY_DEFAULT);
        try {
            JaasFiles.readProperty(JAAS_PROPERTY, section).ifPresent(Configuration::setConfiguration);
        } catch (CliException unusable) {
            System.err.println(unusable.getMessage());
        }
    }

    private static void readTlsFile(Path file) {
        var settings = new Properties();
        try (var in = Files.newInputStream(file)) {
            settings.load(in);
        } catch (IOException e) {
            System.err.println("Cannot read " + TLS_OPTION + " " + file + ": " + CliException.describe(e));
            System.exit(1);
        }
        TLS_KEYS.forEach((key, property) -> {
            String value = settings.getProperty("zookeeper." + key);
            if (value != null) {
                System.setProperty(
                        "zookeeper." + property,
                        property.equals(HOST_CHECK) ? Boolean.toString(value.equalsIgnoreCase("HTTPS")) : value);
            }
        });
        if ("false".equals(System.getProperty("zookeeper." + HOST_CHECK))) {
            Session.disableNettysHostCheck();
        }
    }
}
