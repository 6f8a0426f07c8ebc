package dev.quorate.ensemble;

import static dev.quorate.testkit.InProcessMembers.LIMIT;
import static org.apache.zookeeper.ZooDefs.Ids.OPEN_ACL_UNSAFE;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.ensemble.server.Server;
import dev.quorate.testkit.Folders;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the moment at which a lone member yields. The test withholds the restart, as a crash would. */
@Tag("integration")
class YieldTest {
    @TempDir
    Path folder;

    @Test
    void firstWriteThatIsOnItsWayToTheDiskIsNeverApplied() throws Exception {
        try (var servers = new TestEnsemble(folder);
                var clients = new TestClients()) {
            startAlone(servers);
            stopAndList(servers);
            servers.start(2);
            var yielded = new CompletableFuture<Server.Restart>();
            servers.server(2).onRestartRequired(yielded::complete);
            var client = clients.connect(servers.clientAddress(2));
            long appliedZxid = servers.observe(2).status().tree().appliedZxid();

            servers.disk(2).setStalled(true);
            var reply = new CompletableFuture<Integer>();
            client.create(
                    "/lock",
                    null,
                    OPEN_ACL_UNSAFE,
                    CreateMode.PERSISTENT,
                    (code, _, _, _) -> reply.complete(code),
                    null);
            await().atMost(LIMIT).until(() -> servers.peer(2).lastLoggedZxid() > appliedZxid);
            servers.start(1);
            assertThat(yielded).succeedsWithin(LIMIT);
            servers.disk(2).setStalled(false);
            await().atMost(LIMIT)
                    .during(Duration.ofSeconds(1))
                    .until(() -> servers.observe(2).status().tree().appliedZxid() == appliedZxid);
            servers.stop(2);
            assertThat(reply).succeedsWithin(LIMIT).isEqualTo(KeeperException.Code.CONNECTIONLOSS.intValue());

            servers.start(2);
            assertThat(clients.connect(servers.clientAddress(2)).exists("/lock", false))
                    .as("the logged write makes the member a used one")
                    .isNotNull();
        }
    }

    @Test
    void loneMemberWithALaterConfigurationAndNoRecordYields() throws Exception {
        try (var servers = new TestEnsemble(folder)) {
            startAlone(servers);
            servers.member(2).reconfig("{\"members\": [\"" + servers.serverLine(2) + "\"]}");
            stopAndList(servers);
            Files.delete(servers.dataDir(2).resolve("server-lines"));
            servers.start(1);
            servers.start(2);
            var yielded = new CompletableFuture<Server.Restart>();
            servers.server(2).onRestartRequired(yielded::complete);
            assertThat(yielded).succeedsWithin(LIMIT);
        }
    }

    @Test
    void firstChangeMustIncludeALearnerWithALowerId() throws Exception {
        try (var servers = new TestEnsemble(folder)) {
            startAlone(servers);
            stopAndList(servers);
            Folders.wipeData(servers.dataDir(1));
            servers.start(1);
            servers.start(2);
            servers.awaitServing();
            String own = "{\"members\": [\"" + servers.serverLine(2) + "\"";
            assertThat(servers.member(2).post("/v1/reconfig", own + "]}").body())
                    .contains("[1] could never join");
            servers.member(2).reconfig(own + ", \"" + servers.serverLine(1) + "\"]}");
            assertThat(servers.peer(2).configuration().voters()).containsExactly(1, 2);
        }
    }

    private static void startAlone(TestEnsemble servers) throws Exception {
        servers.start(1);
        servers.start(2);
        servers.awaitServing();
    }

    private static void stopAndList(TestEnsemble servers) {
        servers.stop(1);
        servers.stop(2);
        servers.configure(servers.serverLine(1), servers.serverLine(2));
    }

    @Test
    void memberOfTheOperatorComparesNoLines() throws Exception {
        try (var servers = new TestEnsemble(folder)) {
            var member = servers.launch(
                    servers.writeConfig("pod", servers.serverLine(1)),
                    Map.of("QUORATE_ID", "1", "QUORATE_CLUSTER_ID", "zk", "QUORATE_CLAIM_UID", "pvc"));
            try (var _ = member.server()) {
                assertThat(member.awaitServing().observe().status().serverLines())
                        .isNull();
            }
            assertThat(folder.resolve("pod/server-lines")).doesNotExist();
        }
    }
}
