package dev.quorate.ensemble;

import static dev.quorate.testkit.InProcessMembers.LIMIT;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.admin.AdminJson;
import dev.quorate.admin.MemberStatus;
import dev.quorate.admin.diagnosis.Health;
import dev.quorate.admin.diagnosis.Problem;
import dev.quorate.ensemble.server.Server;
import dev.quorate.testkit.ZooKeeperClients;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.ZooKeeper;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests members that have each had clients alone, and then get the same server lines. */
@Tag("integration")
class SeparateTreesTest {
    @AutoClose
    private final TestEnsemble servers;

    SeparateTreesTest(@TempDir Path folder) {
        servers = new TestEnsemble(folder);
    }

    @Test
    void treesWithZnodesRefuseClientsUntilOneIsStopped() throws Exception {
        useAlone(1, true);
        useAlone(2, true);
        servers.configure(servers.serverLine(1), servers.serverLine(2), servers.serverLine(3));
        servers.start(1);
        servers.start(3);
        servers.awaitServing();
        try (var holder = connect(1);
                var onLearner = connect(3)) {
            holder.create("/lock", null, OPEN_ACL_UNSAFE, CreateMode.EPHEMERAL);
            servers.start(2);
            await().atMost(LIMIT).until(() -> !isConnected(holder) && !isConnected(onLearner));
            await().atMost(LIMIT)
                    .during(Duration.ofSeconds(2))
                    .until(() -> !isConnected(holder) && !isConnected(onLearner));
            for (int id : servers.ids()) {
                assertThat(servers.member(id).get("/readyz")).contains("separate trees");
            }
            assertThat(Health.seenBy(AdminJson.readResponse(servers.member(1).get("/v1/status"), MemberStatus.class)))
                    .filteredOn(problem -> problem.code() == Problem.Code.SeparateTrees)
                    .singleElement()
                    .satisfies(problem -> assertThat(problem.message()).contains(servers.serverLine(2)));

            servers.stop(2);
            await().atMost(LIMIT).until(() -> isConnected(holder));
            assertThat(holder.exists("/lock", false).getEphemeralOwner()).isEqualTo(holder.getSessionId());
        }
    }

    @Test
    void emptiedTreeYieldsWhileTheOtherServes() throws Exception {
        useAlone(1, false);
        useAlone(2, true);
        servers.configure(servers.serverLine(1), servers.serverLine(2));
        servers.start(2);
        try (var client = connect(2)) {
            assertThat(startAndWatch(1)).succeedsWithin(LIMIT);
            assertThat(client.exists("/of-2", false)).isNotNull();
        }
    }

    @Test
    void treeThatIsEmptyBetweenTwoLocksYieldsOnlyOnceItsSessionsHaveExpired() throws Exception {
        useAlone(1, true);
        useAlone(2, false);
        servers.configure(servers.serverLine(1), servers.serverLine(2), "maxSessionTimeout=6000");
        var yielded = startAndWatch(2);
        try (var _ = connect(2)) {
            servers.start(1);
            assertThat(yielded).succeedsWithin(LIMIT);
            assertThat(servers.observe(2).status().work().sessionsExpired()).isEqualTo(1);
            assertThat(servers.member(1).get("/readyz")).isEqualTo("ok\n");
        }
    }

    @Test
    void unusedTreeRefusesClientsBesideALearnerButDoesNotYieldToIt() throws Exception {
        useAlone(1, true);
        servers.writeMyId("two", 2);
        servers.stop(servers.start("two", "clientPort=0").awaitServing());
        servers.configure(servers.serverLine(1), servers.serverLine(3));
        servers.start(1);
        servers.start(3);
        servers.awaitServing();

        var unused = servers.start("two", servers.serverLine(2), servers.serverLine(3));
        await().atMost(LIMIT).until(() -> unused.get("/readyz").contains("separate trees"));
    }

    private CompletableFuture<Server.Restart> startAndWatch(int id) throws Exception {
        servers.start(id);
        var yielded = new CompletableFuture<Server.Restart>();
        servers.server(id).onRestartRequired(yielded::complete);
        return yielded;
    }

    private void useAlone(int id, boolean leavesZnode) throws Exception {
        servers.start(id);
        try (var client = connect(id)) {
            client.create("/of-" + id, null, OPEN_ACL_UNSAFE, CreateMode.PERSISTENT);
            if (!leavesZnode) {
                client.delete("/of-" + id, -1);
            }
        }
        servers.stop(id);
    }

    private ZooKeeper connect(int id) throws Exception {
        return ZooKeeperClients.connect(servers.clientAddress(id), 40_000, LIMIT);
    }

    private static boolean isConnected(ZooKeeper client) {
        return client.getState().isConnected();
    }
}
