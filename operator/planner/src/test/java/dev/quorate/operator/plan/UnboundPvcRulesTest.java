package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.desired.SpecYaml;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.step.Step;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that correcting {@code spec.storage} heals members whose PVCs get no volume. The model offers no volume for
 * ReadWriteOncePod, and fails the test if a PVC with a volume is deleted.
 */
class UnboundPvcRulesTest {
    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            className: missing                                       | className: fast
            className: missing                                       | size: 10Gi
            size: 9Pi                                                | size: 9Gi
            accessMode: ReadWriteOncePod                             | accessMode: ReadWriteOnce
            log: {size: 1Gi, className: missing}                     | log: {size: 1Gi, className: fast}
            log: {size: 9Pi}                                         | log: {size: 9Gi}
            className: missing, log: {size: 1Gi}                     | log: {size: 1Gi}
            className: missing, log: {size: 1Gi, className: missing} | className: fast
            """)
    void newEnsembleStartsOnceItsStorageIsCorrected(String mistyped, String corrected) {
        assertThat(apply(mistyped)).noneMatch(Step.DeleteUnboundPvcs.class::isInstance);
        assertThat(cluster.serving()).isEmpty();

        assertThat(apply(corrected).getLast()).isInstanceOf(Step.Done.class);
        assertThat(cluster.serving()).containsExactly(1, 2, 3);
    }

    @Test
    void recreatedEnsembleDoesNotKeepTheUnboundPvcs() {
        apply("className: missing");
        cluster.ensembleRecreated();

        apply("className: fast");

        assertThat(cluster.serving()).containsExactly(1, 2, 3);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            size: 1Gi, className: missing                   | size: 1Gi, className: fast
            size: 1Gi, log: {size: 1Gi, className: missing} | size: 1Gi, log: {size: 1Gi, className: fast}
            """)
    void moveToOtherStorageFinishesOnceItIsCorrected(String mistyped, String corrected) {
        apply("size: 1Gi, className: slow");
        apply(mistyped);
        assertThat(cluster.serving()).containsExactly(1, 2, 3);

        assertThat(apply(corrected).getLast()).isInstanceOf(Step.Done.class);
        assertThat(cluster.serving()).hasSize(3).doesNotContain(1, 2, 3);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            className: missing                                       | false
            className: missing, log: {size: 1Gi, className: missing} | false
            log: {size: 1Gi, className: missing}                     | true
            """)
    void revertedScaleUpKeepsOnlyPvcsWithAVolume(String storage, boolean dataIsBound) {
        apply("className: fast");
        var before = cluster.spec;
        cluster.spec = before.toBuilder().replicas(5).build();
        apply(storage);
        assertThat(cluster.pvcs).hasSizeGreaterThanOrEqualTo(5);
        int created = cluster.pvcs.size();

        cluster.spec = before;
        assertThat(cluster.reconcile().getLast()).isInstanceOf(Step.Done.class);

        assertThat(cluster.serving()).containsExactly(1, 2, 3);
        assertThat(cluster.pvcs).hasSize(dataIsBound ? created : 3);
        assertThat(cluster.logPvcs).isEmpty();
    }

    @Test
    void restoreGetsACorrectedPvcAndStillHoldsTheMemberBack() {
        cluster.spec =
                cluster.spec.toBuilder().bootstrap(RestoreRulesTest.FROM_BACKUP).build();
        assertThat(apply("className: missing").getLast().summary()).contains("StorageClass missing");

        apply("className: fast");

        assertThat(cluster.pvc("data-zk-1").className()).isEqualTo("fast");
        assertThat(cluster.pvc("data-zk-1").restore()).isNotNull();
        assertThat(cluster.pods).isEmpty();
    }

    @Test
    void pvcOfABootstrappedEnsembleIsNeverCreatedAgain() {
        apply("className: missing");
        cluster.pvc("data-zk-1").annotate(Labels.FOUNDED, "cr");
        cluster.spec = Specs.with(cluster.spec, StorageSpec.defaults());

        assertThat(Planner.plan(cluster.observe()).step()).isNotInstanceOf(Step.DeleteUnboundPvcs.class);
    }

    @Test
    void messageNamesThePvcAndItsClass() {
        assertThat(apply("className: fast, log: {size: 1Gi, className: missing}")
                        .getLast()
                        .summary())
                .contains("PVC log-zk-1 has no volume from StorageClass missing", "describe pvc log-zk-1")
                .doesNotContain("data-zk-1");
    }

    @Test
    void messageSaysThatTheClusterHasNoDefaultClass() {
        assertThat(apply("size: " + ClusterModel.HUGE).getLast().summary())
                .contains("the cluster has no default StorageClass", "spec.storage.className");
        assertThat(apply("size: " + ClusterModel.HUGE + ", className: ''")
                        .getLast()
                        .summary())
                .contains("no volume and no StorageClass");
    }

    private List<Step> apply(String storage) {
        cluster.spec = Specs.with(
                cluster.spec, SpecYaml.spec("storage: {" + storage + "}").storage());
        return cluster.reconcile();
    }
}
