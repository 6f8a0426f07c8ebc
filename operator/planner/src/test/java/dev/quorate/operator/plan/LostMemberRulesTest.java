package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.HealSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPod.Flag;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.state.TestPod;
import dev.quorate.operator.plan.state.TestReport;
import dev.quorate.operator.plan.state.TestState;
import dev.quorate.operator.plan.step.Step;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the loss of Pods and PVCs while another problem or change is in progress. */
class LostMemberRulesTest {
    private ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    /** A new member reports its empty disk as an exclusion, but no data is missing. */
    @Test
    void newLearnerIsNotReportedAsExcluded() {
        cluster.reconcile();
        cluster.spec = Specs.spec(5, "i:1");
        var reasons = EnumSet.noneOf(Reason.class);
        while (cluster.voters.size() < 5) {
            new ModelActuator(cluster).round();
            Diagnosis.of(cluster.observe()).forEach(problem -> reasons.add(problem.reason()));
            cluster.settle();
        }
        assertThat(reasons).contains(Reason.Scaling).doesNotContain(Reason.MemberStaysOut);
    }

    @Test
    void memberLostDuringHaltedUpdateRestartsWithPreviousSpec() {
        cluster.reconcile();
        cluster.spec = Specs.spec(3, ClusterModel.BAD);
        cluster.reconcile();
        int lost = cluster.serving().iterator().next();
        cluster.podDeleted(lost);
        cluster.reconcile();
        assertThat(cluster.serving()).hasSize(2).contains(lost);
        cluster.podDeleted(lost);
        cluster.spec = Specs.spec(3, "i:2");
        cluster.reconcile();
        assertThat(cluster.serving()).hasSize(3);
        assertThat(cluster.images()).containsExactly("i:2");
    }

    @Test
    void onlyOneOfSeveralLostMembersTriesNewSpec() {
        cluster.spec = Specs.spec(5, "i:1");
        cluster.reconcile();
        cluster.spec = Specs.spec(5, ClusterModel.BAD);
        cluster.podDeleted(1);
        cluster.podDeleted(2);
        cluster.podDeleted(3);
        cluster.reconcile();
        assertThat(cluster.serving()).hasSize(4);
    }

    @Test
    void memberLostWhilePausedRestartsWithPreviousSpec() {
        cluster.reconcile();
        cluster.spec = Specs.spec(3, 7, ClusterModel.BAD, ClaimPolicy.Retain, true);
        for (int id = 1; id <= 3; id++) {
            cluster.podDeleted(id);
            cluster.reconcile();
        }
        assertThat(cluster.serving()).hasSize(3);
        assertThat(cluster.images()).containsExactly("i:1");
    }

    @Test
    void invalidSpecDoesNotPreventRestartOfLostMembers() {
        cluster.reconcile();
        cluster.spec = Specs.with(Specs.spec(5, "i:2"), Map.of("no", "setting"));
        cluster.podDeleted(1);
        cluster.reconcile();
        cluster.podTerminates(2);
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1, 2, 3);
        assertThat(cluster.images()).containsExactly("i:1");
        assertThat(waitsFor()).isEqualTo(Reason.InvalidSpec);
        cluster.spec = Specs.spec(5, "i:2");
        cluster.reconcile();
        assertThat(cluster.serving()).hasSize(5);
        assertThat(cluster.images()).containsExactly("i:2");
    }

    @Test
    void memberWithTerminatingPvcIsReplacedNotRestarted() {
        cluster.reconcile();
        cluster.pvcDeleted(2);
        cluster.spec = Specs.spec(3, "i:2");
        List<Step> steps = cluster.reconcile();
        assertThat(steps).noneMatch(step -> step instanceof Step.EvictMember evict && evict.id() == 2);
        assertThat(cluster.serving()).containsExactly(1, 3, 4);
        assertThat(cluster.pvcs).doesNotContainKey(2);
    }

    @Test
    void replacementFinishesIfOldMemberDisappearsFirst() {
        cluster.reconcile();
        int lost = cluster.leader == 3 ? 2 : 3;
        cluster.pvcDeleted(lost);
        do {
            cluster.settle();
        } while (!(new ModelActuator(cluster).round() instanceof Step.AddLearners));
        cluster.podDeleted(lost);
        assertThat(cluster.reconcile()).noneMatch(Step.MarkPvcsRemoved.class::isInstance);
        assertThat(cluster.serving()).hasSize(3).contains(4).doesNotContain(lost);
    }

    @Test
    void singleMemberWithTerminatingPvcTransfersItsData() {
        cluster.spec = Specs.spec(1, "i:1");
        cluster.reconcile();
        cluster.pvcDeleted(1);
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(2);
        assertThat(cluster.anyPvcLost()).isFalse();
    }

    @Test
    void scaleDownRemovesMemberWithTerminatingPvc() {
        cluster.reconcile();
        cluster.pvcDeleted(cluster.leader);
        int doomed = cluster.leader;
        cluster.spec = Specs.spec(1, "i:1");
        cluster.reconcile();
        assertThat(cluster.serving()).hasSize(1).doesNotContain(doomed);
    }

    @Test
    void retainedPvcsSurvivePolicyChange() {
        cluster.reconcile();
        cluster.spec = Specs.spec(1, 7, "i:1", ClaimPolicy.Retain, false);
        cluster.reconcile();
        cluster.spec = Specs.spec(1, 7, "i:1", ClaimPolicy.Delete, false);
        cluster.reconcile();
        assertThat(cluster.pvcs).hasSize(3);
    }

    @Test
    void deletedCredentialsAreReplacedWhileTheMembersServe() {
        cluster.spec = cluster.spec.toBuilder().image(ClusterModel.LATER).build();
        cluster.reconcile();
        cluster.objects.remove("Secret/zk-credentials");

        assertThat(cluster.reconcile())
                .filteredOn(Step.Action.class::isInstance)
                .containsExactly(new Step.CreateCredentials());
        assertThat(cluster.serving()).hasSize(3);
    }

    @Test
    void credentialsOfMembersWithoutAReportAreNotRegenerated() {
        cluster = ClusterModel.ofOldRelease(3, Defaults.NONE);
        cluster.objects.remove("Secret/zk-credentials");
        assertThat(cluster.reconcile()).noneMatch(step -> step instanceof Step.CreateCredentials);
        assertThat(waitsFor()).isEqualTo(Reason.CredentialsIncomplete);
        var observed = cluster.observe();
        var unanswered =
                new TestState(observed).reports(Map.of()).withoutHistory().build();
        assertThat(Planner.plan(unanswered).step())
                .as("planned by an operator that has just started")
                .isInstanceOf(Step.Wait.class);
        for (int id = 1; id <= 3; id++) {
            cluster.podDeleted(id);
        }
        cluster.reconcile();
        assertThat(cluster.serving()).hasSize(3);
    }

    @Test
    void nodesAreRecordedWhileCredentialsAreMissing() {
        cluster.reconcile();
        cluster.objects.remove("Secret/zk-credentials");
        cluster.pvc("data-zk-1").annotate(Labels.NODE, null);
        assertThat(Planner.plan(cluster.observe()).step()).isInstanceOf(Step.RecordNodes.class);
    }

    @Test
    void guessedMembershipExcludesRemovedMembers() {
        cluster.reconcile();
        cluster.spec = Specs.spec(1, "i:1");
        cluster.reconcile();
        int left = cluster.leader;
        cluster.podDeleted(left);
        ObservedState observed = cluster.observe();
        assertThat(Membership.of(observed, IdentityResolver.of(observed).orElseThrow())
                        .all())
                .containsExactly(left);
    }

    @Test
    void podOfEarlierEnsembleOnLostNodeBlocksOnlyItsMember() {
        cluster.reconcile();
        cluster.nodeFails(2); // the node of member 2
        cluster.ensembleRecreated();
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1, 3);
        assertThat(Diagnosis.of(cluster.observe()))
                .singleElement()
                .matches(problem -> problem.reason() == Reason.OldProcessMayRun
                        && problem.message().contains("zk-2"));
        cluster.nodesReturn();
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1, 2, 3);
    }

    @Test
    void reportFromPodOfEarlierEnsembleIsIgnored() {
        cluster.reconcile();
        cluster.settle();
        ObservedState observed = cluster.observe();
        var later = new TestState(observed)
                .recreated("later")
                .pods(Map.of(1, foreign(Objects.requireNonNull(observed.pods().get(1)))))
                .build();
        assertThat(later.report(1)).isEmpty();
        assertThat(later.report(2)).isPresent();
    }

    @Test
    @Tag("integration")
    void rejectedPodIsRecreatedWithBackoff() {
        cluster.reconcile();
        cluster.rejected.add(2);
        cluster.podDeleted(2);
        List<Long> starts = startsWithin(600);
        assertThat(starts.get(1) - starts.get(0)).isLessThan(5_000);
        assertThat(starts).hasSizeBetween(10, 20);
        assertThat(starts.getLast() - starts.get(starts.size() - 2)).isBetween(60_000L, 65_000L);
        cluster.rejected.clear();
        startsWithin(65);
        assertThat(cluster.serving()).containsExactly(1, 2, 3);
    }

    /** Runs for the given number of seconds and returns the times at which members were started. */
    private List<Long> startsWithin(int seconds) {
        var starts = new ArrayList<Long>();
        for (int round = 0; round < seconds; round++) {
            cluster.settle();
            if (new ModelActuator(cluster).round() instanceof Step.StartMembers) {
                starts.add(cluster.nowMs);
            }
        }
        return starts;
    }

    @Test
    void rejectedPodHaltsRollingUpdate() {
        cluster.reconcile();
        cluster.rejected.add(3);
        cluster.spec = Specs.spec(3, "i:2");
        startsWithin(60);
        assertThat(cluster.serving()).containsExactly(1, 2);
        assertThat(cluster.images()).containsExactly("i:1", "i:2");
        startsWithin(20);
        assertThat(Diagnosis.of(cluster.observe()))
                .anyMatch(problem -> problem.reason() == Reason.RollHalted
                        && problem.message().contains("OutOfcpu"));
    }

    @Test
    void cutOffMemberIsReplacedAfterTimeoutCountedFromQuorum() {
        cluster.spec = Specs.with(cluster.spec, 3600, new HealSpec(60), null);
        cluster.reconcile();
        int lost = cluster.leader == 3 ? 2 : 3;
        cluster.cutOff.addAll(List.of(1, 2, 3));
        stepsWithin(100);
        cluster.cutOff.retainAll(List.of(lost));
        assertThat(stepsWithin(50)).noneMatch(Step.AddLearners.class::isInstance);
        assertThat(Diagnosis.of(cluster.observe()))
                .singleElement()
                .matches(problem ->
                        problem.message().contains("zk-" + lost + " cannot find the leader, although one " + "exists"));
        stepsWithin(20);
        assertThat(cluster.voters).hasSize(3).contains(4).doesNotContain(lost);
    }

    @Test
    void memberLoadingItsDataIsNotCutOff() {
        cluster.reconcile();
        int other = cluster.leader == 3 ? 2 : 3;
        cluster.cutOff.add(other);
        cluster.settle();
        ObservedState observed = cluster.observe();
        assertThat(Diagnosis.isCutOff(observed, other)).isTrue();
        MemberReport reported = observed.report(other).orElseThrow();
        var reports = new TreeMap<>(observed.reports());
        reports.put(other, new TestReport(reported).history(0, 0).build());
        var loading = new TestState(observed).reports(reports).build();
        assertThat(Diagnosis.isCutOff(loading, other)).isFalse();
    }

    @Test
    void memberWithUnsupportedAdminApiIsNotRemovedVoluntarily() {
        cluster.spec = Specs.spec(5, "i:1");
        cluster.reconcile();
        cluster.newer.addAll(List.of(2, 3));
        cluster.spec = Specs.spec(3, "i:2");
        cluster.reconcile();
        assertThat(cluster.voters).containsExactly(1, 2, 3, 4, 5);
        assertThat(cluster.images()).containsExactly("i:1");
        assertThat(((Step.Wait) Planner.plan(cluster.observe()).step()).until().reason())
                .isEqualTo(Problem.Reason.UnknownAdminApi);
        cluster.newer.remove(2);
        cluster.reconcile();
        assertThat(cluster.voters)
                .as("other members are removed instead")
                .hasSize(3)
                .contains(3);
        cluster.newer.clear();
        cluster.reconcile();
        assertThat(cluster.images()).containsExactly("i:2");
    }

    @Test
    @Tag("integration")
    void cutOffMemberWithNewSpecHaltsRollingUpdate() {
        cluster.spec = Specs.with(cluster.spec, 3600, new HealSpec(60), null);
        cluster.reconcile();
        int canary = cluster.leader == 3 ? 2 : 3;
        cluster.cutOff.add(canary);
        cluster.spec = Specs.with(Specs.spec(3, "i:2"), 3600, new HealSpec(60), null);
        stepsWithin(1000);
        assertThat(cluster.members()).containsExactly(1, 2, 3);
        assertThat(Diagnosis.of(cluster.observe())).anyMatch(problem -> problem.reason() == Reason.RollHalted);
    }

    private List<Step> stepsWithin(int seconds) {
        var steps = new ArrayList<Step>();
        for (int round = 0; round < seconds; round++) {
            cluster.settle();
            steps.add(new ModelActuator(cluster).round());
        }
        return steps;
    }

    private static ObservedPod foreign(ObservedPod pod) {
        return new TestPod(pod)
                .flag(Flag.OURS, false)
                .flag(Flag.TERMINATING, true)
                .build();
    }

    @Test
    void joiningMemberWithTerminatingPvcIsReplaced() {
        cluster.reconcile();
        cluster.spec = Specs.spec(5, "i:1");
        while (!cluster.pods.containsKey(5)) {
            stepsWithin(1);
        }
        cluster.pvcDeleted(4);
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1, 2, 3, 5, 6);
    }

    /** There is no leader in this state, and the next Pod would be identical. */
    @Test
    void unschedulablePodIsNotRecreatedDuringHaltedUpdate() {
        cluster.reconcile();
        cluster.spec = Specs.spec(3, ClusterModel.BAD);
        cluster.reconcile();
        int lost = cluster.serving().stream()
                .filter(id -> id != cluster.leader)
                .findFirst()
                .orElseThrow();
        cluster.unschedulable.add(lost);
        cluster.podDeleted(lost);
        assertThat(stepsWithin(30)).noneMatch(Step.RestartBroken.class::isInstance);
        cluster.unschedulable.clear();
        cluster.reconcile();
        assertThat(cluster.serving()).hasSize(2);
        cluster.spec = Specs.spec(3, "i:1");
        cluster.reconcile();
        assertThat(cluster.serving()).hasSize(3);
    }

    @Test
    void retainedPvcsDoNotBlockNewEnsemble() {
        cluster.reconcile();
        cluster.spec = Specs.spec(1, "i:1");
        cluster.reconcile();
        cluster.ensembleRecreated();
        cluster.pvcDeleted(cluster.observe().memberPvcs().iterator().next().id());
        cluster.voters.clear();
        ObservedState observed = cluster.observe();
        assertThat(IdentityResolver.of(observed).orElseThrow().initialMembers())
                .hasSize(1)
                .doesNotContainAnyElementsOf(observed.pvcs().keySet());
    }

    private Reason waitsFor() {
        return ((Step.Wait) Planner.plan(cluster.observe()).step()).until().reason();
    }
}
