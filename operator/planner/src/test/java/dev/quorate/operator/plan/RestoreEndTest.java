package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.PodTemplateBuilder;
import dev.quorate.crds.ResourceSpec;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.storage.RestoreQuota;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.ResourceQuotaBuilder;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests when a {@code spec.restore} ends or is held. {@link ModelRestore} fails a test in which an ended one runs. */
class RestoreEndTest {
    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));
    private final ModelRestore restore = cluster.restore;

    @BeforeEach
    void request() {
        cluster.reconcile();
        restore.request("a.qbk");
    }

    @ParameterizedTest
    @ValueSource(strings = {"resources", "storage", "upgrade", "Job", "PVC", "Git", "Ensemble", "annotations"})
    void failedRequestNeverRunsAgain(String change) {
        RestoreSpec request = cluster.spec.restore();
        fail();
        String job = jobUid();

        switch (change) {
            case "resources" ->
                cluster.spec = cluster.spec.toBuilder()
                        .resources(new ResourceSpec(Map.of("cpu", "60m"), null))
                        .build();
            case "storage" -> cluster.spec = Specs.with(cluster.spec, StorageSpec.of("1Gi", null, ClaimPolicy.Delete));
            case "upgrade" -> restore.toolsImage = "tools:2";
            case "Job" -> restore.userDeletesJob();
            case "PVC" -> cluster.pvcDeleted(4);
            case "Ensemble" -> cluster.ensembleRecreated();
            case "annotations" -> { // as with kubectl replace
                cluster.annotations.clear();
                cluster.bootstrapped = null;
            }
            default -> {
                restore.request("b.qbk");
                fail();
                restore.set(null);
                cluster.reconcile();
                restore.set(request);
            }
        }
        succeed();

        assertThat(cluster.serving()).containsExactly(1, 2, 3);
        assertThat(problem().reason()).isEqualTo(Reason.RestoreFailed);
        assertThat(problem().explanation().command()).contains("requestedAt");
        if (Set.of("resources", "storage", "upgrade").contains(change)) {
            assertThat(jobUid()).isEqualTo(job);
        }
        restore.retry();
        succeed();
        assertThat(restore.restored).containsExactly("a.qbk");
    }

    @Test
    void failedJobOfAnOrphanedEnsembleDoesNotHoldAnotherTry() {
        fail();
        cluster.ensembleOrphaned();
        succeed();
        assertThat(restore.restored).isEmpty();

        restore.retry();
        succeed();

        assertThat(restore.restored).containsExactly("a.qbk");
    }

    @Test
    void failureCountsAlthoughNoOperatorHasSeenIt() {
        cluster.reconcile();
        restore.exitJob("The key is wrong");
        restore.userDeletesJob();

        succeed();

        assertThat(problem().message()).contains("its Job was deleted");
    }

    @Test
    void failedJobWithoutARecordEndsItsRequest() {
        cluster.reconcile();
        restore.exitJob("The key is wrong");
        cluster.annotations.remove(Labels.RESTORE_REQUEST);
        restore.toolsImage = "tools:2";
        cluster.spec = Specs.with(cluster.spec, StorageSpec.of("2Gi", null, null));

        succeed();

        assertThat(problem().message()).contains("has ended: The key is wrong");
    }

    @Test
    void runningJobOutlastsAnUpgradeAndAnyTime() {
        cluster.reconcile();
        String job = jobUid();
        restore.job.exit("S3 is down", true);
        cluster.reconcile();
        restore.pass(Duration.ofHours(5));
        cluster.annotations.remove(Labels.RESTORE_REQUEST);
        restore.toolsImage = "tools:2";

        cluster.reconcile();
        assertThat(jobUid()).isEqualTo(job);
        succeed();

        assertThat(restore.restored).hasSize(1);
    }

    @Test
    void orderOfAMapDoesNotReplaceTheJob() {
        var selector = new TreeMap<>(Map.of("disk", "ssd", "pool", "a"));
        restore.job.unschedulable = true;
        selectNodes(selector);
        String job = jobUid();

        selectNodes(selector.reversed());

        assertThat(jobUid()).isEqualTo(job);
    }

    private void selectNodes(Map<String, String> selector) {
        cluster.spec = cluster.spec.toBuilder()
                .podTemplate(PodTemplateBuilder.empty().nodeSelector(selector).build())
                .build();
        cluster.reconcile();
    }

    @Test
    void jobThatCannotStartFollowsACorrectedSpec() {
        restore.job.unschedulable = true;
        cluster.reconcile();
        String job = jobUid();

        cluster.spec = cluster.spec.toBuilder()
                .resources(new ResourceSpec(Map.of("cpu", "60m"), null))
                .build();
        cluster.reconcile();
        assertThat(jobUid()).isNotEqualTo(job);
        restore.job.unschedulable = false;
        succeed();

        assertThat(restore.restored).hasSize(1);
    }

    @ParameterizedTest
    @ValueSource(ints = {55, 61})
    void verifiedBackupWaitsForAnHour(int minutes) {
        cluster.spec = cluster.spec.toBuilder().paused(true).build();
        succeed();
        restore.pass(Duration.ofMinutes(minutes));
        cluster.spec = cluster.spec.toBuilder().paused(false).build();

        // The planner of a returning operator may run first.
        assertThat(Planner.plan(cluster.observe()).step() instanceof Step.StopMembers)
                .isEqualTo(minutes < 60);
        cluster.reconcile();

        assertThat(restore.restored).hasSize(minutes < 60 ? 1 : 0);
    }

    @Test
    void requestThatNoOperatorHasSeenForAnHourEnds() {
        restore.pass(Duration.ofHours(2));

        succeed();

        assertThat(problem().message()).contains("waited for an hour");
        assertThat(restore.job.job()).isEmpty();
    }

    @Test
    void onlyTheWaitsWithAQuorumAddUp() {
        restore.job.unschedulable = true;
        cluster.reconcile();
        restore.pass(Duration.ofMinutes(40));
        cluster.cutOff.addAll(List.of(1, 2));
        cluster.reconcile();
        restore.pass(Duration.ofDays(2));
        cluster.reconcile();
        cluster.cutOff.clear();
        cluster.reconcile();
        assertThat(problem().message()).contains("is held");

        restore.pass(Duration.ofMinutes(21));
        cluster.reconcile();

        assertThat(problem().message()).contains("waited for an hour");
        assertThat(restore.job.job()).isEmpty();
    }

    @Test
    void smallQuotaHoldsTheRestoreUntilOneMemberIsEnough() {
        restore.maxPvcs = 5;
        succeed();
        assertThat(cluster.pvcs).containsOnlyKeys(1, 2, 3);
        assertThat(problem().message()).contains("ResourceQuota team", "3 of 5", "replicas: 1");

        cluster.spec = cluster.spec.toBuilder().replicas(1).build();
        succeed();

        assertThat(cluster.serving()).containsExactly(4);
    }

    @Test
    void quotaThatShrinksDuringTheJobKeepsTheOldMembers() {
        restore.maxPvcs = 6;
        cluster.reconcile();
        restore.maxPvcs = 5;
        succeed();
        assertThat(cluster.serving()).containsExactly(1, 2, 3);

        restore.maxPvcs = 6;
        cluster.reconcile();

        assertThat(cluster.serving()).containsExactly(4, 5, 6);
    }

    @Test
    void quotaDoesNotHoldARestoreWithoutAQuorum() {
        restore.maxPvcs = 4;
        cluster.cutOff.addAll(List.of(1, 2));
        cluster.reconcile();
        restore.finishJob(null);

        for (int round = 0; round < 20; round++) {
            cluster.settle();
            new ModelActuator(cluster).round();
        }

        assertThat(cluster.serving()).containsExactly(4);
    }

    @ParameterizedTest
    @CsvSource({
        "requests.storage, 2Gi, 3Gi",
        "count/persistentvolumeclaims, 2, 3",
        "fast.storageclass.storage.k8s.io/requests.storage, 3000Mi, 3072Mi"
    })
    void everyKindOfQuotaCounts(String resource, String tooSmall, String enough) {
        cluster.spec = Specs.with(cluster.spec, StorageSpec.of("1Gi", "fast", null));
        Function<String, Optional<Explanation>> shortage = hard -> RestoreQuota.shortage(cluster.observe()
                .withObjects(List.of(new ResourceQuotaBuilder()
                        .withNewMetadata()
                        .withName("q")
                        .endMetadata()
                        .withNewSpec()
                        .addToHard(resource, new Quantity(hard))
                        .endSpec()
                        .build())));

        assertThat(shortage.apply(tooSmall)).get().asString().contains(resource);
        assertThat(shortage.apply(enough)).isEmpty();
    }

    @Test
    void volumeOnALostNodeStopsNoMember() {
        cluster.nodeCount = 5;
        cluster.reconcile();
        restore.finishJob(null);
        cluster.nodeFails(4);

        cluster.reconcile();

        assertThat(cluster.serving()).containsExactly(1, 2, 3);
        assertThat(problem().message())
                .contains("node node4, which is not Ready")
                .endsWith("delete pvc data-zk-4");
    }

    /** The model checks that the second restore starts above the first, although no member is left to tell. */
    @Test
    void recreatedEnsembleKnowsTheEpochOfItsPvcs() {
        succeed();
        cluster.spec = cluster.spec.toBuilder().hibernated(true).build();
        cluster.ensembleRecreated();
        cluster.reconcile();

        restore.request("a.qbk");
        succeed();

        assertThat(restore.restored).hasSize(2);
    }

    private void fail() {
        cluster.reconcile();
        restore.finishJob("The key is wrong");
        cluster.reconcile();
    }

    private void succeed() {
        cluster.reconcile();
        restore.finishJob(null);
        cluster.reconcile();
    }

    private String jobUid() {
        return restore.job.job().orElseThrow().getMetadata().getUid();
    }

    private Problem problem() {
        return Diagnosis.of(cluster.observe()).getFirst();
    }
}
