package dev.quorate.ensemble;

import static dev.quorate.testkit.InProcessMembers.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import dev.quorate.ensemble.lifecycle.GracefulShutdown;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.TestCa;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import javax.net.ssl.SSLContext;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests when and how a member that shuts down disconnects its clients gradually. */
@Tag("integration")
class PacedShutdownTest {
    private static final int CROWD = 200;
    private static final int SESSION_TIMEOUT_MS = 60_000;

    private final List<RawClient> clients = new ArrayList<>();
    private final CapturedLog log = new CapturedLog(GracefulShutdown.class.getName(), Level.INFO);
    private final TestCa ca = new TestCa("ca");
    private final SSLContext clientTls = ca.issue("CN=client").context();

    @TempDir
    Path folder;

    @AfterEach
    void closeAll() throws IOException {
        log.close();
        for (RawClient client : clients) {
            client.close();
        }
    }

    @Test
    void memberClosesTlsConnectionsGraduallyAndTakesTheirClientsBack() throws Exception {
        try (var ensemble = start(3)) {
            RunningMember member = restartWithoutDrainSetting(ensemble);
            connect(ensemble, false, 1);
            connect(ensemble, true, CROWD - 1);
            RawClient first = open(ensemble, true);
            var session = first.handshake(RawClient.Session.NONE, SESSION_TIMEOUT_MS - 1, 0);

            var closing = CompletableFuture.runAsync(() -> ensemble.stop(1));
            assertThat(first.receive()).isNull();
            RawClient returned = open(ensemble, true);
            assertThat(returned.handshake(session, SESSION_TIMEOUT_MS - 1, 0).id())
                    .isEqualTo(session.id());
            int afterReturn = member.observe().traffic().connections();
            await().atMost(LIMIT).until(() -> member.observe().traffic().connections() < afterReturn - 10);

            for (RawClient client : List.of(returned, clients.getFirst())) {
                client.send(RawClient.request(1, 3));
                assertThat(client.requireReply().xid()).isOne();
            }
            assertThat(closing).succeedsWithin(LIMIT);
            assertThat(log.contains("Disconnecting " + CROWD + " TLS clients")).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({
        "few clients, 3, 50",
        "plaintext, 3, 200",
        "no peers, 1, 80",
        "no quorum without it, 2, 80",
        "a peer that is down, 3, 80",
        "explicit drainMs, 3, 80"
    })
    void memberStopsAtOnceWith(String reason, int members, int connections) throws Exception {
        try (var ensemble = start(members)) {
            if (!reason.equals("explicit drainMs")) {
                restartWithoutDrainSetting(ensemble);
            }
            connect(ensemble, !reason.equals("plaintext"), connections);
            if (reason.equals("a peer that is down")) {
                ensemble.stop(2);
            }

            ensemble.stop(1);

            assertThat(log.contains("Disconnecting")).isFalse();
        }
    }

    @Test
    void memberStopsAtOnceWhileAVoterThatTheQuorumNeedsShutsDown() throws Exception {
        try (var ensemble = start(3)) {
            ensemble.stop(2);
            ensemble.configure("quorate.drainMs=600000");
            ensemble.start(2);
            ensemble.awaitServing();
            restartWithoutDrainSetting(ensemble);
            connect(ensemble, true, 80);
            CompletableFuture<Void> draining;
            try (var lastClient = new RawClient(ensemble.socketAddress(2))) {
                lastClient.handshake(RawClient.Session.NONE, SESSION_TIMEOUT_MS, 0);
                RunningMember second = ensemble.member(2);
                draining = CompletableFuture.runAsync(() -> ensemble.stop(2));
                await().atMost(LIMIT).until(() -> second.observe().shuttingDown());

                ensemble.stop(1);
            }

            assertThat(draining).succeedsWithin(LIMIT);
            assertThat(log.contains("Disconnecting")).isFalse();
        }
    }

    private TestEnsemble start(int members) throws Exception {
        Path files = ca.issue("CN=member", "127.0.0.1").writePem(folder.resolve("tls"));
        return new TestEnsemble(
                folder,
                members,
                "maxClientCnxns=0",
                "quorate.noQuorumLimitMs=60000",
                "client.portUnification=true",
                "quorate.ssl.certFile=" + files.resolve("tls.crt"),
                "quorate.ssl.keyFile=" + files.resolve("tls.key"),
                "quorate.ssl.caFile=" + files.resolve("ca.crt"));
    }

    private static RunningMember restartWithoutDrainSetting(TestEnsemble ensemble) throws Exception {
        ensemble.stop(1);
        ensemble.useDefaultDrain();
        ensemble.start(1);
        ensemble.awaitServing();
        return ensemble.member(1);
    }

    private void connect(TestEnsemble ensemble, boolean tls, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            open(ensemble, tls).handshake(RawClient.Session.NONE, SESSION_TIMEOUT_MS, 0);
        }
    }

    private RawClient open(TestEnsemble ensemble, boolean tls) throws IOException {
        Socket socket = tls ? clientTls.getSocketFactory().createSocket() : new Socket();
        clients.add(new RawClient(socket, ensemble.socketAddress(1), (int) LIMIT.toMillis()));
        return clients.getLast();
    }
}
