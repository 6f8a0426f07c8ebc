package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.quorate.crds.Condition;
import dev.quorate.e2e.Conditions;
import dev.quorate.e2e.StorageClasses;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.autoscaling.v2.HorizontalPodAutoscalerBuilder;
import io.fabric8.kubernetes.api.model.storage.StorageClass;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Scales, restarts and reconfigures an Ensemble while clients read and write, then checks the client history by zxid.
 */
@Tag("cluster")
@Tag("timed")
@Tag("lifecycle")
class LifeCycleUnderLoadTest extends UnderLoadTestBase {
    private static final int CLIENTS = 4;

    LifeCycleUnderLoadTest(@TempDir Path folder) {
        super(folder, "zk");
    }

    @BeforeAll
    void start() {
        cluster.startOperator();
        ensemble.start(3, CLIENTS);
    }

    @Test
    @Order(1)
    void scalesFromThreeToFiveToThree() {
        ensemble.quietScenario("scaled from 3 to 5", () -> ensemble.scale(5));
        assertThat(ensemble.voters()).hasSize(5);
        ensemble.quietScenario("scaled from 5 to 3", () -> ensemble.scale(3));
        assertThat(ensemble.voters()).hasSize(3);
    }

    @Test
    @Order(2)
    void changedConfigurationRestartsEveryMember() {
        List<String> before = ensemble.uids();
        ensemble.quietScenario("rolling update for a changed configuration", () -> {
            ensemble.change("{\"config\":{\"autopurge.snapRetainCount\":\"4\"}}");
            ensemble.awaitSettled(3);
        });
        assertThat(ensemble.uids()).hasSize(3).doesNotContainAnyElementsOf(before);
    }

    @Test
    @Order(3)
    @Tag("full")
    void scalesToOneAndToAnEvenNumber() {
        ensemble.quietScenario("scaled from 3 to 1", () -> ensemble.scale(1));
        ensemble.quietScenario("scaled from 1 to 3", () -> ensemble.scale(3));
        ensemble.scenario("scaled from 3 to 4", () -> ensemble.scale(4));
        assertThat(ensemble.voters()).hasSize(3);
        int pvcs = ensemble.pvcCount();
        assertThat(pvcs).as("retained PVCs are not reused").isGreaterThan(4);
        ensemble.change("{\"storage\":{\"claimPolicy\":\"Delete\"}}");
        ensemble.scenario("scaled from 4 to 3", () -> ensemble.scale(3));
        await("PVCs retained earlier stay").atMost(LoadedEnsemble.LIMIT).until(() -> ensemble.pvcCount() == pvcs - 1);
    }

    /** The autoscaler's bounds need no metrics server. */
    @Test
    @Order(4)
    @Tag("full")
    void horizontalPodAutoscalerScalesTheEnsemble() {
        assumeTrue(cluster.client().hasApiGroup("autoscaling", false), "skipped: this cluster has no autoscalers");
        var autoscaler = cluster.client()
                .resource(new HorizontalPodAutoscalerBuilder()
                        .withNewMetadata()
                        .withName("zk")
                        .withNamespace(cluster.namespace())
                        .endMetadata()
                        .withNewSpec()
                        .withMinReplicas(4)
                        .withMaxReplicas(4)
                        .withNewScaleTargetRef("quorate.dev/v1alpha1", "Ensemble", "zk")
                        .endSpec()
                        .build());
        ensemble.scenario("scaled to 4 by an autoscaler, and back by hand", () -> {
            autoscaler.create();
            ensemble.awaitSettled(4);
            autoscaler.delete();
            ensemble.scale(3);
        });
    }

    @Test
    @Order(5)
    @Tag("full")
    void badImageHaltsAtTheFirstMemberAndCanBeReverted() {
        List<String> before = ensemble.uids();
        ensemble.scenario("a bad image, then reverted", () -> {
            ensemble.change("{\"image\":\"registry.invalid/none:1\"}");
            ensemble.awaitStatus(status -> Conditions.is(status, "Ready", Condition.Status.False, "RollHalted"));
            assertThat(ensemble.uids().stream().filter(before::contains).toList())
                    .as("untouched")
                    .hasSize(2);
            // The operator writes the Event after the status.
            await().atMost(LoadedEnsemble.LIMIT)
                    .untilAsserted(() -> assertThat(cluster.client()
                                    .v1()
                                    .events()
                                    .inNamespace(cluster.namespace())
                                    .list()
                                    .getItems())
                            .anyMatch(event -> event.getReason().equals("RollHalted")
                                    && event.getInvolvedObject().getName().equals("zk")));
            ensemble.awaitWrites();
            ensemble.change("{\"image\":\"" + cluster.image() + "\"}");
            ensemble.awaitSettled(3);
        });
        assertThat(ensemble.uids().stream().filter(before::contains).toList())
                .as("untouched")
                .hasSize(2);
    }

    @Test
    @Order(6)
    @Tag("full")
    void survivesDeletionOfTheLeaderDuringARollingUpdate() {
        List<String> before = ensemble.uids();
        // Two of three members can be down for as long as a process takes to start.
        ensemble.outage("the leader's Pod deleted during a rolling update", () -> {
            ensemble.change("{\"config\":{\"autopurge.snapRetainCount\":\"5\"}}");
            ensemble.awaitStatus(status -> !ensemble.uids().equals(before));
            ensemble.pod(ensemble.leader()).delete();
            ensemble.awaitSettled(3);
        });
        assertThat(ensemble.uids()).hasSize(3).doesNotContainAnyElementsOf(before);
    }

    @Test
    @Order(7)
    @Tag("full")
    void unfinishedScaleCanBeReversed() {
        ensemble.scenario("scaled to 5, and back before it is done", () -> {
            ensemble.change("{\"replicas\":5}");
            ensemble.awaitStatus(status -> status.replicas() > 3);
            ensemble.scale(3);
        });
        assertThat(ensemble.voters()).hasSize(3);
    }

    @Test
    @Order(8)
    void memberWithALostVolumeIsReplacedOnRequest() {
        String lost = ensemble.pods().getLast().getMetadata().getName();
        String id = lost.substring(lost.lastIndexOf('-') + 1);
        ensemble.scenario("a volume lost, its member replaced", () -> {
            cluster.pvc("data-" + lost).delete();
            ensemble.pod(lost).withGracePeriod(1).delete(); // While it serves, it could be replaced.
            ensemble.awaitStatus(status -> Conditions.is(status, "Degraded", Condition.Status.True, "ClaimLost"));
            ensemble.resource()
                    .patch(
                            PatchContext.of(PatchType.JSON_MERGE),
                            "{\"metadata\":{\"annotations\":{\"quorate.dev/replace\":\"" + id + "\"}}}");
            ensemble.awaitStatus(status ->
                    status.members().stream().noneMatch(member -> member.pod().equals(lost)));
            ensemble.awaitSettled(3);
        });
        assertThat(ensemble.voters()).hasSize(3).doesNotContain(Integer.valueOf(id));
    }

    @Test
    @Order(9)
    @Tag("full")
    void upgradesAllMembersToTheNextImage() {
        ensemble.quietScenario("upgraded to the next image", () -> {
            ensemble.change("{\"image\":\"" + cluster.nextImage() + "\"}");
            ensemble.awaitSettled(3);
        });
        assertThat(ensemble.pods())
                .extracting(pod -> pod.getSpec().getContainers().getFirst().getImage())
                .containsOnly(cluster.nextImage());
    }

    @Test
    @Order(10)
    @Tag("full")
    void expandsVolumes() {
        assumeTrue(
                Boolean.TRUE.equals(StorageClasses.defaultOne(cluster.client()).getAllowVolumeExpansion()),
                "skipped: volumes of the default StorageClass do not grow");
        ensemble.quietScenario("volumes grown", () -> {
            ensemble.change("{\"storage\":{\"size\":\"1500Mi\"}}");
            await().atMost(LoadedEnsemble.LIMIT)
                    .until(() ->
                            cluster
                                    .client()
                                    .persistentVolumeClaims()
                                    .inNamespace(cluster.namespace())
                                    .list()
                                    .getItems()
                                    .stream()
                                    .filter(pvc -> uses(pvc.getMetadata().getName()))
                                    .allMatch(pvc -> new Quantity("1500Mi")
                                            .equals(pvc.getStatus()
                                                    .getCapacity()
                                                    .get("storage"))));
            ensemble.awaitSettled(3);
        });
    }

    private boolean uses(String pvc) {
        return ensemble.pods().stream()
                .anyMatch(pod -> pvc.equals("data-" + pod.getMetadata().getName()));
    }

    @Test
    @Order(11)
    @Tag("full")
    void movesToAStorageClassWithoutExpansion() {
        StorageClass fixed = StorageClasses.makeFixed(cluster.client(), cluster.namespace() + "-fixed");
        try {
            cluster.offerVolumes(fixed.getMetadata().getName());
            moveTo(fixed.getMetadata().getName());
            String present = ensemble.resource().require().getSpec().storage().size();
            ensemble.scenario("larger volumes refused, then reverted", () -> {
                ensemble.change("{\"storage\":{\"size\":\"2Gi\"}}");
                ensemble.awaitStatus(
                        status -> Conditions.is(status, "Ready", Condition.Status.False, "VolumeCannotGrow"));
                ensemble.change("{\"storage\":{\"size\":\"" + present + "\"}}");
                ensemble.awaitSettled(3);
            });
        } finally {
            cluster.client().resource(fixed).delete();
        }
    }

    private void moveTo(String storageClass) {
        ensemble.scenario("moved to another StorageClass", () -> {
            ensemble.change("{\"storage\":{\"className\":\"" + storageClass + "\"}}");
            ensemble.awaitSettled(3);
        });
        assertThat(ensemble.status().members())
                .hasSize(3)
                .extracting(member ->
                        cluster.pvc("data-" + member.pod()).get().getSpec().getStorageClassName())
                .containsOnly(storageClass);
    }
}
