package dev.quorate.cli.backup;

import static dev.quorate.cli.backup.Clients.connect;
import static dev.quorate.cli.backup.Clients.createZnode;
import static dev.quorate.cli.backup.Clients.line;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminClient;
import dev.quorate.cli.Cli;
import dev.quorate.ensemble.InProcessEnsemble;
import dev.quorate.testkit.RawClient;
import dev.quorate.testkit.Relay;
import dev.quorate.testkit.TcpServer;
import dev.quorate.testkit.ZooKeeperClients;
import java.io.EOFException;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.Collectors;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException.ConnectionLossException;
import org.apache.zookeeper.Watcher.Event.KeeperState;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.ZooKeeper;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Backs up ensembles of three members, and restores them as new ones on the same addresses. */
@Tag("integration")
class BackupRestoreTest {
    private static final List<Integer> IDS = List.of(1, 2, 3);

    @TempDir
    Path folder;

    private Path backup() {
        return folder.resolve("my backup.qbk");
    }

    private void destroy(InProcessEnsemble ensemble) throws IOException {
        ensemble.ids().forEach(ensemble::stop);
        for (int id : IDS) {
            Clients.deleteContent(ensemble.dataDir(id));
        }
    }

    private void restore(Path backup, int id) {
        Path config = folder.resolve("zoo-" + id + ".cfg");
        new Cli().ok(line("restore", backup, "--config", config, "--id", id, "--cluster-id", "restored"));
    }

    private void replaceWithRestored(InProcessEnsemble ensemble) throws Exception {
        destroy(ensemble);
        for (int id : IDS) {
            restore(backup(), id);
            ensemble.start(id);
        }
        ensemble.awaitServing();
    }

    @Test
    void backupUnderLoadSurvivesTheLossOfItsSourceAndRestoresTheModel() throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 3, "snapCount=100")) {
            var lost = new AtomicInteger();
            long epoch = ensemble.status(1).epoch();
            int leader = ensemble.leader();
            var epochAtLoss = new AtomicLong();
            var relays = new ArrayList<TcpServer>();
            for (int id : IDS) {
                relays.add(Relay.cutting(ensemble.adminAddress(id), 300_000, () -> {
                    boolean first = lost.compareAndSet(0, id);
                    if (first) {
                        epochAtLoss.set(ensemble.status(id).epoch());
                    }
                    // After an election, the backup may read from the member that the load needs.
                    if (first && id != leader) {
                        ensemble.stop(id);
                    }
                    return first;
                }));
            }
            String endpoints = relays.stream().map(TcpServer::address).collect(Collectors.joining(","));
            SortedMap<String, String> model;
            try (var client = connect(ensemble.clientAddress(leader));
                    var load = new WriteLoad(client)) {
                createZnode(client, "/large", "x".repeat(600_000));
                load.awaitMoreWrites();
                long acknowledged = load.lastAcknowledgedZxid();
                Cli.Run run = ensemble.cli().ok(line("backup", backup(), "-e", endpoints, "-o", "json"));
                long zxid = Long.decode(run.json().get("zxid").asText());
                load.awaitMoreWrites();

                assertThat(run.err()).contains("Cannot read the history of", "Trying");
                assertThat(lost.get()).isNotZero();
                if (epochAtLoss.get() == epoch) {
                    assertThat(lost.get()).as("a follower is asked first").isNotEqualTo(leader);
                }
                assertThat(zxid).isGreaterThan(acknowledged).isLessThan(load.lastAcknowledgedZxid());
                model = load.modelAt(zxid);
            } finally {
                relays.forEach(TcpServer::close);
            }

            replaceWithRestored(ensemble);

            try (var client = connect(ensemble.clientAddress(1))) {
                var restored = new TreeMap<String, @Nullable String>();
                ZooKeeperClients.read(client, "/load").forEach((path, seen) -> restored.put(path, seen.data()));
                assertThat(restored).isEqualTo(model);
            }
        }
    }

    @Test
    void restoredEnsembleKeepsStatsDropsSessionsAndAdmitsClientsOfTheOriginal() throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 3, "extendedTypesEnabled=true")) {
            var expired = new CountDownLatch(1);
            ZooKeeper old = connect(ensemble.clientAddress(1));
            old.addAuthInfo("digest", Clients.bytes("app:secret"));
            createZnode(old, "/app", "config");
            old.setData("/app", Clients.bytes("changed"), 0);
            old.create("/app/private", null, ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            old.create("/app/ttl", null, ZooDefs.Ids.OPEN_ACL_UNSAFE, CreateMode.PERSISTENT_WITH_TTL, null, 3_600_000);
            createZnode(old, "/app/queue", "");
            old.delete(createZnode(old, "/app/queue/item-", "", CreateMode.PERSISTENT_SEQUENTIAL), -1);
            createZnode(old, "/lock", "", CreateMode.EPHEMERAL);
            var before = ZooKeeperClients.read(old, "/app");
            String original = ensemble.status(1).clusterId();
            assertThat(ensemble.cli()
                            .ok(line("backup", backup(), "-o", "json"))
                            .json()
                            .get("sessions")
                            .asInt())
                    .isEqualTo(1);
            // The original goes on to later zxids and epochs, which its client sees.
            handOver(ensemble);
            createZnode(old, "/later", "");
            old.register(event -> {
                if (event.getState() == KeeperState.Expired) {
                    expired.countDown();
                }
            });
            long seenZxid = old.exists("/later", false).getCzxid();

            replaceWithRestored(ensemble);

            assertThat(expired.await(60, TimeUnit.SECONDS))
                    .as("the old client learns of the expiry")
                    .isTrue();
            old.close();
            assertThat(isAdmitted(ensemble, seenZxid)).isTrue();
            assertThat(isAdmitted(ensemble, Long.MAX_VALUE)).isFalse();
            assertThat(ensemble.status(1).clusterId()).isEqualTo("restored").isNotEqualTo(original);
            try (var client = connect(ensemble.clientAddress(3))) {
                client.addAuthInfo("digest", Clients.bytes("app:secret"));
                assertThat(ZooKeeperClients.read(client, "/app")).isEqualTo(before);
                assertThat(client.getChildren("/", false)).containsExactlyInAnyOrder("app", "zookeeper");
                assertThat(createZnode(client, "/app/queue/item-", "", CreateMode.PERSISTENT_SEQUENTIAL))
                        .isEqualTo("/app/queue/item-0000000001");
            }
        }
    }

    /** Asks again if an election comes between, until the leader has a later epoch. */
    private static void handOver(InProcessEnsemble ensemble) {
        long epoch = ensemble.status(ensemble.leader()).epoch();
        try (var admin = new AdminClient()) {
            await().atMost(Clients.LIMIT).ignoreExceptions().until(() -> {
                int leader = ensemble.leader();
                boolean done = ensemble.status(leader).epoch() > epoch;
                if (!done) {
                    admin.handOver(URI.create("http://" + ensemble.adminAddress(leader)), InProcessEnsemble.TOKEN)
                            .join();
                }
                return done;
            });
        }
        ensemble.awaitServing();
    }

    /** Asks member 2 for a new session as a client that has seen this zxid. */
    private static boolean isAdmitted(InProcessEnsemble ensemble, long seenZxid) throws IOException {
        ensemble.awaitServing();
        try (var client = new RawClient(ensemble.socketAddress(2))) {
            return client.handshake(RawClient.Session.NONE, 30_000, seenZxid).id() != 0;
        } catch (EOFException refused) {
            return false;
        }
    }

    @Test
    void membersThatStartEmptyOrFromAnotherBackupNeverOutvoteTheRestoredOnes() throws Exception {
        try (var ensemble = new InProcessEnsemble(folder, 3)) {
            Path other = folder.resolve("other.qbk");
            try (var client = connect(ensemble.clientAddress(1))) {
                createZnode(client, "/app", "wanted");
                ensemble.cli().ok(line("backup", backup()));
                client.setData("/app", Clients.bytes("other"), -1);
                ensemble.cli().ok(line("backup", other));
            }
            destroy(ensemble);
            restore(backup(), 1);
            // The members must outlast their timeouts while the test checks that none serves.
            ensemble.configure("quorate.peerTimeoutMs=500");
            for (int id : IDS) {
                ensemble.start(id);
            }
            await().atMost(Clients.LIMIT)
                    .until(() ->
                            ensemble.status(2).founded() && ensemble.status(3).founded());
            await().during(Duration.ofSeconds(1))
                    .atMost(Clients.LIMIT)
                    .until(() ->
                            IDS.stream().noneMatch(id -> ensemble.status(id).isServing()));

            // Once a majority has the backup, the empty member receives the tree.
            replaceData(ensemble, 2, backup());
            assertServes(ensemble, 3, "wanted");

            destroy(ensemble);
            ensemble.configure(InProcessEnsemble.PEER_TIMEOUT);
            for (int id : IDS) {
                restore(id == 3 ? other : backup(), id);
                ensemble.start(id);
            }
            assertServes(ensemble, 3, "wanted");
        }
    }

    private void replaceData(InProcessEnsemble ensemble, int id, Path backup) throws Exception {
        ensemble.stop(id);
        Clients.deleteContent(ensemble.dataDir(id));
        restore(backup, id);
        ensemble.start(id);
    }

    private static void assertServes(InProcessEnsemble ensemble, int id, String data) throws Exception {
        ensemble.awaitServing();
        try (var client = connect(ensemble.clientAddress(id))) {
            // An election may disconnect the client.
            byte[] served = await().atMost(Clients.LIMIT)
                    .ignoreException(ConnectionLossException.class)
                    .until(() -> client.getData("/app", false, null), Objects::nonNull);
            assertThat(served).isEqualTo(Clients.bytes(data));
        }
    }
}
