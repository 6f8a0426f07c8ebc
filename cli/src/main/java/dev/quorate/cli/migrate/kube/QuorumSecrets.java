package dev.quorate.cli.migrate.kube;

import dev.quorate.admin.tls.Pem;
import dev.quorate.cli.connect.SecretFiles;
import dev.quorate.cli.migrate.live.QuorumSecurity;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/**
 * The mixin for the directories where the migration Job's Secrets are mounted. It loads from them the TLS and SASL
 * credentials for ZooKeeper's quorum port.
 */
final class QuorumSecrets {
    static final List<String> PEM_KEYS = List.of("tls.crt", "tls.key", "ca.crt");
    static final List<String> STORE_KEYS = List.of("zookeeper.keystore.jks", "zookeeper.truststore.jks");
    static final List<String> PASSWORD_KEYS = List.of("keystore-password", "truststore-password");
    static final String JAAS_KEY = "jaas.conf";

    @Option(names = "--quorum-tls-dir", paramLabel = "DIR", description = "The files of --quorum-tls-secret.")
    private @Nullable Path tls;

    @Option(
            names = "--quorum-tls-password-dir",
            paramLabel = "DIR",
            description = "The files of --quorum-tls-password-secret.")
    private @Nullable Path passwords;

    @Option(names = "--quorum-jaas-dir", paramLabel = "DIR", description = "The files of --quorum-jaas-secret.")
    private @Nullable Path jaas;

    /** @param settings ZooKeeper's own keys, without its key stores */
    QuorumSecurity load(Map<String, String> settings) throws IOException {
        var lines = new HashMap<>(settings);
        if (tls != null) {
            lines.put("sslQuorum", "true");
            if (passwords == null) {
                addPem(tls, lines);
            } else {
                addStore(
                        lines,
                        "keyStore",
                        tls.resolve(STORE_KEYS.getFirst()),
                        password(passwords, PASSWORD_KEYS.getFirst()));
                addStore(
                        lines,
                        "trustStore",
                        tls.resolve(STORE_KEYS.getLast()),
                        password(passwords, PASSWORD_KEYS.getLast()));
            }
        }
        if (jaas != null && Files.exists(jaas.resolve("krb5.conf"))) {
            System.setProperty(
                    "java.security.krb5.conf", jaas.resolve("krb5.conf").toString());
        }
        return QuorumSecurity.of(lines, jaas == null ? null : jaas.resolve(JAAS_KEY));
    }

    private static String password(Path directory, String key) throws IOException {
        return SecretFiles.text(directory.resolve(key).toString(), Files.readAllBytes(directory.resolve(key)))
                .stripTrailing();
    }

    private static void addStore(Map<String, String> lines, String store, Path file, String password) {
        lines.put("ssl.quorum." + store + ".location", file.toString());
        lines.put("ssl.quorum." + store + ".password", password);
    }

    /** ZooKeeper's library needs the key in PKCS#8, in one file with its certificates. */
    private static void addPem(Path directory, Map<String, String> lines) throws IOException {
        byte[] chain = Files.readAllBytes(directory.resolve("tls.crt"));
        byte[] key;
        try {
            key = Pem.keyEntry(chain, Files.readAllBytes(directory.resolve("tls.key")), new char[0])
                    .getPrivateKey()
                    .getEncoded();
        } catch (GeneralSecurityException e) {
            throw new CliException(ExitCode.USAGE, "Cannot use --quorum-tls-secret: " + e.getMessage(), e);
        }
        Path store = Files.createTempFile("quorum", ".pem");
        store.toFile().deleteOnExit();
        Files.writeString(
                store,
                "-----BEGIN PRIVATE KEY-----\n" + Base64.getMimeEncoder().encodeToString(key)
                        + "\n-----END PRIVATE KEY-----\n" + new String(chain, StandardCharsets.US_ASCII));
        lines.put("ssl.quorum.keyStore.location", store.toString());
        lines.put("ssl.quorum.trustStore.location", directory.resolve("ca.crt").toString());
        lines.put("ssl.quorum.trustStore.type", "PEM");
    }
}
