package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/**
 * Tests an upgraded ensemble whose znode tree is at its size limit. The operator reports that and does not raise the
 * feature level, but it still scales the ensemble.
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

    private List<Reason> problems() {
        return Diagnosis.of(cluster.observe()).stream().map(Problem::reason).toList();
    }
}
