package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.state.Identities;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests rolling updates of ensembles that are already unhealthy when the spec changes. */
class RollingUpdateRulesTest {
    private final World world = new World(3, new Owner("zk", "cr"));

    @Test
    void correctedSpecReachesMembersThatAreInSyncButNotReady() {
        world.spec = Specs.spec(3, World.UNREADY);
        run();
        assertThat(world.serving()).hasSize(3).noneMatch(world::isReady);
        int leader = world.leader;
        world.spec = Specs.spec(3, "i:1");
        List<Step> steps = run();
        assertThat(steps).filteredOn(step -> step instanceof Step.RestartUnready).hasSize(2)
                .noneMatch(step -> ((Step.RestartUnready) step).id() == leader);
        assertThat(steps).as("the last one, whose eviction the budget allows").filteredOn(Step.EvictMember.class::isInstance)
                .hasSize(1);
        assertThat(world.serving()).hasSize(3).allMatch(world::isReady);
    }

    @Test
    void ineffectiveCorrectionIsTriedByOneMember() {
        world.spec = Specs.spec(3, World.UNREADY);
        run();
        world.spec = Specs.with(world.spec, Map.of("tickTime", "4000"));
        assertThat(run()).filteredOn(step -> step instanceof Step.RestartUnready).hasSize(1);
        world.nowMs += 601_000;
        assertThat(Diagnosis.of(world.look())).anyMatch(problem -> problem.reason() == Reason.RollHalted);
    }

    @Test
    void scalingAndCorrectionDoNotDeadlock() {
        world.spec = Specs.spec(5, World.UNREADY);
        run();
        world.spec = Specs.spec(3, "i:1");
        run();
        assertThat(world.serving()).hasSize(3).allMatch(world::isReady);
    }

    /** For example, its node cannot probe it. No spec change would help. */
    @Test
    void inSyncMemberThatIsNotReadyCanBeReplaced() {
        run();
        world.replace.add(2);
        assertThat(replacedWhileUnready(2)).containsExactly(2);
        assertThat(replacedWhileUnready(3)).as("another one is not Ready").isEmpty();
    }

    private Set<Integer> replacedWhileUnready(int id) {
        Observed seen = world.look();
        var pods = new TreeMap<>(seen.pods());
        pods.computeIfPresent(id, (same, pod) -> unready(pod));
        var now = new Observed(seen.nowMs(), seen.names(), seen.owner(), seen.spec(), seen.founded(),
                seen.foundAgain(), seen.claims(), pods, seen.answers(), seen.objects(), seen.asides());
        return Replacements.of(now, Membership.of(now, Identities.of(now).orElseThrow())).keySet();
    }

    private static ObservedPod unready(ObservedPod pod) {
        return new ObservedPod(pod.id(), pod.name(), pod.uid(), pod.ip(), pod.node(), true, false, false, false, false,
                pod.inputHash(), pod.config(), pod.voterLabel(), pod.roleLabel(), 60_000, false, null, null,
                pod.inputs());
    }

    /** Reconciles until the planner is idle and returns the steps. */
    private List<Step> run() {
        return new ModelActuator(world).rounds();
    }
}
