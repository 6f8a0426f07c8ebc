package dev.quorate.e2e;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.desired.pod.PodStartGate;
import io.fabric8.kubernetes.api.model.ContainerStatus;
import io.fabric8.kubernetes.api.model.GenericKubernetesResourceBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.UUID;
import java.util.concurrent.Callable;
import org.apache.curator.framework.CuratorFramework;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.io.TempDir;

/**
 * The life cycle of one Ensemble: creation, several failures, deletion and re-creation. Client data must survive each
 * step.
 */
@Tag("cluster")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class EnsembleScenarioTest extends ClusterTestBase {
    private static final Duration LIMIT = Duration.ofMinutes(3);
    private static final String NAME = "zk";
    private static final List<String> PODS = List.of("zk-1", "zk-2", "zk-3");
    private static final String KEPT = "/kept";

    EnsembleScenarioTest(@TempDir Path folder) {
        super(folder);
    }

    @BeforeAll
    void startOperator() {
        cluster.startOperator();
    }

    @Test
    @Order(1)
    void invalidEnsembleIsRejectedWithAnExplanation() {
        assertThatThrownBy(() ->
                        client.resource(Clusters.ensemble(cluster, NAME, 0)).create())
                .hasMessageContaining("replicas must be from 1 to 99");
        assertRefused(Map.of("ticktime", "2000"), "config must contain only supported settings");
        assertRefused(Map.of("tickTime", "2s"), "config values must be quoted numbers");
        assertRefused(
                Map.of("minSessionTimeout", "9000", "maxSessionTimeout", "8000"),
                "config.minSessionTimeout must not be greater than");
    }

    private void assertRefused(Map<String, String> config, String why) {
        var ensemble = new GenericKubernetesResourceBuilder()
                .withApiVersion("quorate.dev/v1alpha1")
                .withKind("Ensemble")
                .withNewMetadata()
                .withName(NAME)
                .withNamespace(cluster.namespace())
                .endMetadata()
                .addToAdditionalProperties("spec", Map.of("image", cluster.image(), "config", config))
                .build();
        assertThatThrownBy(() -> client.resource(ensemble).create()).hasMessageContaining(why);
    }

    @Test
    @Order(2)
    @Tag("smoke")
    void ensembleBecomesReadyAndServesClientsBehindANetworkPolicy() throws Exception {
        var policy = Files.readString(Path.of("../docs/examples/network-policy.yaml"));
        client.resource(policy.replace("quorate-system", cluster.namespace()))
                .inNamespace(cluster.namespace())
                .create();
        client.resource(Clusters.ensemble(cluster, NAME, 3)).create();
        awaitReady();
        try (var zookeeper = connect()) {
            zookeeper.create().forPath(KEPT, "data".getBytes(UTF_8));
            assertThat(new String(zookeeper.getConfig().forEnsemble(), UTF_8))
                    .as("no client address follows a semicolon, so Curator keeps its connect string and its chroot")
                    .contains("server.3=")
                    .doesNotContain(";");
        }
        assertThat(ensemble().getStatus().members()).hasSize(3);
        assertThat(Clusters.warnings(cluster, NAME)).isEmpty();
    }

    @Test
    @Order(3)
    void membersRunOnDifferentNodesAndMatchTheScaleSelector() {
        var selector = cluster.ensemble(NAME).scale().getStatus().getSelector();
        var pods = client.pods()
                .inNamespace(cluster.namespace())
                .withLabelSelector(selector)
                .list()
                .getItems();
        assertThat(pods).extracting(pod -> pod.getMetadata().getName()).containsExactlyInAnyOrderElementsOf(PODS);
        long nodes =
                pods.stream().map(pod -> pod.getSpec().getNodeName()).distinct().count();
        long all = client.nodes().list().getItems().stream()
                .filter(node ->
                        node.getSpec() == null || node.getSpec().getTaints().isEmpty())
                .count();
        assertThat(nodes).isEqualTo(Math.min(PODS.size(), all));
    }

    @Test
    @Order(4)
    @Tag("smoke")
    void killedProcessRestartsWithItsData() throws Exception {
        cluster.killProcess("zk-2");
        awaitChange(() -> cluster.pod("zk-2")
                        .get()
                        .getStatus()
                        .getContainerStatuses()
                        .getFirst()
                        .getRestartCount()
                > 0);
        awaitReady();
        assertKept();
    }

    @Test
    @Order(5)
    void deletedPodIsRecreatedOnItsPvc() throws Exception {
        var pod = cluster.pod("zk-1").get();
        client.resource(pod).delete();
        awaitChange(() -> isReplacement(cluster.pod("zk-1").get(), pod));
        awaitReady();
        assertKept();
    }

    @Test
    @Order(6)
    void deletedServicesAreRecreated() throws Exception {
        for (var name : List.of("zk-members", "zk-client")) {
            var service = client.services()
                    .inNamespace(cluster.namespace())
                    .withName(name)
                    .get();
            client.resource(service).delete();
            awaitChange(() -> isReplacement(
                    client.services()
                            .inNamespace(cluster.namespace())
                            .withName(name)
                            .get(),
                    service));
        }
        awaitReady();
        assertKept();
    }

    @Test
    @Order(7)
    void restartedOperatorRecreatesAPodDeletedWhileItWasDown() throws Exception {
        cluster.stopOperator();
        var pod = cluster.pod("zk-3").get();
        client.resource(pod).delete();
        awaitChange(() -> cluster.pod("zk-3").get() == null);
        cluster.startOperator();
        awaitChange(() -> isReplacement(cluster.pod("zk-3").get(), pod));
        awaitReady();
        assertKept();
    }

    /** A PVC is deleted at once while its Pod is unscheduled. The operator is down and does not see it. */
    @Test
    @Order(8)
    void pendingPodDoesNotStartOnARestoredPvcOfTheSameName() throws Exception {
        cluster.stopOperator();
        var pods = client.pods().inNamespace(cluster.namespace());
        var waiting = recreatePending(pods.withName("zk-3").get());
        restorePvc(cluster.pvc("data-zk-3").get());
        pods.withName("zk-3")
                .edit(pod -> new PodBuilder(pod)
                        .editSpec()
                        .withSchedulingGates()
                        .endSpec()
                        .build());
        awaitChange(() -> pods.withName("zk-3").get().getStatus().getContainerStatuses().stream()
                .anyMatch(member -> "CreateContainerConfigError"
                        .equals(member.getState().getWaiting().getReason())));
        cluster.startOperator();
        awaitChange(() -> {
            var pod = pods.withName("zk-3").get();
            assertThat(pod == null
                            || isReplacement(pod, waiting)
                            || pod.getStatus().getContainerStatuses().stream()
                                    .allMatch(EnsembleScenarioTest::neverStarted))
                    .as("no container started: %s", pod == null ? null : pod.getStatus())
                    .isTrue();
            return isReplacement(pod, waiting);
        });
        awaitReady();
        assertKept();
    }

    /** The kubelet reports a waiting container of a deleted Pod as terminated, but without a container id. */
    private static boolean neverStarted(ContainerStatus container) {
        var state = container.getState();
        return state.getWaiting() != null || (state.getTerminated() != null && container.getContainerID() == null);
    }

    /** Recreates the Pod as the operator would, with a scheduling gate that keeps it pending. */
    private Pod recreatePending(Pod old) {
        client.resource(old).delete();
        awaitChange(() -> client.resource(old).get() == null);
        var next = new PodBuilder(old)
                .withMetadata(copyMetadata(old))
                .editSpec()
                .withNodeName(null)
                .addNewSchedulingGate("scenario.quorate.dev/pending")
                .endSpec()
                .withStatus(null)
                .build();
        return client.resource(PodStartGate.addTo(next, "zk-admission-" + UUID.randomUUID()))
                .create();
    }

    /** Recreates a PVC as a backup tool does. */
    private void restorePvc(PersistentVolumeClaim old) {
        client.resource(old).delete();
        awaitChange(() -> client.resource(old).get() == null);
        client.resource(new PersistentVolumeClaimBuilder(old)
                        .withMetadata(copyMetadata(old))
                        .editSpec()
                        .withVolumeName(null)
                        .endSpec()
                        .withStatus(null)
                        .build())
                .create();
    }

    private static ObjectMeta copyMetadata(HasMetadata old) {
        var annotations = new TreeMap<>(old.getMetadata().getAnnotations());
        annotations.keySet().removeIf(key -> !key.startsWith("quorate.dev/"));
        return new ObjectMetaBuilder()
                .withName(old.getMetadata().getName())
                .withNamespace(old.getMetadata().getNamespace())
                .withLabels(old.getMetadata().getLabels())
                .withAnnotations(annotations)
                .withOwnerReferences(old.getMetadata().getOwnerReferences())
                .build();
    }

    @Test
    @Order(9)
    void recreatedEnsembleFindsItsDataOnTheRetainedPvcs() throws Exception {
        var clusterId = ensemble().getStatus().clusterId();
        client.resource(ensemble()).delete();
        awaitChange(() -> client.pods().inNamespace(cluster.namespace()).list().getItems().stream()
                .noneMatch(pod -> PODS.contains(pod.getMetadata().getName())));
        assertThat(client.persistentVolumeClaims()
                        .inNamespace(cluster.namespace())
                        .list()
                        .getItems())
                .hasSize(3);

        client.resource(Clusters.ensemble(cluster, NAME, 3)).create();
        awaitReady();
        assertThat(ensemble().getStatus().clusterId()).isEqualTo(clusterId);
        assertKept();
    }

    private Ensemble ensemble() {
        return cluster.ensemble(NAME).get();
    }

    private void awaitReady() {
        awaitChange(() -> {
            var status = ensemble().getStatus();
            return Conditions.isReady(status) && status.readyMembers() == 3;
        });
    }

    private static void awaitChange(Callable<Boolean> seen) {
        await().atMost(LIMIT).pollInterval(Duration.ofMillis(100)).until(seen);
    }

    private static boolean isReplacement(@org.jspecify.annotations.Nullable HasMetadata now, HasMetadata before) {
        return now != null
                && !now.getMetadata().getUid().equals(before.getMetadata().getUid());
    }

    /** Reads from each member separately, so that the others cannot hide one that lost the data. */
    private void assertKept() throws Exception {
        for (var pod : PODS) {
            try (var zookeeper = connect(List.of(pod))) {
                zookeeper.sync().forPath(KEPT);
                assertThat(new String(zookeeper.getData().forPath(KEPT), UTF_8))
                        .as(pod)
                        .isEqualTo("data");
            }
        }
    }

    private CuratorFramework connect() {
        return connect(PODS);
    }

    private CuratorFramework connect(List<String> pods) {
        return CuratorClients.start(cluster.connectString(pods));
    }
}
