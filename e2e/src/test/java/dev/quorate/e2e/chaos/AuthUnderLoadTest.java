package dev.quorate.e2e.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.e2e.Clusters;
import dev.quorate.localcluster.Cluster;
import dev.quorate.testkit.SaslClients;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.apache.zookeeper.CreateMode;
import org.apache.zookeeper.KeeperException;
import org.apache.zookeeper.ZooDefs;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that the peer key and the admin token are rotated while clients write, without a restart or an election. It
 * then makes authentication required, and checks SASL logins and that an anonymous client is refused.
 */
@Tag("cluster")
@Tag("full")
@EnabledIfSystemProperty(named = "quorate.cluster", matches = "kubernetes")
class AuthUnderLoadTest {
    @Test
    void credentialsRotateAndSaslBecomesRequired(@TempDir Path folder) throws Exception {
        try (var cluster = Clusters.open(folder);
                var ensemble = new LoadedEnsemble(cluster, "zk")) {
            cluster.startOperator();
            ensemble.createWithoutSleep(3);
            ensemble.start(3, 2);
            ensemble.quietScenario("the credentials rotated", () -> rotate(cluster, ensemble));
            ensemble.finish();

            // This rolling update needs the new token for its hand-over, and the new key for every connection.
            List<String> pods = ensemble.uids();
            ensemble.change("{\"auth\":{\"superUserSecret\":\"super\",\"usersSecret\":\"users\",\"required\":true}}");
            awaitReason(ensemble, "AuthSecretUnusable");
            assertThat(ensemble.uids()).isEqualTo(pods);
            Clusters.createSecret(cluster, cluster.namespace(), "super", Map.of("password", "secret-of-super\n"));
            Clusters.createSecret(
                    cluster, cluster.namespace(), "users", Map.of("alice", "secret-of-alice", "bob", "secret-of-bob"));
            await().atMost(LoadedEnsemble.LIMIT).until(() -> ensemble.isSettled(ensemble.status(), 3));
            assertThat(ensemble.uids()).doesNotContainAnyElementsOf(pods);

            checkLogins(cluster.connectString(List.of(ensemble.leader())));
        }
    }

    private static void rotate(Cluster cluster, LoadedEnsemble ensemble) {
        List<String> pods = ensemble.uids();
        String epoch = ensemble.versionAndEpoch();
        Map<String, String> before = credentials(cluster);
        ensemble.resource()
                .patch(
                        PatchContext.of(PatchType.JSON_MERGE),
                        "{\"metadata\":{\"annotations\":{\"quorate.dev/rotate-credentials\":\"now\"}}}");
        awaitReason(ensemble, "RotatingCredentials");
        ensemble.awaitSettled(3);

        assertThat(credentials(cluster)).containsOnlyKeys(before.keySet());
        assertThat(credentials(cluster).values()).doesNotContainAnyElementsOf(before.values());
        assertThat(cluster.memberStatus(ensemble.leader()).peerKeyIds()).hasSize(1);
        assertThat(ensemble.uids()).as("no member was restarted").isEqualTo(pods);
        assertThat(ensemble.versionAndEpoch()).as("no election was needed").isEqualTo(epoch);
    }

    private static void checkLogins(String address) throws Exception {
        try (var clients = new SaslClients()) {
            var alice = clients.withPassword(address, "alice", "secret-of-alice");
            var bob = clients.withPassword(address, "bob", "secret-of-bob");
            var superuser = clients.withPassword(address, "super", "secret-of-super");
            var anonymous = clients.anonymous(address);
            alice.create("/private", "data".getBytes(UTF_8), ZooDefs.Ids.CREATOR_ALL_ACL, CreateMode.PERSISTENT);
            assertThatThrownBy(() -> bob.getData("/private", false, null))
                    .isInstanceOf(KeeperException.NoAuthException.class);
            assertThat(superuser.getData("/private", false, null))
                    .asString(UTF_8)
                    .isEqualTo("data");
            assertThatThrownBy(() -> anonymous.exists("/", false))
                    .isInstanceOf(KeeperException.SessionClosedRequireAuthException.class);
        }
    }

    private static void awaitReason(LoadedEnsemble ensemble, String reason) {
        ensemble.awaitStatus(status -> status.conditions().stream()
                .anyMatch(condition -> condition.reason().equals(reason)));
    }

    private static Map<String, String> credentials(Cluster cluster) {
        return cluster.secret("zk-credentials").require().getData();
    }
}
