package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.HealSpec;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests members whose status the operator cannot read, and their upgrade by a stop of all. */
class OldReleaseTest {
    private static final long HOUR_MS = 3_600_000;

    private ClusterModel cluster = ClusterModel.ofOldRelease(3, Defaults.NONE);

    @Test
    void oldMembersAreReportedAndNotRestartedForANewImage() {
        List<String> pods = podUids();
        setImage(ClusterModel.LATEST);
        cluster.nowMs += HOUR_MS;

        assertThat(cluster.reconcile())
                .allMatch(step -> step instanceof Step.Wait || step instanceof Step.ApplyObjects);
        assertThat(podUids()).isEqualTo(pods);
        assertThat(Diagnosis.of(cluster.observe()).getFirst().message())
                .contains("zk-1 runs release 0.8.0", "zk-3 runs release 0.8.0", "operator of 0.9.0", "spec.hibernated");
    }

    @Test
    void lostPodReturnsWithTheRecordedImage() {
        setImage(ClusterModel.LATEST);
        cluster.podDeleted(2);
        cluster.reconcile();

        assertThat(cluster.images()).containsExactly(ClusterModel.OLD);
        assertThat(cluster.serving()).containsExactly(1, 2, 3);
    }

    @Test
    void oldMembersWithoutAQuorumAreNotLost() {
        cluster.spec = Specs.withLostMembers(Specs.withImage(cluster.spec, ClusterModel.LATEST), List.of(1, 2, 3));
        cluster.cutOff.addAll(List.of(1, 2, 3));
        List<String> pods = podUids();
        cluster.reconcile();
        cluster.nowMs += HOUR_MS;

        assertThat(cluster.reconcile()).allMatch(Step.Wait.class::isInstance);
        assertThat(podUids()).isEqualTo(pods);
        assertThat(reasons()).containsExactly(Reason.UpgradeRequired, Reason.Rolling);
    }

    @Test
    void oldMemberThatWaitsForItsPeersIsNotRestarted() {
        setImage(ClusterModel.LATEST);
        cluster.nodeFails(0);
        cluster.nodeFails(2);
        cluster.reconcile();
        cluster.nowMs += HOUR_MS;
        cluster.reconcile();

        assertThat(cluster.images()).containsExactly(ClusterModel.OLD);
    }

    @Test
    void oldMemberThatTheOthersRefuseIsNotReplaced() {
        cluster = new ClusterModel(3, new Owner("zk", "cr"));
        cluster.spec = cluster.spec.toBuilder().heal(new HealSpec(3)).build();
        cluster.reconcile();
        setImage(ClusterModel.OLD);
        cluster.nowMs += HOUR_MS;
        cluster.reconcile();

        assertThat(cluster.voters).containsExactly(1, 2, 3);
        assertThat(cluster.serving()).containsExactly(1, 2);
        assertThat(reasons()).first().isEqualTo(Reason.UpgradeRequired);

        setImage("i:1");
        assertThat(cluster.serving()).containsExactly(1, 2, 3);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 3, 5})
    void wakingStartsAllMembersOnTheNewImage(int replicas) {
        cluster = ClusterModel.ofOldRelease(replicas, Defaults.NONE);
        List<Step> steps = wakeWith(ClusterModel.LATEST);

        assertThat(startedImages(steps)).hasSize(replicas).containsOnly(ClusterModel.LATEST);
        assertThat(cluster.serving()).hasSize(replicas);
        assertThat(reasons()).isEmpty();
    }

    @Test
    void wakingWaitsForTheNodeOfTheFirstMember() {
        cluster.unschedulable.add(1);
        wakeWith(ClusterModel.LATEST);
        assertThat(cluster.pods).containsOnlyKeys(1);

        cluster.unschedulable.clear();
        assertThat(startedImages(cluster.reconcile())).containsExactly(ClusterModel.LATEST, ClusterModel.LATEST);
    }

    @Test
    void othersReturnToTheirImageIfTheFirstMemberGetsNoNodeInTime() {
        cluster.unschedulable.add(1);
        wakeWith(ClusterModel.LATEST);
        cluster.nowMs += cluster.spec.readyTimeoutSeconds() * 1000L;
        cluster.reconcile();

        assertThat(cluster.serving()).containsExactly(2, 3);
    }

    @Test
    void badImageOnWakingCostsOneMember() {
        cluster = new ClusterModel(3, new Owner("zk", "cr"));
        cluster.reconcile();

        assertThat(startedImages(wakeWith(ClusterModel.BAD))).containsExactly(ClusterModel.BAD, "i:1", "i:1");
        assertThat(cluster.serving()).containsExactly(2, 3);
        assertThat(reasons()).contains(Reason.RollHalted);
    }

    private List<Step> wakeWith(String image) {
        cluster.spec = cluster.spec.toBuilder().hibernated(true).image(image).build();
        cluster.reconcile();
        assertThat(cluster.pods).isEmpty();
        cluster.spec = cluster.spec.toBuilder().hibernated(false).build();
        return cluster.reconcile();
    }

    private static List<String> startedImages(List<Step> steps) {
        return steps.stream()
                .filter(Step.StartMembers.class::isInstance)
                .flatMap(step -> ((Step.StartMembers) step).starts().stream())
                .map(start -> start.pod().getSpec().getContainers().getFirst().getImage())
                .toList();
    }

    private void setImage(String image) {
        cluster.spec = Specs.withImage(cluster.spec, image);
        cluster.reconcile();
    }

    private List<String> podUids() {
        return cluster.pods.values().stream().map(member -> member.uid).toList();
    }

    private List<Reason> reasons() {
        return Diagnosis.of(cluster.observe()).stream().map(Problem::reason).toList();
    }
}
