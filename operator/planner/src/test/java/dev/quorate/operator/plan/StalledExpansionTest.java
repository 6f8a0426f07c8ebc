package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import org.junit.jupiter.api.Test;

/** Tests volume expansions that the storage provider does not finish. */
class StalledExpansionTest {
    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));
    private final ModelActuator operator = new ModelActuator(cluster);

    @Test
    void pendingFileSystemResizeRestartsTheMemberOnceAfterFiveMinutes() {
        stallFirstPvc(false);
        assertThat(problem().reason()).isEqualTo(Reason.VolumesGrowing);
        assertThat(problem().message()).contains("FileSystemResizePending");
        assertThat(operator.rounds()).noneMatch(Step.EvictMember.class::isInstance);

        cluster.nowMs += 300_000;
        assertThat(operator.rounds())
                .filteredOn(Step.EvictMember.class::isInstance)
                .singleElement()
                .matches(step -> step.summary().contains("zk-1"));
        cluster.nowMs += 600_000;
        assertThat(operator.rounds()).noneMatch(Step.EvictMember.class::isInstance);
    }

    @Test
    void failedExpansionIsReportedAndRestartsNothing() {
        stallFirstPvc(true);
        cluster.nowMs += 600_000;
        assertThat(operator.rounds()).noneMatch(Step.EvictMember.class::isInstance);
        assertThat(problem().reason()).isEqualTo(Reason.VolumeCannotGrow);
        assertThat(problem().message()).contains("data-zk-1", "what the provider says");
    }

    @Test
    void fullVolumeDoesNotWaitForAStalledOne() {
        stallFirstPvc(true);
        cluster.full.add(3);
        operator.rounds();
        assertThat(cluster.pvcs.values()).extracting(pvc -> pvc.size()).containsExactly("2Gi", "1Gi", "2Gi");
    }

    private void stallFirstPvc(boolean failed) {
        operator.rounds();
        cluster.pvc("data-zk-1")
                .stallExpansion(
                        failed ? "ControllerResizeError" : "FileSystemResizePending",
                        "what the provider says",
                        cluster.now());
        cluster.spec = Specs.with(cluster.spec, StorageSpec.of("2Gi", null, null));
        operator.rounds();
    }

    private Problem problem() {
        return Diagnosis.of(cluster.observe()).getFirst();
    }
}
