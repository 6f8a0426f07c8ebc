package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests adoption, repairs beside another owner's object, and the protection of PVCs. */
class OwnershipRulesTest {
    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    @BeforeEach
    void bootstrap() {
        cluster.reconcile();
    }

    @Test
    void orphansAreAdoptedWithoutARestart() {
        List<String> pods = podUids();
        cluster.ensembleOrphaned();

        assertThat(cluster.reconcile().getLast()).isInstanceOf(Step.Done.class);

        assertThat(podUids()).isEqualTo(pods);
        assertThat(cluster.pods.values()).allMatch(member -> cluster.owner.controls(member.pod.getMetadata()));
        assertThat(cluster.objects.values())
                .noneMatch(object -> object.getMetadata().getOwnerReferences().isEmpty());
    }

    @Test
    void secretThatAnAdministratorCreatedIsNotAdopted() {
        HasMetadata secret = object("Secret/zk-credentials");
        ClusterModel.setOwners(secret);
        secret.getMetadata().setLabels(Map.of());

        assertThat(cluster.reconcile()).allMatch(Step.Done.class::isInstance);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"Pod", "PVC", "Service/zk-client", "Secret/zk-credentials", "PodDisruptionBudget/zk-members"})
    void foreignObjectDoesNotStopTheRestartOfAnotherMember(String object) {
        giveAway(object);
        cluster.deletePod(3);

        cluster.reconcile();

        assertThat(cluster.serving()).containsExactly(1, 2, 3);
        assertThat(problem().reason()).isEqualTo(Reason.ForeignObject);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Service/zk-client", "PodDisruptionBudget/zk-members"})
    void foreignObjectDoesNotStopAReplacementAndStaysAsItIs(String object) {
        giveAway(object);
        cluster.deletePod(3);
        cluster.pvcDeleted(3);
        cluster.reconcile();
        cluster.nowMs += 60_000;

        cluster.reconcile();

        assertThat(cluster.serving()).containsExactly(1, 2, 4);
        assertThat(object(object).getMetadata().getOwnerReferences()).containsExactly(ClusterModel.OTHER_OWNER);
    }

    @Test
    void noMemberStartsWithTheCredentialsOfAnEarlierEnsemble() {
        ClusterModel.setOwners(object("Secret/zk-credentials"), new Owner("zk", "earlier").reference());
        cluster.deletePod(3);

        assertThat(Planner.plan(cluster.observe()).step()).isInstanceOf(Step.Wait.class);
    }

    @ParameterizedTest
    @ValueSource(strings = {"Pod", "PVC"})
    void adviceReturnsAMemberWithoutARestart(String object) {
        List<String> pods = podUids();
        giveAway(object);

        new ModelAdministrator(cluster).follow(problem());

        assertThat(cluster.reconcile().getLast()).isInstanceOf(Step.Done.class);
        assertThat(podUids()).isEqualTo(pods);
    }

    @Test
    void retainReleasesEveryPvcWhateverElseIsWrong() {
        cluster.spec = Specs.spec(3, 7, "i:1", ClaimPolicy.Delete, false);
        cluster.reconcile();
        assertThat(cluster.pvcs.values()).allMatch(pvc -> pvc.owned());
        cluster.pvc("data-zk-3").annotate(Labels.REMOVED, Labels.KEPT);
        cluster.bootstrapped = "another cluster";

        cluster.spec = Specs.spec(3, "i:1");
        cluster.reconcile();

        assertThat(problem().reason()).isEqualTo(Reason.ClaimsDisagree);
        assertThat(cluster.pvcs.values()).noneMatch(pvc -> pvc.owned());
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3})
    void memberWhosePvcIsBeingDeletedCannotBeEvictedUntilItIsReplaced(int replicas) {
        var ensemble = new ClusterModel(replicas, new Owner("zk", "cr"));
        ensemble.reconcile();
        ensemble.pvcDeleted(1);
        new ModelActuator(ensemble).roundsWithout(RuleName.ADD_LEARNERS);

        assertThat(ensemble.evict(1)).isFalse();

        ensemble.reconcile();
        assertThat(ensemble.serving()).hasSize(replicas).doesNotContain(1);
        assertThat(ensemble.evict(replicas + 1)).isTrue();
    }

    private void giveAway(String object) {
        switch (object) {
            case "Pod" ->
                ClusterModel.setOwners(Objects.requireNonNull(cluster.pods.get(2)).pod, ClusterModel.OTHER_OWNER);
            case "PVC" -> cluster.pvc("data-zk-2").setOwners(ClusterModel.OTHER_OWNER);
            default -> ClusterModel.setOwners(object(object), ClusterModel.OTHER_OWNER);
        }
    }

    private HasMetadata object(String key) {
        return Objects.requireNonNull(cluster.objects.get(key), key);
    }

    private Problem problem() {
        return Diagnosis.of(cluster.observe()).getFirst();
    }

    private List<String> podUids() {
        return cluster.pods.values().stream().map(member -> member.uid).toList();
    }
}
