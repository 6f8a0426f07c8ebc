package dev.quorate.ensemble;

import static dev.quorate.testkit.InProcessMembers.LIMIT;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import ch.qos.logback.classic.Level;
import dev.quorate.ensemble.lifecycle.GracefulShutdown;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.ConnectException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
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
    private final List<RawClient> clients = new ArrayList<>();
    private final CapturedLog log = new CapturedLog(GracefulShutdown.class.getName(), Level.INFO);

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
    void memberAcceptsNoFurtherClientAndServesThoseThatItStillHas() throws Exception {
        try (var ensemble = new TestEnsemble(folder, 3, "maxClientCnxns=0")) {
            RunningMember member = restartWithoutDrainSetting(ensemble);
            connect(ensemble, CROWD);

            var closing = CompletableFuture.runAsync(() -> ensemble.stop(1));
            await().atMost(LIMIT).until(() -> member.observe().traffic().connections() < CROWD * 9 / 10);

            assertThatThrownBy(() -> connect(ensemble, 1)).isInstanceOf(ConnectException.class);
            clients.getFirst().send(RawClient.request(1, 3));
            assertThat(clients.getFirst().requireReply().xid()).isOne();
            assertThat(closing).succeedsWithin(LIMIT);
            assertThat(log.contains("Disconnecting " + CROWD + " clients")).isTrue();
        }
    }

    @ParameterizedTest
    @CsvSource({"few clients, 3, 50", "no peers, 1, 80", "no quorum, 2, 80", "explicit drainMs, 3, 80"})
    void memberStopsAtOnceWith(String reason, int members, int connections) throws Exception {
        try (var ensemble = new TestEnsemble(folder, members, "maxClientCnxns=0", "quorate.noQuorumLimitMs=60000")) {
            if (!reason.equals("explicit drainMs")) {
                restartWithoutDrainSetting(ensemble);
            }
            connect(ensemble, connections);
            if (reason.equals("no quorum")) {
                ensemble.stop(2);
                await().atMost(LIMIT).until(() -> !ensemble.isInSync(1));
            }

            ensemble.stop(1);

            assertThat(log.contains("Disconnecting")).isFalse();
        }
    }

    private static RunningMember restartWithoutDrainSetting(TestEnsemble ensemble) throws Exception {
        ensemble.stop(1);
        ensemble.useDefaultDrain();
        ensemble.start(1);
        ensemble.awaitServing();
        return ensemble.member(1);
    }

    private void connect(TestEnsemble ensemble, int count) throws IOException {
        for (int i = 0; i < count; i++) {
            clients.add(new RawClient(ensemble.socketAddress(1)));
            clients.getLast().handshake(RawClient.Session.NONE, 60_000, 0);
        }
    }
}
