package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.LogVolumeSpec;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.backup.RestoreRequest;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.forecast.Forecast;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.StepReason;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests the course of {@code spec.restore} and its messages. {@link RestorePropertyTest} adds faults. */
class InPlaceRestoreTest {
    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));
    private final ModelRestore restore = cluster.restore;

    @BeforeEach
    void start() {
        cluster.reconcile();
    }

    @Test
    void oldMembersServeUntilTheBackupIsVerifiedAndKeepTheirPvcs() {
        cluster.spec = Specs.with(cluster.spec, StorageSpec.of("1Gi", null, ClaimPolicy.Delete));
        cluster.reconcile();
        assertThat(cluster.pvcs.values()).allMatch(pvc -> pvc.owned());
        Map<String, ?> before = Map.copyOf(cluster.objects);

        request("a.qbk");
        assertThat(cluster.serving()).containsExactly(1, 2, 3);
        assertThat(problem().reason()).isEqualTo(Reason.Restoring);

        finishJob();
        assertThat(cluster.serving()).containsExactly(4, 5, 6);
        assertThat(List.of(1, 2, 3))
                .map(id -> cluster.pvc("data-zk-" + id))
                .allMatch(pvc -> pvc.removed() && !pvc.owned() && !pvc.toDelete());
        assertThat(Diagnosis.of(cluster.observe())).isEmpty();
        assertThat(Diagnosis.advice(cluster.observe())).isEmpty();
        assertThat(List.of("Secret/zk-credentials", "Secret/zk-binding", "Service/zk-client"))
                .allSatisfy(
                        key -> assertThat(cluster.objects.get(key)).isNotNull().isSameAs(before.get(key)));
    }

    @Test
    void failedRestoreChangesNothingAndLeavesNothingOnceWithdrawn() {
        cluster.spec = Specs.with(cluster.spec, cluster.spec.storage().withLog(new LogVolumeSpec("1Gi", null)));
        cluster.reconcile();
        var pods = Map.copyOf(cluster.pods);
        var pvcs = Map.copyOf(cluster.pvcs);
        var logs = Map.copyOf(cluster.logPvcs);
        request("a.qbk");
        restore.finishJob("The key is wrong");
        cluster.reconcile();

        assertThat(problem().reason()).isEqualTo(Reason.RestoreFailed);
        assertThat(problem().message())
                .contains("unchanged", "The key is wrong")
                .containsPattern("\"requestedAt\":\"1970-[^\"]+\"}}}'$");

        restore.set(null);
        cluster.reconcile();
        assertThat(cluster.pods).isEqualTo(pods);
        assertThat(cluster.pvcs).isEqualTo(pvcs);
        assertThat(cluster.logPvcs).isEqualTo(logs);
    }

    /** Most volumes are provisioned only once the Job's Pod is scheduled. */
    @Test
    void newPvcMayWaitForItsVolume() {
        request("a.qbk");
        ModelPvc staged = cluster.pvc("data-zk-4");
        staged.unbind();
        cluster.reconcile();

        assertThat(cluster.pvc("data-zk-4")).isSameAs(staged);
        assertThat(problem().message()).contains("PVC data-zk-4 has no volume");
    }

    @Test
    void earlierRequestDoesNotActAgain() {
        request("a.qbk");
        RestoreSpec first = cluster.spec.restore();
        finishJob();
        request("b.qbk");
        finishJob();

        restore.set(first);
        cluster.reconcile();
        finishJob();

        assertThat(restore.restored).containsExactly("a.qbk", "b.qbk");
        assertThat(Diagnosis.advice(cluster.observe())).isEmpty();
    }

    @Test
    void verifiedBackupWaitsWhileTheSpecIsPausedOrInvalid() {
        request("a.qbk");
        cluster.spec = cluster.spec.toBuilder().paused(true).build();
        finishJob();
        assertThat(problem().reason()).isEqualTo(Reason.Paused);

        cluster.spec = Specs.with(cluster.spec.toBuilder().paused(false).build(), Map.of("no", "setting"));
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1, 2, 3);
    }

    @Test
    void switchWaitsForAMemberOnALostNodeAndCanBeWithdrawn() {
        cluster.nodeFails(2);
        request("a.qbk");
        finishJob();

        assertThat(cluster.pods).containsOnlyKeys(2);
        assertThat(problem().reason()).isEqualTo(Reason.OldProcessMayRun);
        assertThat(problem().message())
                .contains("node2")
                .endsWith("delete pod --force zk-2 && kubectl -n ns annotate pvc data-zk-2 quorate.dev/node-");

        cluster.podDeleted(2);
        cluster.reconcile();
        assertThat(problem().message()).endsWith(": kubectl -n ns annotate pvc data-zk-2 quorate.dev/node-");

        restore.set(null);
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1, 3);
    }

    /** The model checks that the second restore starts above the first, although no member is left to tell. */
    @Test
    void restoreNeedsNoPvc() {
        request("a.qbk");
        finishJob();
        List.copyOf(cluster.pods.keySet()).forEach(cluster::podDeleted);
        List.copyOf(cluster.pvcs.keySet()).forEach(cluster::pvcDeleted);
        cluster.reconcile();
        assertThat(problem().reason()).isEqualTo(Reason.DataLost);

        request("a.qbk");
        finishJob();

        assertThat(cluster.serving()).hasSize(3);
        assertThat(restore.restored).hasSize(2);
    }

    @Test
    void hibernatedEnsembleIsRestoredWithoutStartingItsOldMembers() {
        cluster.spec = cluster.spec.toBuilder().hibernated(true).build();
        request("a.qbk");
        finishJob();
        assertThat(cluster.pods).isEmpty();

        cluster.spec = cluster.spec.toBuilder().hibernated(false).build();
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(4, 5, 6);
    }

    @Test
    void usedTokenAuthorizesNoBootstrapAfterARestore() {
        cluster.bootstrapped = "cr.reset1";
        restore.request("a.qbk");
        String restored = RestoreRequest.of(cluster.spec, cluster.owner, Map.of(Labels.FOUNDED, "cr.reset1"))
                .orElseThrow()
                .clusterId();

        assertThat(IdentityResolver.authorizesRebootstrap("reset1", restored)).isFalse();
    }

    @Test
    void forecastWarnsThatTheDataIsReplaced() {
        var before = cluster.spec;
        restore.request("a.qbk");
        var next = cluster.spec;
        cluster.spec = before;

        Forecast forecast = ModelExport.forecast(cluster, next);

        assertThat(forecast.steps())
                .map(Forecast.Action::reason)
                .containsSubsequence(StepReason.StopMembers, StepReason.SwitchCluster, StepReason.ChangeMembers);
        assertThat(forecast.irreversible()).singleElement().asString().contains("Replacing all data");
        assertThat(forecast.unavailable()).isTrue();
        assertThat(forecast.refusals()).isEmpty();
    }

    private void request(String file) {
        restore.request(file);
        cluster.reconcile();
    }

    private void finishJob() {
        restore.finishJob(null);
        cluster.reconcile();
    }

    private Problem problem() {
        return Diagnosis.of(cluster.observe()).getFirst();
    }
}
