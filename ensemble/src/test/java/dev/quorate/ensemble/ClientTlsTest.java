package dev.quorate.ensemble;

import static dev.quorate.ensemble.TlsTests.HOST;
import static dev.quorate.ensemble.TlsTests.LIMIT;
import static dev.quorate.ensemble.TlsTests.exchange;
import static dev.quorate.ensemble.TlsTests.pemLines;
import static dev.quorate.ensemble.TlsTests.plain;
import static dev.quorate.ensemble.TlsTests.secure;
import static dev.quorate.ensemble.TlsTests.stallHandshake;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import com.sun.net.httpserver.HttpServer;
import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.Routes;
import dev.quorate.admin.TlsStatus;
import dev.quorate.admin.tls.Certificates;
import dev.quorate.testkit.Credential;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.SaslClients;
import dev.quorate.testkit.TestCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.SecureRandom;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import org.apache.zookeeper.ClientCnxnSocketNetty;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.ZKClientConfig;
import org.apache.zookeeper.data.Id;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests TLS on the client ports of a running member. */
@Tag("integration")
class ClientTlsTest {
    private final TestCa ca = new TestCa("ca");

    @AutoClose
    private final CapturedLog log = new CapturedLog("dev.quorate.ensemble", Level.WARN);

    private final Path folder;

    @AutoClose
    private final TestEnsemble servers;

    private final Credential alice = ca.issue("CN=alice");
    private final int securePort;

    ClientTlsTest(@TempDir Path folder) {
        this.folder = folder;
        this.servers = new TestEnsemble(folder);
        this.securePort = FreePorts.next();
    }

    @ParameterizedTest
    @ValueSource(strings = {"PEM", "PKCS12", "JKS"})
    void javaClientWorksWithEveryStoreFormat(String type) throws Exception {
        var own = ca.request("CN=member").hosts("localhost").key("RSA").issue();
        var keys = folder.resolve("my keys");
        var trust = folder.resolve("my trust");
        if (type.equals("PEM")) {
            Files.writeString(keys, own.keyPem() + own.certificatePem());
            Files.writeString(trust, ca.pem());
        } else {
            own.writeKeyStore(keys, type, "key secret");
            ca.writeTrustStore(trust, type, "trust secret");
        }
        var member = servers.start(
                        "member",
                        "secureClientPort=" + securePort,
                        "ssl.keyStore.location=" + keys,
                        "ssl.keyStore.passwordPath=" + Files.writeString(folder.resolve("password"), "key secret\r\n"),
                        "ssl.trustStore.location=" + trust,
                        "ssl.trustStore.password=trust secret")
                .awaitServing();

        try (var client = connect()) {
            byte[] large = new byte[900_000];
            new SecureRandom().nextBytes(large);
            client.create("/large", large, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            assertThat(client.getData("/large", false, null)).isEqualTo(large);
            assertThat(status(member).tlsSessions()).isEqualTo(1);
            assertThat(status(member).plainSessions()).isZero();
        }
        await().atMost(LIMIT).until(() -> status(member).tlsSessions() == 0);
        assertThat(exchange(secure(alice.context(), securePort), "conf"))
                .contains("secureClientPort=" + securePort)
                .doesNotContain("secret");
        assertThat(member.config().tls().toString()).doesNotContain("secret");
    }

    @Test
    void certificateSubjectIsTheX509Identity() throws Exception {
        var own = ca.issue("CN=member", "localhost", TlsTests.HOST).writePem(folder.resolve("tls"));
        servers.start(
                        "member",
                        "secureClientPort=" + securePort,
                        TlsTests.pemLines("ssl.", own),
                        "enforce.auth.enabled=true",
                        "enforce.auth.schemes=x509",
                        "X509AuthenticationProvider.superUser=CN=alice")
                .awaitServing();

        try (var client = connect()) {
            client.create("/a", new byte[0], ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            assertThat(client.getACL("/a", null).getFirst().getId()).isEqualTo(new Id("x509", "CN=alice"));
            assertThat(SaslClients.identities(client)).containsExactly("x509:CN=alice", "super:");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "wrong CA, no trusted CA has issued the certificate",
        "expired, the certificate has expired",
        "no certificate, Empty client certificate chain",
        "wrong host, none of these has the address 127.0.0.1",
        "revoked, is revoked"
    })
    void clientWithBadCertificateIsRefusedOnBothPorts(String fault, String warning) throws Exception {
        var revoked = ca.issue("CN=revoked", HOST);
        int unifiedPort = FreePorts.next();
        var member = start(
                "clientPort=" + unifiedPort,
                "client.portUnification=true",
                "ssl.clientHostnameVerification=true",
                "quorate.ssl.crlFile=" + Files.writeString(folder.resolve("crl"), ca.revocationList(revoked)));
        var context = ca.context(
                switch (fault) {
                    case "wrong CA" -> new TestCa("other").issue("CN=alice", HOST);
                    case "expired" ->
                        ca.request("CN=alice").hosts(HOST).expired().issue();
                    case "wrong host" -> ca.issue("CN=" + HOST, "127.0.0.2");
                    case "revoked" -> revoked;
                    default -> null;
                });

        assertThat(clientHandshakesFail(member)).isFalse();
        for (int port : List.of(securePort, unifiedPort)) {
            assertThat(ruok(context, port)).isEmpty();
            assertThat(ruok(ca.issue("CN=good", "localhost").context(), port)).isEqualTo("imok");
        }
        log.awaitMessage("Refused a connection from client 127.0.0.1", warning);
        assertThat(member.get("/metrics")).contains("quorate_tls_handshake_failures_total{use=\"client\",} 2.0");
        assertThat(clientHandshakesFail(member)).isTrue();
    }

    private static boolean clientHandshakesFail(RunningMember member) throws Exception {
        return AdminJson.readResponse(member.get("/v1/status"), MemberStatus.class)
                .tls()
                .clientHandshakesFail();
    }

    @Test
    void plainTextIsAcceptedOnlyOnTheUnifiedPort() throws Exception {
        int unifiedPort = FreePorts.next();
        start("clientPort=" + unifiedPort, "client.portUnification=true");
        assertThat(exchange(plain(unifiedPort), "ruok")).isEqualTo("imok");
        assertThat(exchange(plain(securePort), "ruok")).isEmpty();
        log.awaitMessage("it sent plain text, but this port accepts only TLS");
    }

    @Test
    void securePortReplacesTheClientPortOfTheServerLine() throws Exception {
        servers.writeMyId("member", 1);
        var member =
                start("standaloneEnabled=false", "server.1=%s:%d:1;%d".formatted(HOST, FreePorts.next(), securePort));
        assertThat(ruok(alice.context(), securePort)).isEqualTo("imok");
        assertThat(exchange(plain(securePort), "ruok")).isEmpty();
        assertThat(status(member).clientPort()).isEqualTo(TlsStatus.TLS);
    }

    @ParameterizedTest
    @CsvSource({"want, ''", "none, imok"})
    void certificateIsOptionalIfSoConfigured(String clientAuth, String answerToUntrusted) throws Exception {
        start("ssl.clientAuth=" + clientAuth);
        assertThat(ruok(ca.anonymousContext(), securePort)).isEqualTo("imok");
        assertThat(ruok(ca.context(new TestCa("other").issue("CN=alice")), securePort))
                .isEqualTo(answerToUntrusted);
    }

    @Test
    void stalledHandshakeIsClosed() throws Exception {
        start("quorate.handshakeTimeoutMs=500");
        stallHandshake(securePort);
        log.awaitMessage("the TLS handshake did not complete within 500 ms");
        assertThat(log.messages()).noneMatch(line -> line.contains("no connect request"));
    }

    @Test
    void connectionThatIsSilentAfterItsHandshakeIsClosed() throws Exception {
        start();
        try (var socket = secure(alice.context(), securePort)) {
            socket.startHandshake();
            log.awaitMessage("it sent no connect request within 5000 ms");
            assertThat(socket.getInputStream()).isEmpty();
        }
    }

    @Test
    void wordIsAnsweredAfterAHalfClose() throws Exception {
        start();
        try (var socket = secure(alice.context(), securePort)) {
            socket.getOutputStream().write("ruok".getBytes(StandardCharsets.UTF_8));
            socket.shutdownOutput();
            assertThat(socket.getInputStream()).hasContent("imok");
        }
    }

    @Test
    void onlyConfiguredProtocolsAndCipherSuitesAreAccepted() throws Exception {
        var suite = "TLS_ECDHE_ECDSA_WITH_AES_128_GCM_SHA256";
        start("ssl.enabledProtocols=TLSv1.2", "ssl.ciphersuites=TLS_AES_128_GCM_SHA256, " + suite);
        var accepted = secure(alice.context(), securePort);
        assertThat(accepted.getSession().getCipherSuite()).isEqualTo(suite);
        assertThat(exchange(accepted, "ruok")).isEqualTo("imok");
        var newer = secure(alice.context(), securePort);
        newer.setEnabledProtocols(new String[] {"TLSv1.3"});
        assertThat(exchange(newer, "ruok")).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"TLSv1.2, ''", "TLSv1.3, imok"})
    void renegotiationIsRefusedButKeyUpdateIsNot(String protocol, String answer) throws Exception {
        start("ssl.enabledProtocols=" + protocol);
        var context = alice.context();
        assertThat(ruok(context, securePort)).isEqualTo("imok");
        assertThat(ruok(context, securePort)).as("with a resumed session").isEqualTo("imok");

        var socket = secure(context, securePort);
        socket.startHandshake();
        socket.startHandshake();
        assertThat(exchange(socket, "ruok")).isEqualTo(answer);
    }

    @Test
    void revocationListIsFetchedFromTheDistributionPoint() throws Exception {
        var http = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        var address = URI.create("http://" + HOST + ":" + http.getAddress().getPort() + "/ca.crl");
        var revoked = ca.request("CN=revoked").crlAt(address).issue();
        byte[] list = ca.revocationList(revoked).getBytes(StandardCharsets.UTF_8);
        http.createContext("/", request -> {
            try (request) {
                request.sendResponseHeaders(200, list.length);
                request.getResponseBody().write(list);
            }
        });
        http.start();
        try {
            start("ssl.crl=true");
            assertThat(ruok(ca.request("CN=good").crlAt(address).issue().context(), securePort))
                    .isEqualTo("imok");
            assertThat(ruok(revoked.context(), securePort)).isEmpty();
            log.awaitMessage("has been revoked");
        } finally {
            http.stop(0);
        }
    }

    @Test
    void secretVolumeIsReloadedWithoutDroppingConnections() throws Exception {
        var volume = new SecretVolume(folder.resolve("volume"));
        var first = ca.issue("CN=first", HOST);
        volume.replace(first::writePem);
        var member = servers.start("member", "secureClientPort=" + securePort, pemLines("ssl.", volume.directory()))
                .awaitServing();
        var resumable = alice.context();
        assertThat(ruok(resumable, securePort)).isEqualTo("imok");
        try (var session = new RawClient(
                alice.context().getSocketFactory().createSocket(),
                member.config().ports().client(),
                (int) LIMIT.toMillis())) {
            assertThat(session.handshake()).isNotZero();

            var nextCa = new TestCa("next");
            var second = nextCa.issue("CN=second", HOST);
            var nextClient = nextCa.issue("CN=bob");
            volume.replace(files -> Files.writeString(second.writePem(files).resolve("tls.key"), first.keyPem()));
            log.awaitMessage("Keeping the previous key pair", "does not belong to the first certificate");
            await().atMost(LIMIT).until(() -> loaded(member).reloadError() != null);
            assertThat(member.get("/metrics")).contains("quorate_tls_reload_failed{use=\"client\",} 1.0");

            volume.replace(nextCa.request("CN=old").hosts(HOST).expired().issue()::writePem);
            log.awaitMessage("Keeping the previous key pair", "the certificate expired at");
            assertThat(ruok(ca.context(nextClient), securePort)).isEqualTo("imok");
            assertThat(ruok(alice.context(), securePort))
                    .as("its CA is removed")
                    .isEmpty();

            volume.replace(second::writePem);
            await().atMost(LIMIT).until(() -> loaded(member).reloadError() == null);
            assertThat(loaded(member).sha256()).isEqualTo(Certificates.sha256(second.certificate()));
            assertThat(loaded(member).trustedSha256()).containsExactly(Certificates.sha256(nextCa.certificate()));
            assertThat(member.get("/metrics"))
                    .contains("quorate_tls_reload_failed{use=\"client\",} 0.0")
                    .contains("{kind=\"issuer\",sha256=\"" + Certificates.sha256(nextCa.certificate()))
                    .contains("subject=\"CN=second\",use=\"client\",} "
                            + (double) second.certificate()
                                    .getNotAfter()
                                    .toInstant()
                                    .getEpochSecond());
            assertThat(ruok(nextClient.context(), securePort)).isEqualTo("imok");
            assertThat(ruok(nextCa.context(alice), securePort)).isEmpty();
            assertThat(ruok(resumable, securePort)).isEmpty();

            session.ping();
            assertThat(session.requireReply().xid()).isEqualTo(RawClient.PING_XID);
        }
    }

    /** Netty's SNI handler allocated the 16 MiB that nine bytes announced. The same kind: CVE-2026-45416. */
    @Test
    void cve_2023_34462_hugeClientHelloIsRefusedAtOnce() throws Exception {
        start("quorate.handshakeTimeoutMs=600000");
        try (var socket = plain(securePort)) {
            socket.getOutputStream().write(new byte[] {0x16, 0x03, 0x01, 0x00, 0x04, 0x01, -1, -1, -1});
            socket.getInputStream().readAllBytes();
        }
        log.awaitMessage("exceeds the maximum allowed size");
    }

    /** A fragmented ClientHello made Netty's SNI handler skip client authentication. See also CVE-2026-75596. */
    @Test
    void cve_2026_75595_fragmentedClientHelloStillNeedsACertificate() throws Exception {
        start("quorate.handshakeTimeoutMs=60000");
        assertThat(ruokInFragments(alice.context())).isEqualTo("imok");
        assertThat(ruokInFragments(ca.anonymousContext())).isEmpty();
    }

    /** Netty queued an answer to every key update, each in a large buffer that flow control did not see. */
    @Test
    void cve_2026_147405_clientThatUpdatesItsKeysWithoutReadingIsDisconnected() throws Exception {
        var member = start();
        var socket = (SSLSocket) alice.context().getSocketFactory().createSocket();
        socket.setReceiveBufferSize(4096);
        socket.setSendBufferSize(4096);
        try (var session = new RawClient(socket, member.config().ports().client(), (int) LIMIT.toMillis())) {
            assertThat(session.handshake()).isNotZero();

            assertThatIOException().isThrownBy(() -> {
                for (int update = 0; update < 40_000; update++) {
                    socket.startHandshake();
                }
            });
        }
        assertThat(ruok(alice.context(), securePort)).isEqualTo("imok");
    }

    private String ruokInFragments(SSLContext context) throws IOException {
        var socket = secure(context, securePort);
        var parameters = socket.getSSLParameters();
        parameters.setMaximumPacketSize(150);
        socket.setSSLParameters(parameters);
        return exchange(socket, "ruok");
    }

    private RunningMember start(String... lines) throws Exception {
        var files = ca.issue("CN=member", HOST).writePem(folder.resolve("tls"));
        return servers.start(
                        "member", "secureClientPort=" + securePort, pemLines("ssl.", files), String.join("\n", lines))
                .awaitServing();
    }

    private ZooKeeper connect() throws Exception {
        var config = new ZKClientConfig();
        config.setProperty(ZKClientConfig.SECURE_CLIENT, "true");
        config.setProperty(ZKClientConfig.ZOOKEEPER_CLIENT_CNXN_SOCKET, ClientCnxnSocketNetty.class.getName());
        var keys = Files.writeString(folder.resolve("alice.pem"), alice.keyPem() + alice.certificatePem());
        config.setProperty("zookeeper.ssl.keyStore.location", keys.toString());
        config.setProperty(
                "zookeeper.ssl.trustStore.location",
                Files.writeString(folder.resolve("ca.pem"), ca.pem()).toString());
        var connected = new CountDownLatch(1);
        var client = new ZooKeeper("localhost:" + securePort, 40_000, event -> connected.countDown(), config);
        assertThat(connected.await(LIMIT.toSeconds(), TimeUnit.SECONDS)).isTrue();
        return client;
    }

    private static String ruok(SSLContext context, int port) throws IOException {
        return exchange(secure(context, port), "ruok");
    }

    private static TlsStatus status(RunningMember member) throws Exception {
        return Objects.requireNonNull(AdminJson.readResponse(member.get(Routes.STATUS), MemberStatus.class)
                .tls());
    }

    private static TlsStatus.Loaded loaded(RunningMember member) throws Exception {
        return Objects.requireNonNull(status(member).client());
    }

    /** A directory that changes as a mounted Secret does: all files at once, through the link {@code ..data}. */
    private record SecretVolume(Path directory) {
        interface Content {
            void writeTo(Path files) throws IOException;
        }

        void replace(Content content) throws IOException {
            var files = Files.createTempDirectory(Files.createDirectories(directory), "..version");
            content.writeTo(files);
            var next = Files.createSymbolicLink(directory.resolve("..data_tmp"), files.getFileName());
            Files.move(next, directory.resolve("..data"), StandardCopyOption.ATOMIC_MOVE);
            for (var name : List.of("tls.crt", "tls.key", "ca.crt")) {
                if (!Files.isSymbolicLink(directory.resolve(name))) {
                    Files.createSymbolicLink(directory.resolve(name), Path.of("..data", name));
                }
            }
        }
    }
}
