package dev.quorate.ensemble;

import static dev.quorate.ensemble.TlsTests.HOST;
import static dev.quorate.ensemble.TlsTests.LIMIT;
import static dev.quorate.ensemble.TlsTests.exchange;
import static dev.quorate.ensemble.TlsTests.pemLines;
import static dev.quorate.ensemble.TlsTests.plain;
import static dev.quorate.ensemble.TlsTests.secure;
import static dev.quorate.ensemble.TlsTests.stallHandshake;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import ch.qos.logback.classic.Level;
import dev.quorate.admin.AdminClient;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.Routes;
import dev.quorate.admin.RuntimeSettings;
import dev.quorate.admin.TlsStatus;
import dev.quorate.admin.tls.AdminTls;
import dev.quorate.testkit.Credential;
import dev.quorate.testkit.TestCa;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.cert.CertificateExpiredException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests HTTPS on the admin port of a running member, and in the admin client. */
@Tag("integration")
class AdminTlsTest {
    private static final String FORCE = "admin.forceHttps=true";

    private final TestCa ca = new TestCa("ca");

    @AutoClose
    private final CapturedLog log = new CapturedLog("dev.quorate.ensemble", Level.WARN);

    private final Path folder;

    @AutoClose
    private final TestEnsemble servers;

    private int port;

    AdminTlsTest(@TempDir Path folder) {
        this.folder = folder;
        this.servers = new TestEnsemble(folder);
    }

    @Test
    void forcedHttpsLeavesOnlyProbesAndMetricsInPlainText() throws Exception {
        var member = start(ca.issue("CN=member", HOST), FORCE);
        for (var path : List.of(Routes.LIVENESS, Routes.READINESS, Routes.METRICS)) {
            assertThat(get(plain(port), path)).startsWith("HTTP/1.1 200");
            assertThat(get(secure(ca.anonymousContext(), port), path)).startsWith("HTTP/1.1 200");
        }
        for (var path : List.of(Routes.STATUS, "/commands/stat", "/metrics/../v1/status")) {
            assertThat(get(plain(port), path)).startsWith("HTTP/1.1 403").contains("needs HTTPS");
        }
        assertThat(member.post(Routes.SETTINGS, "{}").statusCode()).isEqualTo(403);
        try (var client = client(ca, null, null)) {
            var settings = new RuntimeSettings(new TreeMap<>(Map.of("snapCount", "500")));
            assertThat(client.setSettings(AdminClient.httpsAddress(HOST, port), "token", settings)
                            .join())
                    .isEqualTo(settings);
        }
    }

    @Test
    void unifiedPortServesEverythingBothWays() throws Exception {
        start(ca.issue("CN=member", HOST), "admin.portUnification=true");
        try (var client = client(ca, null, null)) {
            for (var address : List.of(AdminClient.address(HOST, port), AdminClient.httpsAddress(HOST, port))) {
                assertThat(client.status(address).join().tls())
                        .extracting(TlsStatus::adminPort)
                        .isEqualTo(TlsStatus.BOTH);
            }
        }
    }

    /** ZooKeeper also serves plain HTTP with these settings. */
    @Test
    void unifiedPortWarnsThatPlainHttpNeedsNoCertificate() throws Exception {
        var member = start(ca.issue("CN=member", HOST), "admin.portUnification=true\nadmin.needClientAuth=true");
        assertThat(member.config().warnings())
                .anyMatch(warning -> warning.contains("admin.needClientAuth") && warning.contains(FORCE));
        assertThat(get(plain(port), Routes.STATUS)).startsWith("HTTP/1.1 200");
    }

    @Test
    void clientChecksTheCaAndTheSubjectAlternativeName() throws Exception {
        start(ca.issue("CN=" + HOST, "*.members.test"), FORCE);
        assertThat(status(client(ca, "zk-1.members.test", null)).id()).isEqualTo(1);
        assertThatThrownBy(() -> status(client(ca, null, null))).hasMessageContaining("not for " + HOST);
        assertThatThrownBy(() -> status(client(new TestCa("other"), "zk-1.members.test", null)))
                .hasMessageContaining("unable to find valid certification path");
    }

    @Test
    void clientRefusesAnExpiredMember() throws Exception {
        start(ca.request("CN=member").hosts(HOST).expired().issue(), FORCE);
        log.awaitMessage("TLS handshakes for admin.forceHttps will fail: the certificate expired at");
        assertThatThrownBy(() -> status(client(ca, null, null)))
                .hasRootCauseInstanceOf(CertificateExpiredException.class);
    }

    @Test
    void clientCertificateCanBeRequired() throws Exception {
        start(ca.issue("CN=member", HOST), FORCE + "\nadmin.needClientAuth=true");
        assertThat(status(client(ca, null, ca.issue("CN=operator"))).id()).isEqualTo(1);
        for (var context : List.of(
                ca.anonymousContext(),
                ca.context(new TestCa("other").issue("CN=operator")),
                ca.request("CN=operator").expired().issue().context())) {
            assertThat(get(secure(context, port), Routes.STATUS)).isEmpty();
        }
        assertThat(get(plain(port), Routes.LIVENESS)).startsWith("HTTP/1.1 200");
        assertThat(get(plain(port), Routes.READINESS)).doesNotStartWith("HTTP/1.1 403");
        assertThat(get(plain(port), Routes.METRICS)).startsWith("HTTP/1.1 403").contains("admin.needClientAuth");
        assertThat(get(secure(ca.issue("CN=prometheus").context(), port), Routes.METRICS))
                .startsWith("HTTP/1.1 200");
    }

    @Test
    void stalledHandshakeIsClosed() throws Exception {
        start(ca.issue("CN=member", HOST), FORCE + "\nquorate.handshakeTimeoutMs=500");
        stallHandshake(port);
        log.awaitMessage("Refused admin client", "did not complete within 500 ms");
    }

    private RunningMember start(Credential credential, String settings) throws Exception {
        var member = servers.start(
                "member",
                "clientPort=0",
                pemLines("ssl.quorum.", credential.writePem(folder.resolve("tls"))),
                settings);
        port = Objects.requireNonNull(member.config().ports().admin()).getPort();
        return member.awaitServing();
    }

    private static String get(Socket socket, String path) throws IOException {
        return exchange(socket, "GET " + path + " HTTP/1.1\r\nConnection: close\r\n\r\n");
    }

    private MemberStatus status(AdminClient client) {
        try (client) {
            return client.status(AdminClient.httpsAddress(HOST, port)).join();
        }
    }

    private static AdminClient client(TestCa trusted, @Nullable String serverName, @Nullable Credential own)
            throws GeneralSecurityException {
        var entry =
                own == null ? null : new KeyStore.PrivateKeyEntry(own.key(), new X509Certificate[] {own.certificate()});
        return new AdminClient(LIMIT, LIMIT, AdminTls.context(List.of(trusted.certificate()), serverName, entry));
    }
}
