package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.step.Step;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

/** Tests restarts of members that are lost, unresponsive or misconfigured during a spec change. */
class RestartRulesTest {
    private final World world = new World(3, new Owner("zk", "cr"));

    private List<Step> run() {
        return new ModelActuator(world).rounds();
    }

    /** Returns a state in which the given members' containers run but never respond. */
    private Observed silent(Set<Integer> ids) {
        Observed seen = world.look();
        var pods = new TreeMap<>(seen.pods());
        var answers = new TreeMap<>(seen.answers());
        for (int id : ids) {
            pods.computeIfPresent(id,
                    (same, pod) -> new ObservedPod(pod.id(), pod.name(), pod.uid(), pod.ip(), pod.node(),
                            true, false, false, pod.terminating(), false, pod.inputHash(), pod.config(),
                            pod.voterLabel(),
                            pod.roleLabel(), 3_000_000, false, null, null, pod.inputs(), pod.claimUid(),
                            pod.admission(), pod.begun()));
            answers.remove(id);
        }
        return new Observed(seen.nowMs(), seen.names(), seen.owner(), seen.spec(), seen.founded(), seen.foundAgain(),
                seen.claims(), pods, answers, seen.objects(), seen.asides());
    }

    /** Returns the first restart planned while the given members are unresponsive, or else the final Wait or Done. */
    private Step nextRestart(Set<Integer> silent) {
        Step step = Planner.plan(silent(silent)).step();
        while (!(step instanceof Step.RestartBroken || step instanceof Step.Wait || step instanceof Step.Done)) {
            new ModelActuator(world).perform(step);
            step = Planner.plan(silent(silent)).step();
        }
        return step;
    }

    @Test
    void badImageIsRevertedWhileAnotherNodeIsLost() {
        world.spec = Specs.spec(5, "i:1");
        run();
        world.spec = Specs.spec(5, World.BAD);
        run();
        assertThat(world.serving()).containsExactly(1, 2, 3, 4);
        world.nodeFails(0); // the node of member 3 only
        world.deletePod(3);
        run();
        world.spec = Specs.spec(5, "i:1");
        run();
        assertThat(world.serving()).containsExactly(1, 2, 4, 5);
    }

    @Test
    void imageThatRunsButNeverRespondsIsCorrected() {
        world.spec = Specs.spec(3, World.BAD);
        run();
        world.spec = Specs.spec(3, "i:1");
        assertThat(nextRestart(Set.of(1, 2, 3))).isInstanceOf(Step.RestartBroken.class);
    }

    @Test
    void singleMemberRevertsToImageThatServed() {
        world.spec = Specs.spec(1, "i:1");
        run();
        world.spec = Specs.spec(1, World.BAD);
        run();
        world.spec = Specs.spec(1, "i:1");
        assertThat(nextRestart(Set.of(1))).isInstanceOf(Step.RestartBroken.class);
    }

    /** Both are really in sync, but too slow for probes and the operator. The new spec gives them more CPU. */
    @Test
    void twoUnresponsiveVotersAreNotRestartedTogether() {
        run();
        world.spec = Specs.spec(3, "i:2");
        var silent = new TreeSet<>(world.voters);
        silent.remove(world.leader);
        Step first = nextRestart(silent);
        assertThat(first).isInstanceOf(Step.RestartBroken.class);
        Objects.requireNonNull(world.pods.get(((Step.RestartBroken) first).id())).terminating = true;
        assertThat(nextRestart(silent)).isInstanceOf(Step.Wait.class);
    }

    @Test
    void retainPolicyAppliesDespiteInvalidSpec() {
        world.spec = Specs.with(world.spec, StorageSpec.of("1Gi", null, ClaimPolicy.Delete));
        run();
        assertThat(world.claims.values()).allMatch(claim -> claim.owned);
        world.spec = Specs.with(Specs.with(world.spec, StorageSpec.of("1Gi", null, ClaimPolicy.Retain)),
                Map.of("no", "setting"));
        run();
        assertThat(world.claims.values()).noneMatch(claim -> claim.owned);
    }

    /** The model fails the test if an ensemble bootstraps twice. */
    @Test
    void memberWithWipedDiskDoesNotBootstrapAgain() {
        world.spec = Specs.spec(1, "i:1");
        run();
        world.claims.values().forEach(claim -> claim.diskOf = null);
        run();
        assertThat(world.serving()).isEmpty();
    }
}
