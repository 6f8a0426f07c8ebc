package dev.quorate.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Condition;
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
    static final Pattern PATCH =
            Pattern.compile("kubectl -n \\S+ patch ensemble zk --field-manager=quorate --type=merge -p '([^']+)'");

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
                    status -> Conditions.get(status, "Degraded").reason().equals("QuorumLost")
                            && PATCH.matcher(Conditions.get(status, "Degraded").message())
                                    .find());
            var patch = PATCH.matcher(Conditions.get(lost, "Degraded").message());
            assertThat(patch.find()).isTrue();
            assertThat(patch.group(1)).isEqualTo("{\"spec\":{\"recovery\":{\"lostMembers\":[1,3]}}}");
            cluster.ensemble("zk").patch(PatchContext.of(PatchType.JSON_MERGE), patch.group(1));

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
        cluster.pvc("data-zk-" + id).delete();
        cluster.pod("zk-" + id).withGracePeriod(1).delete(); // While it serves, it could be replaced.
    }

    static EnsembleStatus awaitStatus(Cluster cluster, Predicate<EnsembleStatus> reached) {
        return await().atMost(LIMIT)
                .pollInterval(Duration.ofMillis(100))
                .until(
                        () -> cluster.ensemble("zk").get().getStatus(),
                        status -> status != null && reached.test(status));
    }

    static boolean isReady(EnsembleStatus status) {
        return status.readyMembers() == 3 && Conditions.get(status, "Ready").status() == Condition.Status.True;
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
        return CuratorClients.start(cluster.connectString(List.of(pod)));
    }
}
