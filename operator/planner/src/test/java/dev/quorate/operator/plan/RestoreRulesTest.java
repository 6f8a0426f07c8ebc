package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.BackupSource;
import dev.quorate.crds.BackupStorage;
import dev.quorate.crds.BootstrapSpec;
import dev.quorate.crds.LogVolumeSpec;
import dev.quorate.crds.PvcStorage;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests how the planner bootstraps an ensemble from a backup: one member is restored and the others join it. The test
 * stands in for the restore Job by changing the restore annotation on the PVC.
 */
class RestoreRulesTest {
    static final BootstrapSpec FROM_BACKUP = new BootstrapSpec(
            new BackupSource(new BackupStorage(null, new PvcStorage("backups", null), null, null), "a.qbk"));

    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    @Test
    void oneMemberIsRestoredAndTheOthersJoinIt() {
        run(FROM_BACKUP);
        assertThat(cluster.pvcs).containsOnlyKeys(1);
        assertThat(first().restore()).isEqualTo(Labels.RESTORE_PENDING);
        assertThat(cluster.pods).isEmpty();

        first().annotate(Labels.RESTORE, null);
        run(FROM_BACKUP);
        assertThat(cluster.voters).containsExactly(1, 2, 3);
        assertThat(cluster.pvcs.values()).allMatch(pvc -> pvc.restore() == null);
    }

    @Test
    void noMemberStartsEmptyAfterAFailedOrWithdrawnRestore() {
        run(FROM_BACKUP);
        first().annotate(Labels.RESTORE, "The bucket is unreachable");
        run(FROM_BACKUP);
        assertThat(cluster.pods).isEmpty();

        run(null);
        assertThat(cluster.pods).isEmpty();
    }

    @Test
    void runningEnsembleIgnoresTheField() {
        run(null);
        cluster.spec = cluster.spec.toBuilder().replicas(5).build();
        run(FROM_BACKUP);

        assertThat(cluster.serving()).containsExactly(1, 2, 3, 4, 5);
        assertThat(cluster.pvcs.values()).allMatch(pvc -> pvc.restore() == null);
    }

    /** The Job runs once for each marked PVC. */
    @Test
    void onlyTheDataPvcIsMarkedForTheRestore() {
        cluster.spec = Specs.with(cluster.spec, cluster.spec.storage().withLog(new LogVolumeSpec("1Gi", null)));
        run(FROM_BACKUP);

        assertThat(first().restore()).isNotNull();
        assertThat(cluster.pvc("log-zk-1").restore()).isNull();
    }

    @Test
    void savedManifestIsToldWhichAnnotationHoldsTheRestoreBack() {
        cluster.bootstrapped = "earlier";
        run(FROM_BACKUP);
        assertThat(problem().reason()).isEqualTo(Reason.RestoreFailed);
        assertThat(problem().message()).endsWith("annotate ensemble zk quorate.dev/founded-");
        assertThat(cluster.pvcs).isEmpty();

        cluster.bootstrapped = null;
        run(FROM_BACKUP);
        assertThat(first().restore()).isEqualTo(Labels.RESTORE_PENDING);
    }

    @Test
    void savedManifestWithoutABackupIsToldAboutTheAnnotationToo() {
        cluster.bootstrapped = "earlier";
        run(null);

        assertThat(problem().reason()).isEqualTo(Reason.DataLost);
        assertThat(problem().message()).contains("quorate.dev/founded", "empty ensemble");
    }

    @Test
    void lostDataIsNotReplacedByTheBackupWithoutAuthorization() {
        run(null);
        List.of(1, 2, 3).forEach(cluster::podDeleted);
        List.of(1, 2, 3).forEach(cluster::pvcDeleted);
        run(FROM_BACKUP);

        assertThat(cluster.pvcs).isEmpty();
        assertThat(problem().reason()).isEqualTo(Reason.DataLost);
        assertThat(problem().message()).contains("a.qbk", "found-again").doesNotContain("empty", "recreate");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void newEnsembleDoesNotServeRetainedPvcsInPlaceOfItsBackup(int replicas) {
        cluster.spec = cluster.spec.toBuilder().replicas(replicas).build();
        run(null);
        cluster.ensembleRecreated();
        run(FROM_BACKUP);

        assertThat(cluster.pods).isEmpty();
        assertThat(problem().reason()).isEqualTo(Reason.RestoreFailed);
        assertThat(problem().message())
                .contains("a.qbk", "from no backup: data-zk-1", "delete these PVCs")
                .endsWith("'{\"spec\":{\"bootstrap\":null}}'");

        run(null);
        assertThat(cluster.serving()).hasSize(replicas);
    }

    @Test
    void backupIsRestoredOnceTheRetainedPvcsAreDeleted() {
        run(null);
        cluster.ensembleRecreated();
        for (int id : List.of(1, 2, 3)) {
            run(FROM_BACKUP);
            assertThat(cluster.pods).isEmpty();
            cluster.pvcDeleted(id);
        }
        run(FROM_BACKUP);

        assertThat(first().restore()).isEqualTo(Labels.RESTORE_PENDING);
    }

    /** A manifest in Git keeps the field. The PVC that the Job filled may be gone by then. */
    @ParameterizedTest
    @CsvSource({"a.qbk, 3", "b.qbk, 0", ", 3"})
    void retainedPvcsOfARestoreServeUnlessTheyAreFromAnotherFile(@Nullable String recorded, int serving) {
        run(FROM_BACKUP);
        first().annotate(Labels.RESTORE, null);
        first().annotate(Labels.RESTORED_FROM, recorded);
        cluster.replace.add(1);
        run(FROM_BACKUP);
        assertThat(cluster.voters).hasSize(3).doesNotContain(1);

        cluster.ensembleRecreated();
        run(FROM_BACKUP);

        assertThat(cluster.serving()).hasSize(serving);
    }

    @Test
    void orphanedMembersAreAdoptedDespiteTheField() {
        run(null);
        cluster.ensembleOrphaned();
        run(FROM_BACKUP);

        assertThat(Diagnosis.of(cluster.observe())).isEmpty();
    }

    @Test
    void ensembleThatVeleroRestoredStartsDespiteTheField() {
        run(null);
        String mark = cluster.bootstrapped;
        cluster.ensembleRecreated();
        cluster.bootstrapped = mark;
        run(FROM_BACKUP);

        assertThat(cluster.serving()).containsExactly(1, 2, 3);
    }

    private Problem problem() {
        return Diagnosis.of(cluster.observe()).getFirst();
    }

    private ModelPvc first() {
        return Objects.requireNonNull(cluster.pvcs.get(1));
    }

    private void run(@Nullable BootstrapSpec bootstrap) {
        cluster.spec = cluster.spec.toBuilder().bootstrap(bootstrap).build();
        cluster.reconcile();
    }
}
