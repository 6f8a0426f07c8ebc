package dev.quorate.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.localcluster.Cluster;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.ExponentialBackoffRetry;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Two of three volumes are lost. Once recovery is authorized, the third member continues and new members join it. */
@Tag("cluster")
@Tag("full")
class QuorumLossTest {
    static final Duration LIMIT = Duration.ofMinutes(5);
    static final String KEPT = "/kept";
    /** The command that the condition message suggests. */
    static final Pattern PATCH = Pattern.compile("kubectl -n \\S+ patch ensemble zk --type=merge -p '([^']+)'");

    @Test
    void recoveryKeepsTheSurvivorsDataAndRestoresThreeVoters(@TempDir Path folder) throws Exception {
        try (var cluster = Clusters.open(folder)) {
            cluster.startOperator();
            cluster.client()
                    .resource(Clusters.ensemble(cluster, "zk", 3))
                    .fieldManager("scenario")
                    .serverSideApply();
            String clusterId = Objects.requireNonNull(
                    awaitStatus(cluster, QuorumLossTest::isReady).clusterId());
            try (var zookeeper = connect(cluster, "zk-1")) {
                zookeeper.create().forPath(KEPT, "data".getBytes(UTF_8));
            }
            assertKept(cluster, "zk-2");
            lose(cluster, 1);
            lose(cluster, 3);

            EnsembleStatus lost = awaitStatus(
                    cluster,
                    status -> condition(status, "Degraded").reason().equals("QuorumLost")
                            && PATCH.matcher(condition(status, "Degraded").message())
                                    .find());
            var patch = PATCH.matcher(condition(lost, "Degraded").message());
            assertThat(patch.find()).isTrue();
            assertThat(patch.group(1)).isEqualTo("{\"spec\":{\"recovery\":{\"lostMembers\":[1,3]}}}");
            cluster.client()
                    .resources(Ensemble.class)
                    .inNamespace(cluster.namespace())
                    .withName("zk")
                    .patch(PatchContext.of(PatchType.JSON_MERGE), patch.group(1));

            EnsembleStatus recovered = awaitStatus(cluster, QuorumLossTest::isReady);
            assertThat(recovered.clusterId()).isEqualTo(clusterId);
            assertThat(recovered.members()).extracting(member -> member.id()).containsExactly(2, 4, 5);
            await("all members vote")
                    .atMost(LIMIT)
                    .ignoreExceptions()
                    .until(() -> voters(cluster), List.of(2, 4, 5)::equals);
            for (var member : recovered.members()) {
                assertKept(cluster, member.pod());
            }
        }
    }

    private static void lose(Cluster cluster, int id) {
        cluster.client()
                .persistentVolumeClaims()
                .inNamespace(cluster.namespace())
                .withName("data-zk-" + id)
                .delete();
        cluster.client()
                .pods()
                .inNamespace(cluster.namespace())
                .withName("zk-" + id)
                .delete();
    }

    static EnsembleStatus awaitStatus(Cluster cluster, Predicate<EnsembleStatus> reached) {
        return await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(100))
                .until(
                        () -> cluster.client()
                                .resources(Ensemble.class)
                                .inNamespace(cluster.namespace())
                                .withName("zk")
                                .get()
                                .getStatus(),
                        status -> status != null && reached.test(status));
    }

    static boolean isReady(EnsembleStatus status) {
        return status.readyMembers() == 3 && condition(status, "Ready").status() == Condition.Status.True;
    }

    static Condition condition(EnsembleStatus status, String type) {
        return status.conditions().stream()
                .filter(condition -> condition.type().equals(type))
                .findFirst()
                .orElseThrow();
    }

    static List<Integer> voters(Cluster cluster) throws Exception {
        return cluster.memberStatus("zk-2").voters();
    }

    static void assertKept(Cluster cluster, String pod) throws Exception {
        try (var zookeeper = connect(cluster, pod)) {
            zookeeper.sync().forPath(KEPT);
            assertThat(new String(zookeeper.getData().forPath(KEPT), UTF_8))
                    .as(pod)
                    .isEqualTo("data");
        }
    }

    static CuratorFramework connect(Cluster cluster, String pod) {
        var zookeeper = CuratorFrameworkFactory.newClient(
                cluster.connectString(List.of(pod)), 10_000, 15_000, new ExponentialBackoffRetry(200, 8));
        zookeeper.start();
        return zookeeper;
    }
}
