package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.TestPod;
import dev.quorate.operator.plan.state.TestState;
import dev.quorate.operator.plan.step.Step;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests restarts of members that are lost, unresponsive or misconfigured during a spec change. */
class RestartRulesTest {
    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    /** Returns a state in which the given members' containers run but never respond. */
    private ObservedState silent(Set<Integer> ids) {
        ObservedState observed = cluster.observe();
        var pods = new TreeMap<>(observed.pods());
        var reports = new TreeMap<>(observed.reports());
        for (int id : ids) {
            pods.computeIfPresent(
                    id, (same, pod) -> new TestPod(pod).unreadyFor(3_000_000).build());
            reports.remove(id);
        }
        return new TestState(observed).pods(pods).reports(reports).build();
    }

    /** Returns the first restart planned while the given members are unresponsive, or else the final Wait or Done. */
    private Step nextRestart(Set<Integer> silent) {
        Step step = Planner.plan(silent(silent)).step();
        while (!(step instanceof Step.RestartBroken || step instanceof Step.Wait || step instanceof Step.Done)) {
            new ModelActuator(cluster).perform(step);
            step = Planner.plan(silent(silent)).step();
        }
        return step;
    }

    @Test
    void badImageIsRevertedWhileAnotherNodeIsLost() {
        cluster.spec = Specs.spec(5, "i:1");
        cluster.reconcile();
        cluster.spec = Specs.spec(5, ClusterModel.BAD);
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1, 2, 3, 4);
        cluster.nodeFails(0); // the node of member 3 only
        cluster.deletePod(3);
        cluster.reconcile();
        cluster.spec = Specs.spec(5, "i:1");
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1, 2, 4, 5);
    }

    @Test
    void imageThatRunsButNeverRespondsIsCorrected() {
        cluster.spec = Specs.spec(3, ClusterModel.BAD);
        cluster.reconcile();
        cluster.spec = Specs.spec(3, "i:1");
        assertThat(nextRestart(Set.of(1, 2, 3))).isInstanceOf(Step.RestartBroken.class);
    }

    @Test
    void singleMemberRevertsToImageThatServed() {
        cluster.spec = Specs.spec(1, "i:1");
        cluster.reconcile();
        cluster.spec = Specs.spec(1, ClusterModel.BAD);
        cluster.reconcile();
        cluster.spec = Specs.spec(1, "i:1");
        assertThat(nextRestart(Set.of(1))).isInstanceOf(Step.RestartBroken.class);
    }

    /** Both are really in sync, but too slow for probes and the operator. The new spec gives them more CPU. */
    @Test
    void twoUnresponsiveVotersAreNotRestartedTogether() {
        cluster.reconcile();
        cluster.spec = Specs.spec(3, "i:2");
        var silent = new TreeSet<>(cluster.voters);
        silent.remove(cluster.leader);
        Step first = nextRestart(silent);
        assertThat(first).isInstanceOf(Step.RestartBroken.class);
        Objects.requireNonNull(cluster.pods.get(((Step.RestartBroken) first).id())).terminating = true;
        assertThat(nextRestart(silent)).isInstanceOf(Step.Wait.class);
    }

    @Test
    void retainPolicyAppliesDespiteInvalidSpec() {
        cluster.spec = Specs.with(cluster.spec, StorageSpec.of("1Gi", null, ClaimPolicy.Delete));
        cluster.reconcile();
        assertThat(cluster.pvcs.values()).allMatch(pvc -> pvc.owned());
        cluster.spec = Specs.with(
                Specs.with(cluster.spec, StorageSpec.of("1Gi", null, ClaimPolicy.Retain)), Map.of("no", "setting"));
        cluster.reconcile();
        assertThat(cluster.pvcs.values()).noneMatch(pvc -> pvc.owned());
    }

    /** The model fails the test if an ensemble bootstraps twice. */
    @Test
    void memberWithWipedDiskDoesNotBootstrapAgain() {
        cluster.spec = Specs.spec(1, "i:1");
        cluster.reconcile();
        cluster.pvcs.values().forEach(pvc -> pvc.diskOf = null);
        cluster.reconcile();
        assertThat(cluster.serving()).isEmpty();
    }
}
