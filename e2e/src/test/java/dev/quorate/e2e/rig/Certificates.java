package dev.quorate.e2e.rig;

import dev.quorate.testkit.Credential;
import dev.quorate.testkit.TestCa;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import javax.net.ssl.SSLContext;
import org.apache.zookeeper.client.ZKClientConfig;

/** One certificate that all members and clients present, in the forms that they need. */
public final class Certificates {
    private static final String PASSWORD = "secret";

    private final Path folder;
    private final SSLContext context;

    /** @param hosts the members' addresses */
    public Certificates(Path folder, Stream<String> hosts) {
        String[] names = Stream.concat(Stream.of("localhost"), hosts).toArray(String[]::new);
        Credential credential = new TestCa("ca").issue("CN=rig", names);
        this.folder = credential.writePem(folder);
        this.context = credential.context();
        // Java's client loads the stores for each connection, which takes long with PKCS12.
        credential.writeKeyStore(folder.resolve("keys.jks"), "JKS", PASSWORD);
        credential.issuer().writeTrustStore(folder.resolve("trust.jks"), "JKS", PASSWORD);
    }

    /** Holds {@code tls.crt}, {@code tls.key} and {@code ca.crt}. */
    public Path folder() {
        return folder;
    }

    public SSLContext context() {
        return context;
    }

    /** Returns the settings with which ZooKeeper's Java client uses TLS. */
    public ZKClientConfig clientConfig() {
        var config = new ZKClientConfig();
        config.setProperty("zookeeper.client.secure", "true");
        config.setProperty("zookeeper.clientCnxnSocket", "org.apache.zookeeper.ClientCnxnSocketNetty");
        stores().forEach((key, value) -> config.setProperty("zookeeper.ssl." + key, value));
        return config;
    }

    /** Returns ZooKeeper's settings for the stores, without their prefix. */
    public Map<String, String> stores() {
        return Map.ofEntries(
                Map.entry("keyStore.location", folder.resolve("keys.jks").toString()),
                Map.entry("keyStore.password", PASSWORD),
                Map.entry("trustStore.location", folder.resolve("trust.jks").toString()),
                Map.entry("trustStore.password", PASSWORD));
    }
}
