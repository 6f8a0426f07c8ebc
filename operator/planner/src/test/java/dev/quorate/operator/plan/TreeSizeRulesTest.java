package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.ResourceSpec;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests an upgraded ensemble whose znode tree is at its size limit. The operator reports that and does not raise the
 * feature level, but it still scales the ensemble. It does not lower the memory limit below what the tree needs.
 */
class TreeSizeRulesTest {
    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    @BeforeEach
    void upgrade() {
        cluster.reconcile();
        cluster.spec = Specs.spec(3, ClusterModel.LATER);
        cluster.reconcile();
        cluster.nowMs += 3_600_000;
    }

    @Test
    void featureLevelIsNotRaisedWhileTheTreeIsTooLarge() {
        cluster.treeFull = true;
        cluster.reconcile();
        assertThat(cluster.level).isEqualTo(1);
        assertThat(problems()).containsExactly(Reason.TreeTooLargeForLevel);
        cluster.treeFull = false;
        cluster.reconcile();
        assertThat(cluster.level).isEqualTo(2);
    }

    @Test
    void fullTreeIsReportedAndDoesNotBlockChanges() {
        cluster.reconcile();
        cluster.treeFull = true;
        assertThat(problems()).containsExactly(Reason.TreeFull);
        cluster.spec = Specs.spec(5, ClusterModel.LATER);
        cluster.reconcile();
        assertThat(cluster.serving()).hasSize(5);
        cluster.treeFull = false;
        assertThat(problems()).isEmpty();
    }

    @Test
    void fullTreeDoesNotDelayTheFeatureLevelThatRaisesItsLimit() {
        cluster.reconcile();
        cluster.treeFull = true;
        cluster.spec = Specs.spec(3, ClusterModel.LATEST);
        cluster.reconcile();
        assertThat(problems()).contains(Reason.TreeFull);
        cluster.nowMs += 3_600_000;
        cluster.reconcile();
        assertThat(cluster.level).isEqualTo(3);
    }

    @Test
    void memoryLimitIsNotLoweredBelowTheTree() {
        cluster.reconcile();
        setMemory("4Gi");
        List<String> before = podUids();
        cluster.treePercent = 50;
        setMemory("1Gi");
        assertThat(podUids()).isEqualTo(before);
        assertThat(Diagnosis.of(cluster.observe())).singleElement().satisfies(problem -> {
            assertThat(problem.reason()).isEqualTo(Reason.MemoryLimitTooLow);
            assertThat(problem.message()).contains("limit of 1024Mi", "above 2048Mi");
        });

        cluster.treePercent = 10;
        cluster.reconcile();
        assertThat(problems()).isEmpty();
        assertThat(podUids()).doesNotContainAnyElementsOf(before);
    }

    @Test
    void memoryLimitOfAnOverfullTreeCanBeRaised() {
        cluster.reconcile();
        List<String> before = podUids();
        cluster.treePercent = 300;
        setMemory("2Gi");
        assertThat(podUids()).doesNotContainAnyElementsOf(before);
    }

    @Test
    void ownSizeLimitLetsTheUserLowerTheMemoryLimit() {
        cluster.reconcile();
        List<String> before = podUids();
        cluster.treePercent = 80;
        cluster.spec = Specs.with(cluster.spec, Map.of("quorate.treeBytesLimit", "100000000"));
        setMemory("512Mi");
        assertThat(problems()).isEmpty();
        assertThat(podUids()).doesNotContainAnyElementsOf(before);
    }

    @Test
    void malformedMemoryLimitIsAnInvalidSpec() {
        cluster.treePercent = 80;
        setMemory("lots");
        assertThat(problems()).contains(Reason.InvalidSpec);
    }

    private void setMemory(String limit) {
        cluster.spec = cluster.spec.toBuilder()
                .resources(new ResourceSpec(null, Map.of("memory", limit)))
                .build();
        cluster.reconcile();
    }

    private List<String> podUids() {
        return cluster.pods.values().stream().map(member -> member.uid).toList();
    }

    private List<Reason> problems() {
        return Diagnosis.of(cluster.observe()).stream().map(Problem::reason).toList();
    }
}
