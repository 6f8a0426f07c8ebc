package dev.quorate.ensemble;

import static dev.quorate.ensemble.TlsTests.HOST;
import static dev.quorate.ensemble.TlsTests.LIMIT;
import static dev.quorate.ensemble.TlsTests.exchange;
import static dev.quorate.ensemble.TlsTests.pemLines;
import static dev.quorate.ensemble.TlsTests.secure;
import static dev.quorate.ensemble.TlsTests.stallHandshake;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import dev.quorate.ensemble.server.Server;
import dev.quorate.testkit.Credential;
import dev.quorate.testkit.FreePorts;
import dev.quorate.testkit.TestCa;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import jdk.jfr.Recording;
import jdk.jfr.consumer.RecordingFile;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests TLS between running members. */
@Tag("integration")
class PeerTlsTest {
    private static final String TLS_ONLY = "sslQuorum=true";
    private static final String DIALS_PLAIN = "portUnification=true";
    private static final String DIALS_TLS = TLS_ONLY + "\n" + DIALS_PLAIN;

    private final TestCa ca = new TestCa("ca");

    @AutoClose
    private final CapturedLog log = new CapturedLog("dev.quorate.ensemble", Level.WARN);

    private final Path folder;

    @AutoClose
    private final TestEnsemble servers;

    private final List<Integer> peerPorts = new ArrayList<>();
    private final List<String> serverLines = new ArrayList<>();

    PeerTlsTest(@TempDir Path folder) {
        this.folder = folder;
        this.servers = new TestEnsemble(folder);
    }

    @Test
    void rollingRestartsSwitchTlsOnAndOffWithoutLosingASession() throws Exception {
        addServerLines(HOST, HOST, HOST);
        var credential = ca.issue("CN=member", HOST);
        var members = new ArrayList<RunningMember>();
        for (int id = 1; id <= 3; id++) {
            members.add(start(id, credential, ""));
        }
        members.forEach(RunningMember::awaitServing);
        var addresses =
                members.stream().map(member -> member.config().clientAddress()).toList();
        try (var clients = new TestClients()) {
            var client = clients.connect(String.join(",", addresses));
            client.create("/session", new byte[0], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            for (var mode : List.of(DIALS_PLAIN, DIALS_TLS, TLS_ONLY, DIALS_TLS, DIALS_PLAIN, "")) {
                for (int id = 1; id <= 3; id++) {
                    servers.stop(members.get(id - 1));
                    members.set(id - 1, start(id, credential, mode));
                    members.forEach(RunningMember::awaitServing);
                }
            }
            await().atMost(LIMIT).ignoreExceptions().until(() -> client.exists("/session", false) != null);
        }
    }

    @Test
    void joinerWithItsOwnCertificateReceivesALargeTreeAndVotes() throws Exception {
        addServerLines(HOST);
        var first = start(1, ca.issue("CN=first", HOST), TLS_ONLY + "\nstandaloneEnabled=false")
                .awaitServing();
        try (var clients = new TestClients()) {
            var client = clients.connect(first.config().clientAddress());
            for (int i = 0; i < 8; i++) {
                client.create("/" + i, new byte[1_000_000], ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            addServerLines("localhost");
            var joiner = start(2, ca.issue("CN=second", "localhost"), TLS_ONLY);
            first.reconfig("{\"add\": [\"" + serverLines.getLast() + "\"]}");
            client.setData("/0", new byte[1], -1);
            assertThat(joiner.awaitServing().observe().status().tree().dataBytes())
                    .isGreaterThan(7_000_000);
        }
    }

    @ParameterizedTest
    @CsvSource({
        "wrong CA, no trusted CA has issued the certificate",
        "expired, the certificate has expired",
        "wrong host, has no subject alternative name for",
        "plain text, 'it sent plain text, but this port accepts only TLS'"
    })
    void memberWithBadCertificateGetsNoLink(String fault, String warning) throws Exception {
        addServerLines(HOST, "localhost");
        var credential = switch (fault) {
            case "wrong CA" -> {
                var other = new TestCa("other").issue("CN=member", "localhost");
                yield new Credential(other.certificate(), other.key(), ca);
            }
            case "expired" ->
                ca.request("CN=member").hosts("localhost").expired().issue();
            default -> ca.issue("CN=localhost", HOST); // member 1's host, and its own only as common name
        };
        var good = start(1, ca.issue("CN=member", HOST), TLS_ONLY);
        var bad = start(2, credential, fault.equals("plain text") ? "" : TLS_ONLY);
        log.awaitMessage("Closed the peer connection", warning);
        assertThat(good.observe().isServing()).isFalse();

        servers.stop(bad);
        start(2, ca.issue("CN=member", "localhost"), TLS_ONLY).awaitServing();
    }

    /** The address of member 2 is 127.0.0.1, whose reverse lookup gives the name in its certificate. */
    @Test
    void cve_2026_24281_reverseLookupDoesNotMakeACertificateValid() throws Exception {
        assertHostIsChecked(TLS_ONLY + "\nssl.quorum.allowReverseDnsLookup=true", ca.issue("CN=member", "localhost"));
    }

    @ParameterizedTest
    @ValueSource(strings = {TLS_ONLY + "\nfips-mode=true", TLS_ONLY + "\nfips-mode=false", DIALS_TLS})
    void cve_2026_59969_hostIsCheckedInEveryMode(String mode) throws Exception {
        assertHostIsChecked(mode, ca.issue("CN=member", "localhost"));
    }

    /** ZooKeeper skipped its check of a peer whose identity had no host. The same kind: CVE-2018-8012. */
    @Test
    void cve_2023_44981_certificateWithoutAnyHostIsRefused() throws Exception {
        assertHostIsChecked(TLS_ONLY + "\n" + peerKey(), ca.issue("O=" + HOST));
    }

    @Test
    void commonNameOfAnotherHostIsRefused() throws Exception {
        assertHostIsChecked(TLS_ONLY + "\n" + peerKey(), ca.issue("CN=localhost"));
    }

    @Test
    void commonNameCountsWithoutAlternativeNames() throws Exception {
        addServerLines(HOST);
        var first = start(1, ca.issue("CN=" + HOST), TLS_ONLY + "\nstandaloneEnabled=false")
                .awaitServing();
        addServerLines("localhost");
        var joiner = start(2, ca.issue("CN=localhost, O=Example"), TLS_ONLY);
        first.reconfig("{\"add\": [\"" + serverLines.getLast() + "\"]}");
        joiner.awaitServing();
    }

    @Test
    void unlistedCertificateGetsNoProtectedDataUntilItIsAdded() throws Exception {
        var first = startWithClosedZnode();
        addServerLines("localhost");
        var joiner = start(2, ca.issue("CN=second", "localhost"), TLS_ONLY);
        log.awaitMessage("Member 1 sends no data to this server", "no peer key");
        assertThat(joiner.observe().status().peer().lastLoggedZxid()).isZero();

        first.reconfig("{\"add\": [\"" + serverLines.getLast() + "\"]}");
        joiner.awaitServing();
    }

    /** The line is not in the configuration, against which a handshake checks the certificate. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void listedIdGetsNoProtectedDataWithTheCertificateOfAnotherHost(boolean byReconfig) throws Exception {
        var first = startWithClosedZnode();
        String line = "server.2=127.0.0.2:%d:1;%d".formatted(FreePorts.next(), FreePorts.next());
        if (!byReconfig) {
            servers.stop(first);
            first = start(1, ca.issue("CN=first", HOST), TLS_ONLY + "\n" + line).awaitServing();
        }
        var other = start(2, ca.issue("CN=application", HOST), TLS_ONLY + "\nclientPort=0");
        log.awaitMessage("Sending no data to server 2");
        if (byReconfig) {
            assertThat(first.post("/v1/reconfig", "{\"add\": [\"" + line + "\"]}")
                            .body())
                    .contains("NewConfigNoQuorum");
        }
        assertThat(other.observe().status().peer().lastLoggedZxid()).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void unlistedCertificateJoinsAnOpenTreeOrWithTheKey(boolean hasKey) throws Exception {
        addServerLines(HOST);
        String settings = TLS_ONLY + "\nstandaloneEnabled=false\n"
                + (hasKey ? peerKey() + "\nenforce.auth.enabled=true\nenforce.auth.schemes=digest" : "");
        start(1, ca.issue("CN=first", HOST), settings).awaitServing();
        var learner = start(2, ca.issue("CN=second", HOST), settings + "\nclientPort=0");
        assertThat(learner.awaitServing().observe().status().peer().leader()).isEqualTo(1);
    }

    private RunningMember startWithClosedZnode() throws Exception {
        addServerLines(HOST);
        var first = start(1, ca.issue("CN=first", HOST), TLS_ONLY + "\nstandaloneEnabled=false")
                .awaitServing();
        try (var clients = new TestClients()) {
            clients.connect(first.config().clientAddress())
                    .create("/closed", new byte[1], ZooDefs.Ids.READ_ACL_UNSAFE, CreateMode.PERSISTENT);
        }
        return first;
    }

    @Test
    void hostCheckCanBeTurnedOff() throws Exception {
        addServerLines(HOST, HOST);
        var settings = TLS_ONLY + "\nssl.quorum.hostnameVerification=false";
        start(1, ca.issue("CN=member"), settings);
        start(2, ca.issue("CN=member"), settings).awaitServing();
    }

    @Test
    void connectionWithoutAFittingCertificateReceivesNothing() throws Exception {
        addServerLines(HOST, HOST);
        start(1, ca.issue("CN=member", HOST), TLS_ONLY);
        int port = peerPorts.getFirst();
        await().atMost(LIMIT)
                .until(() -> !exchange(secure(ca.issue("CN=member", HOST).context(), port), "hello")
                        .isEmpty());
        assertThat(exchange(secure(ca.issue("CN=other", "127.0.0.9").context(), port), "hello"))
                .isEmpty();
        log.awaitMessage("none of these has the address");
        assertThat(exchange(secure(ca.anonymousContext(), port), "hello")).isEmpty();
    }

    @Test
    void stalledHandshakesAreClosedInBothDirections() throws Exception {
        addServerLines(HOST, HOST);
        try (var silentPeer = new ServerSocket(peerPorts.getLast(), 50, InetAddress.getLoopbackAddress())) {
            start(1, ca.issue("CN=member", HOST), TLS_ONLY + "\nquorate.handshakeTimeoutMs=500");
            log.awaitMessage("member 2 at", ":" + silentPeer.getLocalPort(), "did not complete within 500 ms");
            stallHandshake(peerPorts.getFirst());
            log.awaitMessage("connection with /" + HOST, "did not complete within 500 ms");
        }
    }

    /** The JDK reports each completed handshake and each certificate validation on the thread that performs it. */
    @Test
    void noHandshakeRunsOnTheLoop() throws Exception {
        addServerLines(HOST, HOST);
        var credential = ca.issue("CN=member", HOST);
        var settings = String.join(
                "\n",
                TLS_ONLY,
                "quorate.networkThreads=1",
                "client.portUnification=true",
                pemLines("ssl.", credential.writePem(folder.resolve("client"))));
        var events = folder.resolve("events.jfr");
        try (var recording = new Recording()) {
            recording.enable("jdk.TLSHandshake");
            recording.enable("jdk.X509Validation");
            recording.start();
            start(1, credential, settings);
            var member = start(2, credential, settings).awaitServing();
            assertThat(exchange(
                            secure(
                                    credential.context(),
                                    member.config().ports().client().getPort()),
                            "ruok"))
                    .isEqualTo("imok");
            recording.dump(events);
        }
        assertThat(RecordingFile.readAllEvents(events))
                .extracting(event -> event.getThread().getJavaName().replaceAll("[-\\d]+$", ""))
                .contains("tls-quorum", "tls-client")
                .doesNotContain("loop");
    }

    @Test
    void loneMemberYieldsOnlyToACertificateForTheListedHost() throws Exception {
        var right = ca.issue("CN=member", HOST);
        String settings = TLS_ONLY + "\n" + peerKey();
        for (int id = 1; id <= 2; id++) {
            servers.stop(start(id, right, settings + "\nclientPort=0").awaitServing());
        }
        addServerLines(HOST, HOST);
        var yielded = new CompletableFuture<Server.Restart>();
        start(2, right, settings).awaitServing().server().onRestartRequired(yielded::complete);
        var impostor = start(1, ca.issue("CN=other", "other.invalid"), settings);
        log.awaitMessage(
                "Closed the peer connection with member 1", ":" + peerPorts.getFirst() + ":", "no subject alternative");
        servers.stop(impostor);
        assertThat(yielded).isNotDone();
        start(1, right, settings);
        assertThat(yielded).succeedsWithin(LIMIT);
    }

    /** The learner's connection comes from 127.0.0.1, for which its certificate is not valid. */
    @Test
    void standaloneMemberAcceptsTheCertificateOfAListedHost() throws Exception {
        var own = ca.issue("CN=first", HOST);
        var alone = start(1, own, TLS_ONLY + "\nclientPort=0");
        await().atMost(LIMIT).until(() -> alone.observe().status().tree().appliedZxid() != 0);
        servers.stop(alone);
        addServerLines(HOST, "127.0.0.2");
        start(1, own, TLS_ONLY).awaitServing();
        var learner = start(2, ca.issue("CN=second", "127.0.0.2"), TLS_ONLY).awaitServing();
        assertThat(learner.observe().status().peer().leader()).isEqualTo(1);
    }

    /** Both directions must refuse: the members dial each other, and one link would give them a quorum. */
    private void assertHostIsChecked(String settings, Credential wrong) throws Exception {
        addServerLines(HOST, HOST);
        var good = start(1, ca.issue("CN=member", HOST), settings);
        start(2, wrong, settings);
        log.awaitMessage(
                "Closed the peer connection with member 2", ":" + peerPorts.getLast() + ":", "no subject alternative");
        log.awaitMessage("Member 1 refused the connection", "has no subject alternative name for");
        assertThat(good.observe().isServing()).isFalse();
    }

    private String peerKey() throws IOException {
        return "quorate.peerKeyFile=" + Files.writeString(folder.resolve("peer.key"), "sixteen bytes or more");
    }

    private void addServerLines(String... hosts) {
        for (var host : hosts) {
            peerPorts.add(FreePorts.next());
            serverLines.add(
                    "server.%d=%s:%d:1;%d".formatted(peerPorts.size(), host, peerPorts.getLast(), FreePorts.next()));
        }
    }

    private RunningMember start(int id, Credential credential, String settings) throws Exception {
        var name = "member" + id;
        servers.writeMyId(name, id);
        return servers.start(
                name,
                String.join("\n", serverLines),
                pemLines("ssl.quorum.", credential.writePem(folder.resolve("tls" + id))),
                settings);
    }
}
