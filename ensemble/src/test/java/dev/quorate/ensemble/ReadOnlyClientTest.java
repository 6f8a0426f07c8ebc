package dev.quorate.ensemble;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.testkit.RawClient;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.Op;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.apache.zookeeper.client.FourLetterWordMain;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests read-only mode with real members and ZooKeeper's client. */
@Tag("integration")
class ReadOnlyClientTest {
    private static final Duration LIMIT = Duration.ofSeconds(60);
    private static final byte[] DATA = {1, 2, 3};

    @TempDir
    Path folder;

    private TestEnsemble startPair() throws Exception {
        return new TestEnsemble(folder, 2, "readonlymode.enabled=true", "quorate.noQuorumLimitMs=300");
    }

    private static String word(TestEnsemble ensemble, String word) throws Exception {
        var address = ensemble.socketAddress(1);
        return FourLetterWordMain.send4LetterWord("127.0.0.1", address.getPort(), word);
    }

    @Test
    void clientReadsWithoutAQuorumAndWritesOnceItIsBack() throws Exception {
        try (var ensemble = startPair()) {
            try (var clients = new TestClients()) {
                clients.connect(ensemble.clientAddress(1))
                        .create("/a", DATA, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            }
            ensemble.stop(2);
            await().atMost(LIMIT).until(() -> ensemble.observe(1).isReadOnly());
            assertThat(word(ensemble, "isro")).isEqualToIgnoringNewLines("ro");
            assertThat(word(ensemble, "srvr")).contains("Mode: read-only\n");
            assertThat(word(ensemble, "mntr")).contains("zk_server_state\tread-only\n");

            var client = new ZooKeeper(ensemble.clientAddress(1), TestClients.SESSION_TIMEOUT_MS, event -> {}, true);
            try {
                await().atMost(LIMIT).until(() -> client.getState() == ZooKeeper.States.CONNECTEDREADONLY);
                assertThat(client.getData("/a", false, null)).isEqualTo(DATA);
                assertThatThrownBy(() -> client.delete("/a", -1))
                        .isInstanceOf(KeeperException.NotReadOnlyException.class);
                assertThatThrownBy(() -> client.multi(List.of(Op.check("/a", -1))))
                        .isInstanceOf(KeeperException.NotReadOnlyException.class);

                ensemble.start(2);
                await().atMost(LIMIT).until(() -> client.getState() == ZooKeeper.States.CONNECTED);
                assertThat(client.getSessionId()).isPositive();
                client.delete("/a", -1);
            } finally {
                client.close();
            }
        }
    }

    @Test
    void memberThatRestartedWithoutAQuorumRefuses() throws Exception {
        try (var ensemble = startPair()) {
            ensemble.stop(2);
            ensemble.stop(1);
            ensemble.start(1);
            await().atMost(LIMIT)
                    .until(() -> ensemble.observe(1).status().identity().uptimeMs() > 1_000);

            assertThat(ensemble.observe(1).isReadOnly()).isFalse();
            try (var client = new RawClient(ensemble.socketAddress(1))) {
                byte[] readOnly = RawClient.connectRequest();
                readOnly[readOnly.length - 1] = 1;
                client.send(readOnly);
                assertThat(client.receive()).isNull();
            }
        }
    }
}
