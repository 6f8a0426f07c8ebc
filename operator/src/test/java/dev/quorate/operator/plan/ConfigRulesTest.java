package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.step.Step;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** Tests ConfigMap handling when the membership has changed since the Pods started and a config change is paused. */
class ConfigRulesTest {
    private final World world = new World(3, new Owner("zk", "cr"));

    @BeforeEach
    void replaceAMemberAndPause() {
        run();
        world.replace.add(2);
        run();
        world.spec = Specs.with(Specs.spec(3, 7, "i:1", ClaimPolicy.Retain, true), Map.of("tickTime", "4000"));
        run();
    }

    /** A quota may reject the Pod, for example. */
    @Test
    void configMapOfLostMemberIsKeptWhileItsPodIsRejected() {
        world.podDeleted(4);
        var steps = new ArrayList<Step>();
        for (int round = 0; round < 10; round++) {
            world.settle();
            Step step = Planner.plan(world.look()).step();
            if (step instanceof Step.StartMembers) {
                step = Planner.plan(world.look(), Set.of("start-members")).step();
            }
            new ModelActuator(world).perform(step);
            steps.add(step);
        }
        assertThat(steps).noneMatch(Step.DeleteObject.class::isInstance);
        assertThat(steps.getLast()).isInstanceOf(Step.Wait.class);
    }

    @Test
    void mountedConfigMapsAreRecreated() {
        List<String> named = world.look().pods().values().stream().map(pod -> "ConfigMap/" + pod.config()).distinct()
                .toList();
        world.objects.keySet().removeAll(named);
        run();
        assertThat(world.objects).containsKeys(named.toArray(String[]::new));
    }

    private void run() {
        new ModelActuator(world).rounds();
    }
}
