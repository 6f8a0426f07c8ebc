package dev.quorate.e2e.soak;

import dev.quorate.admin.TlsStatus;
import dev.quorate.admin.tls.AdminTls;
import dev.quorate.admin.tls.Certificates;
import dev.quorate.testkit.Credential;
import dev.quorate.testkit.Relay;
import dev.quorate.testkit.TestCa;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import javax.net.ssl.SSLContext;
import org.jspecify.annotations.Nullable;

/**
 * The certificate files that all members share. Clients trust the members' current CA and its successor, so a client's
 * context lasts through one replacement of the CA.
 */
final class SoakTls {
    private static final String HOST = "127.0.0.1";

    private final Path folder;
    private final TestCa clientCa = new TestCa("clients");
    private int generation = 1;
    private TestCa current = new TestCa("members-0");
    private TestCa next = new TestCa("members-1");
    private List<TestCa> trustedByMembers = List.of();
    private String fingerprint = "";

    SoakTls(Path folder) throws IOException {
        this.folder = Files.createDirectories(folder);
        write("clients.crt", clientCa.pem());
        trust(List.of(current));
        renew();
    }

    /** The members also accept plain text from clients and on the admin port, which the soak uses to watch them. */
    Map<String, String> settings() {
        return Map.of(
                "client.portUnification", "true",
                "ssl.clientAuth", "want",
                "quorate.ssl.certFile", folder + "/tls.crt",
                "quorate.ssl.keyFile", folder + "/tls.key",
                "quorate.ssl.caFile", folder + "/clients.crt",
                "sslQuorum", "true",
                "admin.portUnification", "true",
                "quorate.ssl.quorum.certFile", folder + "/tls.crt",
                "quorate.ssl.quorum.keyFile", folder + "/tls.key",
                "quorate.ssl.quorum.caFile", folder + "/ca.crt");
    }

    /** The CAs that clients trust. */
    Path trustFile() {
        return folder.resolve("members.pem");
    }

    SSLContext clientContext(String subject) throws GeneralSecurityException {
        Credential own = clientCa.issue(subject);
        return AdminTls.context(
                List.of(current.certificate(), next.certificate()),
                HOST,
                new KeyStore.PrivateKeyEntry(own.key(), new X509Certificate[] {own.certificate()}));
    }

    /** Replaces the certificate and its key. */
    void renew() throws IOException {
        // ZooKeeper's client verifies the name that the address resolves to.
        String name = InetAddress.getAllByName(HOST)[0].getHostName();
        Credential credential = current.issue("CN=member", HOST, name, Relay.HOST);
        write("tls.key", credential.keyPem());
        write("tls.crt", credential.certificatePem());
        write("members.pem", current.pem() + next.pem());
        fingerprint = Certificates.sha256(credential.certificate());
    }

    /** Takes the manual's three steps, and waits after each. */
    void replaceCa(Runnable awaitLoaded) throws IOException {
        trust(List.of(current, next));
        awaitLoaded.run();
        current = next;
        renew();
        awaitLoaded.run();
        next = new TestCa("members-" + ++generation);
        write("members.pem", current.pem() + next.pem());
        trust(List.of(current));
        awaitLoaded.run();
    }

    /** Whether a member uses the current files on all its ports. */
    boolean isLoaded(@Nullable TlsStatus status) {
        List<String> trusted = trustedByMembers.stream()
                .map(ca -> Certificates.sha256(ca.certificate()))
                .toList();
        return status != null
                && status.client() != null
                && status.client().sha256().equals(fingerprint)
                && status.quorum() != null
                && status.quorum().sha256().equals(fingerprint)
                && status.quorum().trustedSha256().size() == trusted.size()
                && status.quorum().trustedSha256().containsAll(trusted);
    }

    private void trust(List<TestCa> authorities) throws IOException {
        trustedByMembers = authorities;
        write("ca.crt", authorities.stream().map(TestCa::pem).collect(Collectors.joining()));
    }

    private void write(String name, String text) throws IOException {
        Files.move(
                Files.writeString(folder.resolve("new"), text), folder.resolve(name), StandardCopyOption.ATOMIC_MOVE);
    }
}
