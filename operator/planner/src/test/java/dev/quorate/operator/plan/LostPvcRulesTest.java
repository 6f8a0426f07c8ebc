package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/**
 * Tests PVCs that are deleted while their Pod is unscheduled, and the admission by the operator that a Pod needs before
 * it starts. A member that mistook a new PVC of the same name for the original would vote with stale data. {@link
 * ClusterModel} fails the test if that happens.
 */
class LostPvcRulesTest {
    private static final List<Integer> ALL = List.of(1, 2, 3);

    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    @Test
    void pvcRestoredUnderPendingPodIsNotMistakenForOriginal() {
        cluster.reconcile();
        loseAndRestore(List.of(2));
        assertThat(cluster.serving()).containsExactly(1, 2, 3);
    }

    @Test
    void unreadyMembersThatLoseTheirPvcsDoNotWaitForEachOther() {
        cluster.reconcile();
        for (int id : List.of(2, 3)) {
            Objects.requireNonNull(cluster.pods.get(id))
                    .pod
                    .getSpec()
                    .getContainers()
                    .getFirst()
                    .setImage(ClusterModel.UNREADY);
            cluster.pvcDeleted(id);
        }
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1, 4, 5);
    }

    /** The Pod cannot start until the operator has admitted it. */
    @Test
    void pvcRestoredWhileOperatorIsDownIsNotMistakenForOriginal() {
        cluster.reconcile();
        ModelPvc lost = lose(2);
        cluster.pvcDeleted(2);
        cluster.settle();
        restore(2, lost);
        cluster.unschedulable.clear();
        cluster.settle();
        assertThat(cluster.serving()).containsExactly(1, 3);
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1, 2, 3);
    }

    /** All other rules are blocked until an administrator acts. */
    @Test
    void pvcsRestoredAfterTotalLossAreNotMistakenForOriginals() {
        cluster.reconcile();
        loseAndRestore(ALL);
        assertThat(cluster.pods).hasSize(3);
    }

    @Test
    void initialMembersStartOnRecreatedPvcs() {
        cluster.unschedulable.addAll(ALL);
        cluster.reconcile();
        ALL.forEach(cluster::pvcDeleted);
        cluster.reconcile();
        cluster.unschedulable.clear();
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1, 2, 3);
    }

    /** An administrator may delete the ConfigMap, and a node needs it to restart the container. */
    @Test
    void admissionConfigMapIsRecreatedAndDeletedWithItsPod() {
        cluster.reconcile();
        Set<String> before = admissions();
        assertThat(before).hasSize(3);
        cluster.objects.keySet().removeAll(before);
        cluster.reconcile();
        assertThat(admissions()).isEqualTo(before);
        cluster.spec = Specs.with(cluster.spec, Map.of("tickTime", "4000"));
        cluster.reconcile();
        assertThat(admissions()).hasSize(3).doesNotContainAnyElementsOf(before);
    }

    @Test
    void admissionRejectedByQuotaDoesNotBlockOtherMembers() {
        cluster.reconcile();
        var operator = new ModelActuator(cluster);
        cluster.podDeleted(2);
        operator.roundsWithout(RuleName.ADMIT_PODS);
        assertThat(cluster.serving()).containsExactly(1, 3);
        cluster.podDeleted(3);
        assertThat(operator.roundsWithout(RuleName.ADMIT_PODS)).anyMatch(Step.StartMembers.class::isInstance);
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1, 2, 3);
    }

    /** Models an administrator who removes the finalizers of PVCs in use and deletes all ConfigMaps. */
    @Test
    void startedPodIsNotMistakenForPendingOne() {
        cluster.reconcile();
        cluster.objects.keySet().removeAll(admissions());
        restore(2, Objects.requireNonNull(cluster.pvcs.get(2)));
        assertThat(Planner.plan(cluster.observe()).step()).isNotInstanceOf(Step.DeleteObject.class);
    }

    private Set<String> admissions() {
        return cluster.pods.values().stream()
                .map(member -> "ConfigMap/" + DesiredState.admission(member.pod))
                .filter(cluster.objects::containsKey)
                .collect(Collectors.toSet());
    }

    /** If a new bootstrap is authorized later, no Pod created for the old cluster may start. */
    @Test
    void pendingPodsAreDeletedWhenAllPvcsAreLost() {
        cluster.reconcile();
        loseAll();
        assertThat(cluster.pods).isEmpty();
    }

    private void loseAll() {
        ALL.forEach(this::lose);
        ALL.forEach(cluster::pvcDeleted);
        cluster.reconcile();
    }

    private void loseAndRestore(List<Integer> ids) {
        var lost = new TreeMap<Integer, ModelPvc>();
        ids.forEach(id -> lost.put(id, lose(id)));
        ids.forEach(cluster::pvcDeleted);
        cluster.reconcile();
        assertThat(cluster.pvcs).doesNotContainKeys(ids.toArray(Integer[]::new));
        lost.forEach(this::restore);
        cluster.unschedulable.clear();
        cluster.reconcile();
    }

    /** Recreates the member's Pod and leaves it unschedulable. */
    private ModelPvc lose(int id) {
        cluster.unschedulable.add(id);
        cluster.podDeleted(id);
        cluster.reconcile();
        return Objects.requireNonNull(cluster.pvcs.get(id));
    }

    private void restore(int id, ModelPvc lost) {
        var restored = new ModelPvc(cluster.uid(), lost.object(), cluster.now());
        restored.diskOf = lost.diskOf;
        cluster.pvcs.put(id, restored);
    }
}
