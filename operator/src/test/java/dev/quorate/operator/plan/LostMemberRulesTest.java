package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.HealSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.state.Identities;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

/** Tests the loss of Pods and PVCs while another problem or change is in progress. */
class LostMemberRulesTest {
    private final World world = new World(3, new Owner("zk", "cr"));

    /** A new member reports its empty disk as an exclusion, but no data is missing. */
    @Test
    void newLearnerIsNotReportedAsExcluded() {
        run();
        world.spec = Specs.spec(5, "i:1");
        var reasons = EnumSet.noneOf(Reason.class);
        while (world.voters.size() < 5) {
            new ModelActuator(world).round();
            Diagnosis.of(world.look()).forEach(problem -> reasons.add(problem.reason()));
            world.settle();
        }
        assertThat(reasons).contains(Reason.Scaling).doesNotContain(Reason.MemberStaysOut);
    }

    @Test
    void memberLostDuringHaltedUpdateRestartsWithPreviousSpec() {
        run();
        world.spec = Specs.spec(3, World.BAD);
        run();
        int lost = world.serving().iterator().next();
        world.podDeleted(lost);
        run();
        assertThat(world.serving()).hasSize(2).contains(lost);
        world.podDeleted(lost);
        world.spec = Specs.spec(3, "i:2");
        run();
        assertThat(world.serving()).hasSize(3);
        assertThat(world.images()).containsExactly("i:2");
    }

    @Test
    void onlyOneOfSeveralLostMembersTriesNewSpec() {
        world.spec = Specs.spec(5, "i:1");
        run();
        world.spec = Specs.spec(5, World.BAD);
        world.podDeleted(1);
        world.podDeleted(2);
        world.podDeleted(3);
        run();
        assertThat(world.serving()).hasSize(4);
    }

    @Test
    void memberLostWhilePausedRestartsWithPreviousSpec() {
        run();
        world.spec = Specs.spec(3, 7, World.BAD, ClaimPolicy.Retain, true);
        for (int id = 1; id <= 3; id++) {
            world.podDeleted(id);
            run();
        }
        assertThat(world.serving()).hasSize(3);
        assertThat(world.images()).containsExactly("i:1");
    }

    @Test
    void invalidSpecDoesNotPreventRestartOfLostMembers() {
        run();
        world.spec = Specs.with(Specs.spec(5, "i:2"), Map.of("no", "setting"));
        world.podDeleted(1);
        run();
        world.podEnds(2);
        run();
        assertThat(world.serving()).containsExactly(1, 2, 3);
        assertThat(world.images()).containsExactly("i:1");
        assertThat(waitsFor()).isEqualTo(Reason.InvalidSpec);
        world.spec = Specs.spec(5, "i:2");
        run();
        assertThat(world.serving()).hasSize(5);
        assertThat(world.images()).containsExactly("i:2");
    }

    @Test
    void memberWithTerminatingPvcIsReplacedNotRestarted() {
        run();
        world.claimDeleted(2);
        world.spec = Specs.spec(3, "i:2");
        List<Step> steps = run();
        assertThat(steps).noneMatch(step -> step instanceof Step.EvictMember evict && evict.id() == 2);
        assertThat(world.serving()).containsExactly(1, 3, 4);
        assertThat(world.claims).doesNotContainKey(2);
    }

    @Test
    void replacementFinishesIfOldMemberDisappearsFirst() {
        run();
        int lost = world.leader == 3 ? 2 : 3;
        world.claimDeleted(lost);
        do {
            world.settle();
        } while (!(new ModelActuator(world).round() instanceof Step.AddLearners));
        world.podDeleted(lost);
        assertThat(run()).noneMatch(Step.GiveUpClaims.class::isInstance);
        assertThat(world.serving()).hasSize(3).contains(4).doesNotContain(lost);
    }

    @Test
    void singleMemberWithTerminatingPvcTransfersItsData() {
        world.spec = Specs.spec(1, "i:1");
        run();
        world.claimDeleted(1);
        run();
        assertThat(world.serving()).containsExactly(2);
        assertThat(world.anyClaimLost()).isFalse();
    }

    @Test
    void scaleDownRemovesMemberWithTerminatingPvc() {
        run();
        world.claimDeleted(world.leader);
        int doomed = world.leader;
        world.spec = Specs.spec(1, "i:1");
        run();
        assertThat(world.serving()).hasSize(1).doesNotContain(doomed);
    }

    @Test
    void retainedPvcsSurvivePolicyChange() {
        run();
        world.spec = Specs.spec(1, 7, "i:1", ClaimPolicy.Retain, false);
        run();
        world.spec = Specs.spec(1, 7, "i:1", ClaimPolicy.Delete, false);
        run();
        assertThat(world.claims).hasSize(3);
    }

    @Test
    void credentialsInUseAreNotRegenerated() {
        run();
        world.objects.remove("Secret/zk-credentials");
        assertThat(run()).noneMatch(step -> step instanceof Step.MakeCredentials);
        assertThat(waitsFor()).isEqualTo(Reason.CredentialsIncomplete);
        var seen = world.look();
        var unanswered = new Observed(seen.nowMs(), seen.names(), seen.owner(), seen.spec(), seen.founded(),
                seen.foundAgain(), seen.claims(), seen.pods(), new TreeMap<>(), seen.objects());
        assertThat(Planner.plan(unanswered).step()).as("planned by an operator that has just started")
                .isInstanceOf(Step.Wait.class);
        for (int id = 1; id <= 3; id++) {
            world.podDeleted(id);
        }
        run();
        assertThat(world.serving()).hasSize(3);
    }

    @Test
    void nodesAreRecordedWhileCredentialsAreMissing() {
        run();
        world.objects.remove("Secret/zk-credentials");
        world.claim("data-zk-1").node = null;
        assertThat(Planner.plan(world.look()).step()).isInstanceOf(Step.NoteNodes.class);
    }

    @Test
    void guessedMembershipExcludesRemovedMembers() {
        run();
        world.spec = Specs.spec(1, "i:1");
        run();
        int left = world.leader;
        world.podDeleted(left);
        Observed seen = world.look();
        assertThat(Membership.of(seen, Identities.of(seen).orElseThrow()).all()).containsExactly(left);
    }

    @Test
    void podOfEarlierEnsembleOnLostNodeBlocksOnlyItsMember() {
        run();
        world.nodeFails(2); // the node of member 2
        world.ensembleMadeAgain();
        run();
        assertThat(world.serving()).containsExactly(1, 3);
        assertThat(Diagnosis.of(world.look())).singleElement().matches(
                problem -> problem.reason() == Reason.OldProcessMayRun && problem.message().contains("zk-2"));
        world.nodesReturn();
        run();
        assertThat(world.serving()).containsExactly(1, 2, 3);
    }

    @Test
    void reportFromPodOfEarlierEnsembleIsIgnored() {
        run();
        world.settle();
        Observed seen = world.look();
        var later = new Observed(seen.nowMs(), seen.names(), new Owner("zk", "later"), seen.spec(), null, null,
                seen.claims(), new TreeMap<>(Map.of(1, foreign(Objects.requireNonNull(seen.pods().get(1))))),
                seen.answers(), seen.objects());
        assertThat(later.answer(1)).isEmpty();
        assertThat(later.answer(2)).isPresent();
    }

    @Test
    void rejectedPodIsRecreatedWithBackoff() {
        run();
        world.rejected.add(2);
        world.podDeleted(2);
        List<Long> starts = startsWithin(600);
        assertThat(starts.get(1) - starts.get(0)).isLessThan(5_000);
        assertThat(starts).hasSizeBetween(10, 20);
        assertThat(starts.getLast() - starts.get(starts.size() - 2)).isBetween(60_000L, 65_000L);
        world.rejected.clear();
        startsWithin(65);
        assertThat(world.serving()).containsExactly(1, 2, 3);
    }

    /** Runs for the given number of seconds and returns the times at which members were started. */
    private List<Long> startsWithin(int seconds) {
        var starts = new ArrayList<Long>();
        for (int round = 0; round < seconds; round++) {
            world.settle();
            if (new ModelActuator(world).round() instanceof Step.StartMembers) {
                starts.add(world.nowMs);
            }
        }
        return starts;
    }

    @Test
    void rejectedPodHaltsRollingUpdate() {
        run();
        world.rejected.add(3);
        world.spec = Specs.spec(3, "i:2");
        startsWithin(60);
        assertThat(world.serving()).containsExactly(1, 2);
        assertThat(world.images()).containsExactly("i:1", "i:2");
        startsWithin(20);
        assertThat(Diagnosis.of(world.look())).anyMatch(problem -> problem.reason() == Reason.RollHalted
                && problem.message().contains("OutOfcpu"));
    }

    @Test
    void cutOffMemberIsReplacedAfterTimeoutCountedFromQuorum() {
        world.spec = Specs.with(world.spec, 3600, new HealSpec(60), null);
        run();
        int lost = world.leader == 3 ? 2 : 3;
        world.cutOff.addAll(List.of(1, 2, 3));
        stepsWithin(100);
        world.cutOff.retainAll(List.of(lost));
        assertThat(stepsWithin(50)).noneMatch(Step.AddLearners.class::isInstance);
        assertThat(Diagnosis.of(world.look())).singleElement()
                .matches(
                        problem -> problem.message().contains("zk-" + lost + " cannot find the leader, although one exists"));
        stepsWithin(20);
        assertThat(world.voters).hasSize(3).contains(4).doesNotContain(lost);
    }

    @Test
    void memberLoadingItsDataIsNotCutOff() {
        run();
        int other = world.leader == 3 ? 2 : 3;
        world.cutOff.add(other);
        world.settle();
        Observed seen = world.look();
        assertThat(Diagnosis.isCutOff(seen, other)).isTrue();
        MemberReport said = seen.answer(other).orElseThrow();
        var answers = new TreeMap<>(seen.answers());
        answers.put(other,
                new MemberReport(said.atMs(), said.podUid(), said.apiVersion(), said.version(), said.clusterId(),
                        said.role(), 0, 0, 0, said.committed(), said.founded(), false, null, said.supportedLevel(),
                        said.settings()));
        var loading = new Observed(seen.nowMs(), seen.names(), seen.owner(), seen.spec(), seen.founded(),
                seen.foundAgain(), seen.claims(), seen.pods(), answers, seen.objects());
        assertThat(Diagnosis.isCutOff(loading, other)).isFalse();
    }

    @Test
    void memberWithUnsupportedAdminApiIsNotRemovedVoluntarily() {
        world.spec = Specs.spec(5, "i:1");
        run();
        world.newer.addAll(List.of(2, 3));
        world.spec = Specs.spec(3, "i:2");
        run();
        assertThat(world.voters).containsExactly(1, 2, 3, 4, 5);
        assertThat(world.images()).containsExactly("i:1");
        assertThat(((Step.Wait) Planner.plan(world.look()).step()).until().reason())
                .isEqualTo(Problem.Reason.UnknownAdminApi);
        world.newer.remove(2);
        run();
        assertThat(world.voters).as("other members are removed instead").hasSize(3).contains(3);
        world.newer.clear();
        run();
        assertThat(world.images()).containsExactly("i:2");
    }

    @Test
    void cutOffMemberWithNewSpecHaltsRollingUpdate() {
        world.spec = Specs.with(world.spec, 3600, new HealSpec(60), null);
        run();
        int canary = world.leader == 3 ? 2 : 3;
        world.cutOff.add(canary);
        world.spec = Specs.with(Specs.spec(3, "i:2"), 3600, new HealSpec(60), null);
        stepsWithin(1000);
        assertThat(world.members()).containsExactly(1, 2, 3);
        assertThat(Diagnosis.of(world.look())).anyMatch(problem -> problem.reason() == Reason.RollHalted);
    }

    private List<Step> stepsWithin(int seconds) {
        var steps = new ArrayList<Step>();
        for (int round = 0; round < seconds; round++) {
            world.settle();
            steps.add(new ModelActuator(world).round());
        }
        return steps;
    }

    private static ObservedPod foreign(ObservedPod pod) {
        return new ObservedPod(pod.id(), pod.name(), pod.uid(), pod.ip(), pod.node(), false, false, false, true, true,
                null,
                null, null, null, 0, false, null, null, null);
    }

    @Test
    void joiningMemberWithTerminatingPvcIsReplaced() {
        run();
        world.spec = Specs.spec(5, "i:1");
        while (!world.pods.containsKey(5)) {
            stepsWithin(1);
        }
        world.claimDeleted(4);
        run();
        assertThat(world.serving()).containsExactly(1, 2, 3, 5, 6);
    }

    /** There is no leader in this state, and the next Pod would be identical. */
    @Test
    void unschedulablePodIsNotRecreatedDuringHaltedUpdate() {
        run();
        world.spec = Specs.spec(3, World.BAD);
        run();
        int lost = world.serving().stream().filter(id -> id != world.leader).findFirst().orElseThrow();
        world.unschedulable.add(lost);
        world.podDeleted(lost);
        assertThat(stepsWithin(30)).noneMatch(Step.RestartBroken.class::isInstance);
        world.unschedulable.clear();
        run();
        assertThat(world.serving()).hasSize(2);
        world.spec = Specs.spec(3, "i:1");
        run();
        assertThat(world.serving()).hasSize(3);
    }

    @Test
    void retainedPvcsDoNotBlockNewEnsemble() {
        run();
        world.spec = Specs.spec(1, "i:1");
        run();
        world.ensembleMadeAgain();
        world.claimDeleted(world.look().memberClaims().iterator().next().id());
        world.voters.clear();
        Observed seen = world.look();
        assertThat(Identities.of(seen).orElseThrow().founders()).hasSize(1)
                .doesNotContainAnyElementsOf(seen.claims().keySet());
    }

    private Reason waitsFor() {
        return ((Step.Wait) Planner.plan(world.look()).step()).until().reason();
    }

    private List<Step> run() {
        return new ModelActuator(world).rounds();
    }
}
