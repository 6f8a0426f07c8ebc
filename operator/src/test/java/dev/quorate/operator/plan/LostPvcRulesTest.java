package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.step.Step;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Tests PVCs that are deleted while their Pod is unscheduled. A member that mistook a new PVC of the same name for the
 * original would vote with stale data. {@link World} fails the test if that happens.
 */
class LostPvcRulesTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private final World world = new World(3, new Owner("zk", "cr"));

    @Test
    void pvcRestoredUnderPendingPodIsNotMistakenForOriginal() {
        run();
        loseAndRestore(List.of(2));
        assertThat(world.serving()).containsExactly(1, 2, 3);
    }

    /** The Pod cannot start until the operator has admitted it. */
    @Test
    void pvcRestoredWhileOperatorIsDownIsNotMistakenForOriginal() {
        run();
        ModelPvc lost = lose(2);
        world.claimDeleted(2);
        world.settle();
        restore(2, lost);
        world.unschedulable.clear();
        world.settle();
        assertThat(world.serving()).containsExactly(1, 3);
        run();
        assertThat(world.serving()).containsExactly(1, 2, 3);
    }

    /** All other rules are blocked until an administrator acts. */
    @Test
    void pvcsRestoredAfterTotalLossAreNotMistakenForOriginals() {
        run();
        loseAndRestore(ALL);
        assertThat(world.pods).hasSize(3);
    }

    @Test
    void initialMembersStartOnRecreatedPvcs() {
        world.unschedulable.addAll(ALL);
        run();
        ALL.forEach(world::claimDeleted);
        run();
        world.unschedulable.clear();
        run();
        assertThat(world.serving()).containsExactly(1, 2, 3);
    }

    /** An administrator may delete the ConfigMap, and a node needs it to restart the container. */
    @Test
    void admissionConfigMapIsRecreatedAndDeletedWithItsPod() {
        run();
        Set<String> before = admissions();
        assertThat(before).hasSize(3);
        world.objects.keySet().removeAll(before);
        run();
        assertThat(admissions()).isEqualTo(before);
        world.spec = Specs.with(world.spec, Map.of("tickTime", "4000"));
        run();
        assertThat(admissions()).hasSize(3).doesNotContainAnyElementsOf(before);
    }

    @Test
    void admissionRejectedByQuotaDoesNotBlockOtherMembers() {
        run();
        var operator = new ModelActuator(world);
        world.podDeleted(2);
        operator.roundsWithout("admit-pods");
        assertThat(world.serving()).containsExactly(1, 3);
        world.podDeleted(3);
        assertThat(operator.roundsWithout("admit-pods")).anyMatch(Step.StartMembers.class::isInstance);
        run();
        assertThat(world.serving()).containsExactly(1, 2, 3);
    }

    /** Models an administrator who removes the finalizers of PVCs in use and deletes all ConfigMaps. */
    @Test
    void startedPodIsNotMistakenForPendingOne() {
        run();
        world.objects.keySet().removeAll(admissions());
        restore(2, Objects.requireNonNull(world.claims.get(2)));
        assertThat(Planner.plan(world.look()).step()).isNotInstanceOf(Step.DeleteObject.class);
    }

    private Set<String> admissions() {
        return world.pods.values().stream().map(member -> "ConfigMap/" + Desired.admission(member.pod))
                .filter(world.objects::containsKey).collect(Collectors.toSet());
    }

    /** If a new bootstrap is authorized later, no Pod created for the old cluster may start. */
    @Test
    void pendingPodsAreDeletedWhenAllPvcsAreLost() {
        run();
        loseAll();
        assertThat(world.pods).isEmpty();
    }

    private void loseAll() {
        ALL.forEach(this::lose);
        ALL.forEach(world::claimDeleted);
        run();
    }

    private void loseAndRestore(List<Integer> ids) {
        var lost = new TreeMap<Integer, ModelPvc>();
        ids.forEach(id -> lost.put(id, lose(id)));
        ids.forEach(world::claimDeleted);
        run();
        assertThat(world.claims).doesNotContainKeys(ids.toArray(Integer[]::new));
        lost.forEach(this::restore);
        world.unschedulable.clear();
        run();
    }

    /** Recreates the member's Pod and leaves it unschedulable. */
    private ModelPvc lose(int id) {
        world.unschedulable.add(id);
        world.podDeleted(id);
        run();
        return Objects.requireNonNull(world.claims.get(id));
    }

    private void restore(int id, ModelPvc lost) {
        var restored = new ModelPvc(world.uid(), lost.identity, false);
        restored.foundedMark = lost.foundedMark;
        restored.diskOf = lost.diskOf;
        world.claims.put(id, restored);
    }

    private void run() {
        new ModelActuator(world).rounds();
    }
}
