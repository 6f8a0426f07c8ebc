package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.MaintenanceSpec;
import dev.quorate.crds.MaintenanceWindow;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.membership.Replacements;
import dev.quorate.operator.plan.state.Problem;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests the replacement of a member when required anti-affinity allows one member per zone and all three zones are
 * occupied.
 */
class PlacementRulesTest {
    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));
    private final ModelActuator operator = new ModelActuator(cluster);

    @BeforeEach
    void start() {
        cluster.spec = ModelAntiAffinity.onePerZone(cluster.spec);
        operator.rounds();
    }

    @Test
    void oldMemberServesUntilItsSuccessorVotes() {
        cluster.replace.add(2);
        for (int round = 0; round < 40; round++) {
            cluster.settle();
            assertThat(cluster.serving()).hasSize(3);
            operator.round();
        }
        assertOnePerZone(1, 3, 4);
    }

    @Test
    void successorStillRepelsEveryOtherMember() {
        cluster.replace.add(2);
        operator.rounds();
        Pod sameIdInAnotherEnsemble = new PodBuilder(pod(1))
                .editMetadata()
                .addToLabels(Labels.ENSEMBLE, "other")
                .addToLabels(Labels.MEMBER_ID, "2")
                .endMetadata()
                .build();

        assertThat(List.of(pod(1), pod(3), sameIdInAnotherEnsemble))
                .allMatch(other -> ModelAntiAffinity.repels(pod(4), other));
    }

    @Test
    void scheduledSuccessorIsKeptIfAnotherMemberLosesItsPvc() {
        cluster.replace.add(2);
        for (int round = 0; round < 20 && !cluster.runs(4); round++) {
            operator.round();
            cluster.settle();
        }
        assertThat(cluster.voters).containsExactly(1, 2, 3);

        cluster.pvcDeleted(3);
        operator.rounds();
        operator.rounds();
        assertOnePerZone(1, 4, 5);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void onlyTheMemberThatLosesItsPvcIsReplacedOutsideTheMaintenanceWindow(int id) {
        var closed = new MaintenanceSpec("UTC", List.of(new MaintenanceWindow(null, "12:00", 1)));
        cluster.spec = cluster.spec.toBuilder().maintenance(closed).build();
        cluster.replace.addAll(List.of(1, 2, 3));
        cluster.pvcDeleted(id);
        operator.rounds();
        operator.rounds();

        assertThat(cluster.voters).hasSize(3).doesNotContain(id).isSubsetOf(1, 2, 3, 4);
    }

    @Test
    void successorIsDroppedIfAnotherMemberIsToBeReplacedInstead() {
        cluster.replace.add(2);
        for (int round = 0; round < 20 && !cluster.runs(4); round++) {
            operator.round();
            cluster.settle();
        }
        cluster.replace.clear();
        cluster.replace.add(3);
        operator.rounds();
        assertOnePerZone(1, 2, 5);
    }

    @Test
    void successorDoesNotReplaceAMemberOfAnotherZoneThatIsLostMeanwhile() {
        cluster.replace.add(2);
        for (int round = 0; round < 20 && !cluster.runs(4); round++) {
            operator.round();
            cluster.settle();
        }
        cluster.nodeFails(0);
        cluster.replace.add(3);
        operator.rounds();
        assertThat(cluster.voters).doesNotContain(4);
    }

    @Test
    void memberGetsItsZoneBackFromAMemberThatWaitedForCapacity() {
        cluster.spec = cluster.spec.toBuilder().replicas(5).build();
        operator.rounds();
        cluster.deletePod(2);
        cluster.settle();
        assertThat(Objects.requireNonNull(cluster.pods.get(4)).node).isEqualTo("node2");

        operator.rounds();
        assertThat(cluster.serving()).containsExactly(1, 2, 3).isEqualTo(cluster.voters);
        assertThat(cluster.pods.values().stream().map(member -> member.node).filter(Objects::nonNull))
                .containsExactlyInAnyOrder("node0", "node1", "node2");
    }

    @Test
    void memberGetsItsZoneBackFromASuccessorWithoutAQuorum() {
        cluster.pvcDeleted(3);
        cluster.deletePod(3);
        cluster.replace.add(3);
        for (int round = 0; round < 20 && !cluster.pods.containsKey(4); round++) {
            cluster.settle();
            operator.round();
        }
        cluster.deletePod(1);
        cluster.settle();
        assertThat(Objects.requireNonNull(cluster.pods.get(4)).node).isEqualTo("node1");
        assertThat(cluster.quorumRuns()).isFalse();

        operator.rounds();
        assertOnePerZone(1, 2, 5);
    }

    @Test
    void newVoterReturnsBesideTheRemovedMemberWithoutAQuorum() {
        cluster.replace.add(2);
        for (int round = 0; round < 20 && !cluster.voters.contains(4); round++) {
            cluster.settle();
            operator.round();
        }
        cluster.pvcDeleted(3);
        cluster.deletePod(3);
        cluster.deletePod(4);
        cluster.settle();
        assertThat(cluster.pods).containsOnlyKeys(1, 2);
        assertThat(cluster.quorumRuns()).isFalse();

        operator.rounds();
        assertThat(cluster.serving()).contains(1, 4);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void memberWithoutItsPvcIsReplacedWhicheverWasDeletedFirst(boolean podFirst) {
        if (podFirst) {
            cluster.deletePod(2);
        }
        cluster.pvcDeleted(2);
        cluster.deletePod(2);
        operator.rounds();
        assertThat(cluster.pvcs).as("a restore tool may still recreate the PVC").containsOnlyKeys(1, 3);

        cluster.nowMs += Replacements.PVC_GRACE_SECONDS * 1000L;
        operator.rounds();
        assertOnePerZone(1, 3, 4);
    }

    private Pod pod(int id) {
        return Objects.requireNonNull(cluster.pods.get(id)).pod;
    }

    private void assertOnePerZone(Integer... voters) {
        assertThat(cluster.serving()).containsExactly(voters).isEqualTo(cluster.voters);
        assertThat(cluster.pods.values())
                .extracting(member -> member.node)
                .hasSize(3)
                .doesNotHaveDuplicates();
    }

    /** The manual gives this way out. */
    @Test
    void memberThatANewPlacementKeepsPendingCanBeReplaced() {
        cluster.reconcile();
        cluster.unschedulable.add(3);
        cluster.spec = SpecChange.set(cluster.spec, "podTemplate/nodeSelector", "{dedicated: quorate}");
        cluster.reconcile();
        assertThat(Diagnosis.of(cluster.observe())).extracting(Problem::reason).contains(Problem.Reason.RollHalted);

        cluster.replace.add(3);
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1, 2, 4);
        assertThat(Diagnosis.of(cluster.observe())).isEmpty();
    }
}
