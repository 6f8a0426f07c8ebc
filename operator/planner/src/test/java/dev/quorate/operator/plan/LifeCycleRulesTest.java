package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.crds.HealSpec;
import dev.quorate.crds.MaintenanceSpec;
import dev.quorate.crds.MaintenanceWindow;
import dev.quorate.crds.StorageSpec;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.config.MemberLine;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.state.VoterBudget;
import dev.quorate.operator.plan.step.RuleName;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.ChangeMembers;
import dev.quorate.operator.plan.step.Step.EvictMember;
import dev.quorate.operator.plan.step.Step.HandOverLeader;
import io.fabric8.kubernetes.api.model.LabelSelectorRequirement;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests which steps the planner takes, and in which order, to scale, update and replace members. */
class LifeCycleRulesTest {
    private final ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    @Test
    void stuckBootstrapExplainsHowToStartOver() {
        cluster.spec = Specs.spec(5, "i:1");
        cluster.rejected.addAll(List.of(4, 5));
        cluster.reconcile();
        cluster.spec = Specs.spec(3, "i:1");
        cluster.reconcile();
        assertThat(cluster.isBootstrapped()).isFalse();
        assertThat(stuckBootstrapMessage()).contains("capacity for zk-4, zk-5").doesNotContain("delete");
        Objects.requireNonNull(cluster.pvcs.get(5)).unbind();
        assertThat(stuckBootstrapMessage())
                .contains(
                        "or start over, since nothing is stored yet:",
                        "delete pvc --ignore-not-found data-zk-1 data-zk-2 data-zk-3 data-zk-4 data-zk-5,");
        cluster.pvc("data-zk-5").bind();
        cluster.rejected.clear();
        cluster.nowMs += 60_000; // the longest backoff
        cluster.reconcile();
        assertThat(cluster.serving())
                .as("bootstrapped with five, then scaled down")
                .hasSize(3);
    }

    private String stuckBootstrapMessage() {
        return Diagnosis.of(cluster.observe()).stream()
                .filter(problem -> problem.reason() == Reason.FoundersMissing)
                .map(Problem::message)
                .findFirst()
                .orElse("");
    }

    @Test
    void scaleUpSynchronizesLearnersAndRaisesBudgetFirst() {
        cluster.reconcile();
        cluster.spec = Specs.spec(5, "i:1");
        List<Step> steps = cluster.reconcile();
        assertThat(steps.stream().map(LifeCycleRulesTest::name).toList())
                .containsSubsequence("AddLearners", "StartMembers", "budget 4", "label [zk-4, zk-5]", "ChangeMembers");
        assertThat(only(steps, ChangeMembers.class).add())
                .map(MemberLine::text)
                .containsExactly(
                        "server.4=zk-4.zk-members.ns.svc:2888:3888:participant",
                        "server.5=zk-5.zk-members.ns.svc:2888:3888:participant");
        assertThat(cluster.voters).containsExactly(1, 2, 3, 4, 5);
    }

    @Test
    void noVoterIsAddedWhileBudgetIsRejected() {
        cluster.reconcile();
        cluster.spec = Specs.spec(5, "i:1");
        while (!Planner.plan(cluster.observe()).rule().equals(RuleName.BUDGET)) {
            new ModelActuator(cluster).round();
            cluster.settle();
        }
        assertThat(Planner.plan(cluster.observe(), Set.of(RuleName.BUDGET)).step())
                .isInstanceOf(Step.Wait.class);
        assertThat(Planner.plan(cluster.observe(), Set.of(RuleName.OBJECTS)).rule())
                .isEqualTo(RuleName.BUDGET);
    }

    @Test
    void scaleDownKeepsLeaderAndLowersBudgetAfterwards() {
        cluster.reconcile();
        cluster.spec = Specs.spec(5, "i:1");
        cluster.reconcile();
        cluster.leader = 5;
        cluster.spec = Specs.spec(3, "i:1");
        List<Step> steps = cluster.reconcile();
        assertThat(only(steps, ChangeMembers.class).remove())
                .as("2 is on the node of the leader")
                .containsExactly(2, 4);
        assertThat(steps.stream().map(LifeCycleRulesTest::name).toList())
                .containsSubsequence(
                        "ChangeMembers", "label [zk-2, zk-4]", "budget 2", "GiveUpClaims", "EndRemoved", "EndRemoved");
        assertThat(cluster.voters).containsExactly(1, 3, 5);
        assertThat(cluster.observe().pvcs().get(2)).matches(ObservedPvc::removed, "kept and marked");
    }

    @Test
    void scaleDownKeepsMembersInDistinctZones() {
        cluster.spec = Specs.spec(5, "i:1");
        cluster.reconcile();
        cluster.voters.forEach(id -> moveTo(id, "n" + id));
        cluster.zones.putAll(Map.of("n1", "a", "n2", "b", "n3", "c", "n4", "a", "n5", "b"));
        cluster.leader = 4;
        cluster.spec = Specs.spec(3, "i:1");
        cluster.reconcile();
        assertThat(cluster.voters).containsExactly(2, 3, 4);
    }

    @Test
    void scaleDownKeepsMembersOnDistinctNodes() {
        cluster.spec = Specs.spec(4, "i:1");
        cluster.reconcile();
        moveTo(3, "node1"); // the leader's node; the observer moves elsewhere
        moveTo(4, "node0");
        cluster.spec = Specs.spec(3, "i:1");
        cluster.reconcile();
        assertThat(cluster.voters).containsExactly(1, 2, 4);
    }

    private void moveTo(int id, String node) {
        ModelPvc pvc = Objects.requireNonNull(cluster.pvcs.get(id));
        pvc.home = node;
        pvc.annotate(Labels.NODE, node);
        pvc.processNode = node;
        Objects.requireNonNull(cluster.pods.get(id)).node = node;
    }

    @Test
    void newMemberMayShareNodeWithMemberItReplaces() {
        cluster.reconcile();
        cluster.replace.add(2);
        assertThat(only(cluster.reconcile(), Step.StartMembers.class)
                        .starts()
                        .getFirst()
                        .pod()
                        .getSpec()
                        .getAffinity()
                        .getPodAntiAffinity()
                        .getPreferredDuringSchedulingIgnoredDuringExecution())
                .hasSize(2)
                .allSatisfy(apart -> assertThat(
                                apart.getPodAffinityTerm().getLabelSelector().getMatchExpressions())
                        .containsExactly(new LabelSelectorRequirement("quorate.dev/member-id", "NotIn", List.of("2"))));
    }

    @Test
    void scaleDownRemovesOutOfSyncMembersFirst() {
        cluster.spec = Specs.spec(5, "i:1");
        cluster.reconcile();
        cluster.nodeFails(2); // the node of members 2 and 5
        cluster.spec = Specs.spec(3, "i:1");
        cluster.settle();
        assertThat(only(cluster.reconcile(), ChangeMembers.class).remove()).containsExactly(2, 5);
    }

    @Test
    void evenReplicaCountAddsObserver() {
        cluster.spec = Specs.spec(4, "i:1");
        cluster.reconcile();
        assertThat(cluster.voters).containsExactly(1, 2, 3);
        assertThat(cluster.members()).containsExactly(1, 2, 3, 4);
        cluster.spec = Specs.spec(2, "i:1");
        cluster.reconcile();
        assertThat(cluster.voters).hasSize(1);
        assertThat(cluster.members()).hasSize(2);
    }

    @Test
    void membersBeyondMaxVotersObserve() {
        cluster.spec = Specs.spec(5, 3, "i:1", ClaimPolicy.Retain, false);
        cluster.reconcile();
        assertThat(cluster.voters).hasSize(3);
        assertThat(cluster.serving()).hasSize(5);
    }

    @Test
    void revertedScaleUpDoesNotReuseIds() {
        cluster.reconcile();
        cluster.spec = Specs.spec(5, "i:1");
        while (!(step() instanceof Step.StartMembers)) {
            cluster.settle();
        }
        cluster.spec = Specs.spec(3, "i:1");
        List<Step> steps = cluster.reconcile();
        assertThat(steps).noneMatch(step -> step instanceof ChangeMembers);
        cluster.spec = Specs.spec(5, "i:1");
        cluster.reconcile();
        assertThat(cluster.voters).containsExactly(1, 2, 3, 6, 7);
    }

    @Test
    void pvcsOfRemovedMembersAreDeletedUnderDeletePolicy() {
        cluster.spec = Specs.spec(3, 7, "i:1", ClaimPolicy.Delete, false);
        cluster.reconcile();
        cluster.spec = Specs.spec(1, 7, "i:1", ClaimPolicy.Delete, false);
        assertThat(cluster.reconcile().stream().map(LifeCycleRulesTest::name).toList())
                .containsSubsequence("EndRemoved", "DeleteClaim");
        assertThat(cluster.observe().pvcs()).hasSize(1);
    }

    @Test
    void observersThenFollowersThenTheLeaderAreRestarted() {
        cluster.spec = Specs.spec(4, "i:1");
        cluster.reconcile();
        int leader = cluster.leader;
        cluster.spec = Specs.spec(4, "i:2");
        List<Step> steps = cluster.reconcile();
        assertThat(steps.stream()
                        .filter(step -> step instanceof EvictMember)
                        .map(step -> ((EvictMember) step).id())
                        .toList())
                .containsExactly(4, 3, 2, leader);
        assertThat(steps.stream()
                        .map(LifeCycleRulesTest::name)
                        .filter(name -> name.matches("Evict.*|HandOver.*"))
                        .toList())
                .containsExactly("EvictMember", "EvictMember", "EvictMember", "HandOverLeader", "EvictMember");
        assertThat(only(steps, HandOverLeader.class).leader().id()).isEqualTo(leader);
        assertThat(cluster.images()).containsExactly("i:2");
    }

    @Test
    void badSpecHaltsAtFirstMemberAndCanBeReverted() {
        cluster.reconcile();
        cluster.spec = Specs.spec(3, ClusterModel.BAD);
        List<Step> steps = cluster.reconcile();
        assertThat(steps.stream().filter(step -> step instanceof EvictMember).toList())
                .hasSize(1);
        assertThat(((Step.Wait) Planner.plan(cluster.observe()).step()).until().reason())
                .isEqualTo(Reason.RollHalted);
        assertThat(cluster.serving()).hasSize(2);
        cluster.spec = Specs.spec(3, "i:1");
        assertThat(cluster.reconcile().stream().map(LifeCycleRulesTest::name).toList())
                .contains("RestartBroken")
                .doesNotContain("EvictMember");
        assertThat(cluster.serving()).hasSize(3);
    }

    @Test
    void revertedSpecReachesInSyncMemberThatIsNotReady() {
        cluster.reconcile();
        cluster.spec = Specs.spec(3, ClusterModel.UNREADY);
        assertThat(cluster.reconcile())
                .filteredOn(step -> step instanceof EvictMember)
                .hasSize(1);
        cluster.nowMs += 601_000;
        assertThat(((Step.Wait) Planner.plan(cluster.observe()).step()).until().reason())
                .isEqualTo(Reason.RollHalted);
        cluster.spec = Specs.spec(3, "i:1");
        assertThat(cluster.reconcile())
                .filteredOn(step -> step instanceof EvictMember)
                .hasSize(1);
        assertThat(cluster.images()).containsExactly("i:1");
    }

    @Test
    void ensembleThatNeverServedAppliesCorrectedSpec() {
        cluster.spec = Specs.spec(3, ClusterModel.BAD);
        cluster.reconcile();
        cluster.spec = Specs.spec(3, "i:1");
        cluster.reconcile();
        assertThat(cluster.serving()).hasSize(3);
    }

    @Test
    void dynamicSettingsAreAppliedWithoutRestart() {
        cluster.reconcile();
        cluster.spec = withConfig(Map.of("snapCount", "5000"));
        List<Step> steps = cluster.reconcile();
        assertThat(only(steps, Step.ChangeSettings.class).members())
                .extracting(Step.Contact::id)
                .containsExactly(1, 2, 3);
        assertThat(steps).noneMatch(step -> step instanceof EvictMember || step instanceof HandOverLeader);
        cluster.podDeleted(2);
        steps = cluster.reconcile();
        assertThat(steps).noneMatch(step -> step instanceof Step.ChangeSettings);
        assertThat(config(2)).as("reads the new settings from its ConfigMap").isNotEqualTo(config(1));
        assertThat(cluster.objects).containsKeys("ConfigMap/" + config(1), "ConfigMap/" + config(2));
        cluster.spec = withConfig(Map.of());
        assertThat(only(cluster.reconcile(), Step.ChangeSettings.class).settings())
                .isEmpty();
    }

    @Test
    void restartAlsoAppliesDynamicSettings() {
        cluster.reconcile();
        cluster.spec = withConfig(Map.of("snapCount", "5000", "tickTime", "3000"));
        List<Step> steps = cluster.reconcile();
        assertThat(steps).filteredOn(step -> step instanceof EvictMember).hasSize(3);
        assertThat(steps).noneMatch(step -> step instanceof Step.ChangeSettings);
    }

    private @Nullable String config(int id) {
        return Objects.requireNonNull(cluster.observe().pods().get(id)).origin().config();
    }

    private static EnsembleSpec withConfig(Map<String, String> config) {
        return EnsembleSpec.of(3, "i:1", StorageSpec.of("1Gi", null, ClaimPolicy.Retain)).toBuilder()
                .config(config)
                .levelSettleSeconds(3600)
                .build();
    }

    @Test
    void noMemberIsRestartedWhileOneIsDown() {
        cluster.reconcile();
        cluster.nodeFails(0); // the node of member 3
        cluster.spec = Specs.spec(3, "i:2");
        cluster.settle();
        assertThat(cluster.reconcile())
                .noneMatch(step -> step instanceof EvictMember || step instanceof HandOverLeader);
    }

    @Test
    void singleMemberIsRestarted() {
        cluster.spec = Specs.spec(1, "i:1");
        cluster.reconcile();
        cluster.spec = Specs.spec(1, "i:2");
        assertThat(cluster.reconcile()).anyMatch(step -> step instanceof EvictMember);
        assertThat(cluster.images()).containsExactly("i:2");
    }

    @Test
    void noChangeStartsWhilePaused() {
        cluster.reconcile();
        cluster.spec = Specs.spec(5, 7, "i:2", ClaimPolicy.Retain, true);
        assertThat(cluster.reconcile().stream().map(LifeCycleRulesTest::name).toList())
                .doesNotContain("AddLearners", "EvictMember", "HandOverLeader");
        assertThat(((Step.Wait) Planner.plan(cluster.observe()).step()).until().reason())
                .isEqualTo(Reason.Paused);
    }

    @Test
    void requestedReplacementUsesOneReconfigurationAndMarksPvc() {
        cluster.reconcile();
        cluster.replace.add(2);
        List<Step> steps = cluster.reconcile();
        assertThat(steps.stream().map(LifeCycleRulesTest::name).toList())
                .containsSubsequence(
                        "AddLearners",
                        "StartMembers",
                        "budget 3",
                        "label [zk-4]",
                        "ChangeMembers",
                        "label [zk-2]",
                        "budget 2",
                        "GiveUpClaims",
                        "EndRemoved");
        assertThat(only(steps, ChangeMembers.class).remove()).containsExactly(2);
        assertThat(cluster.voters).containsExactly(1, 3, 4);
        assertThat(cluster.observe().pvcs().get(2)).matches(ObservedPvc::removed, "kept and marked");
    }

    @Test
    void leaderHandsOverBeforeItIsReplaced() {
        cluster.reconcile();
        cluster.replace.add(cluster.leader);
        assertThat(cluster.reconcile().stream().map(LifeCycleRulesTest::name).toList())
                .containsSubsequence("AddLearners", "HandOverLeader", "ChangeMembers");
    }

    @Test
    void singleMemberIsReplaced() {
        cluster.spec = Specs.spec(1, "i:1");
        cluster.reconcile();
        cluster.replace.add(1);
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(2);
    }

    @Test
    void stuckJoiningMemberIsReplacedOnRequest() {
        cluster.reconcile();
        cluster.spec = Specs.spec(5, "i:1");
        while (!(step() instanceof Step.StartMembers)) {
            cluster.settle();
        }
        cluster.nodeDeleted(2); // the node intended for member 5
        cluster.pvc("data-zk-5").home = "node2";
        cluster.reconcile();
        assertThat(cluster.voters).containsExactly(1, 2, 3);
        cluster.replace.add(5);
        cluster.replace.add(2);
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1, 3, 4, 6, 7);
    }

    @Test
    void lostMemberIsReplacedOnlyAfterTimeout() {
        cluster.reconcile();
        cluster.nodeFails(2); // the node of member 2
        assertThat(cluster.reconcile()).noneMatch(step -> step instanceof Step.AddLearners);
        assertThat(problems()).contains(Reason.MemberNotReady);
        cluster.spec = Specs.with(cluster.spec, 3600, new HealSpec(60), null);
        cluster.nowMs += 30_000;
        assertThat(cluster.reconcile()).noneMatch(step -> step instanceof Step.AddLearners);
        cluster.nowMs += 30_000;
        cluster.reconcile();
        assertThat(cluster.serving()).containsExactly(1, 3, 4);
    }

    @Test
    void memberThatReturnsInTimeIsNotReplaced() {
        cluster.spec = Specs.with(cluster.spec, 3600, new HealSpec(60), null);
        cluster.reconcile();
        cluster.nodeFails(2);
        cluster.reconcile();
        cluster.nowMs += 50_000;
        cluster.nodesReturn();
        cluster.reconcile();
        cluster.nodeFails(2);
        cluster.reconcile();
        cluster.nowMs += 50_000;
        assertThat(cluster.reconcile()).noneMatch(step -> step instanceof Step.AddLearners);
    }

    @Test
    void drainDuringReplacementKeepsQuorum() {
        cluster.reconcile();
        cluster.nodeFails(2);
        cluster.replace.add(2);
        while (!(step() instanceof Step.LabelPods)) {
            cluster.settle();
        }
        cluster.drain();
        assertThat(cluster.quorumRuns()).isTrue();
    }

    @Test
    void storageClassChangeReplacesMembersOneAtATime() {
        cluster.reconcile();
        cluster.spec = Specs.with(cluster.spec, StorageSpec.of("1Gi", "old", ClaimPolicy.Retain));
        assertThat(cluster.reconcile())
                .as("PVCs with an unknown StorageClass")
                .noneMatch(step -> step instanceof Step.AddLearners);
        cluster.pvcs.values().forEach(pvc -> pvc.setClassName("old"));
        cluster.spec = Specs.with(cluster.spec, StorageSpec.of("1Gi", "fast", ClaimPolicy.Retain));
        List<Step> steps = cluster.reconcile();
        assertThat(steps.stream().filter(step -> step instanceof ChangeMembers).toList())
                .hasSize(3);
        assertThat(cluster.voters).containsExactly(4, 5, 6);
    }

    @Test
    void volumesExpandOneAtATime() {
        cluster.reconcile();
        cluster.spec = Specs.with(cluster.spec, StorageSpec.of("2Gi", null, ClaimPolicy.Retain));
        assertThat(cluster.reconcile().stream()
                        .filter(step -> step instanceof Step.ExpandPvc)
                        .toList())
                .hasSize(3);
        assertThat(cluster.pvcs.values()).allMatch(pvc -> pvc.size().equals("2Gi"));
        cluster.spec = Specs.with(cluster.spec, StorageSpec.of("1Gi", null, ClaimPolicy.Retain));
        cluster.reconcile();
        assertThat(Diagnosis.advice(cluster.observe()))
                .extracting(Problem::reason)
                .containsExactly(Reason.StorageDiffers);
    }

    @Test
    void disruptionsWaitForWindowButLostMembersRestart() {
        cluster.reconcile();
        var night = new MaintenanceSpec("UTC", List.of(new MaintenanceWindow(null, "02:00", 60)));
        cluster.spec = Specs.with(
                Specs.with(Specs.spec(3, "i:2"), StorageSpec.of("2Gi", null, ClaimPolicy.Retain)),
                3600,
                HealSpec.defaults(),
                night);
        cluster.replace.add(3);
        assertThat(cluster.reconcile())
                .allMatch(step -> step instanceof Step.Wait || step instanceof Step.ApplyObjects);
        assertThat(problems()).containsExactly(Reason.MaintenanceWindow);
        assertThat(Diagnosis.of(cluster.observe()).getFirst().message())
                .contains("02:00Z[UTC]", "zk-1", "zk-3", "data-zk-2");
        cluster.podTerminates(1);
        assertThat(cluster.reconcile()).anyMatch(step -> step instanceof Step.StartMembers);
        cluster.nowMs = 7_200_000;
        cluster.reconcile();
        assertThat(cluster.images()).containsExactly("i:2");
        assertThat(cluster.voters).containsExactly(1, 2, 4);
    }

    @Test
    void upgradeThatSkipsAReleaseSettlesOnceAndRaisesOneLevelAtATime() {
        cluster.reconcile();
        cluster.spec = Specs.spec(3, ClusterModel.LATEST);
        cluster.reconcile();
        assertThat(Diagnosis.of(cluster.observe())).singleElement().satisfies(problem -> {
            assertThat(problem.reason()).isEqualTo(Reason.LevelSettling);
            assertThat(problem.message()).startsWith("All members support feature level 3.");
        });
        cluster.nowMs += 3_600_000;
        assertThat(cluster.reconcile())
                .filteredOn(Step.RaiseFeatureLevel.class::isInstance)
                .extracting(step -> ((Step.RaiseFeatureLevel) step).level())
                .containsExactly(2, 3);
        assertThat(problems()).isEmpty();
    }

    @Test
    void eachUpgradeHasItsOwnTimeForARollback() {
        cluster.reconcile();
        cluster.spec = Specs.spec(3, ClusterModel.LATER);
        cluster.reconcile();
        cluster.nowMs += 3_600_000;
        cluster.reconcile();
        cluster.spec = Specs.spec(3, ClusterModel.LATEST);
        cluster.reconcile();
        assertThat(cluster.level).isEqualTo(2);
        assertThat(problems()).containsExactly(Reason.LevelSettling);
        cluster.nowMs += 3_600_000;
        cluster.reconcile();
        assertThat(cluster.level).isEqualTo(3);
        cluster.spec = Specs.spec(3, ClusterModel.LATER);
        cluster.reconcile();
        assertThat(problems()).startsWith(Reason.DowngradeRefused);
        assertThat(cluster.serving()).hasSize(2);
    }

    @Test
    void featureLevelIsRaisedAfterSettlingAndRollbackWorksUntilThen() {
        cluster.reconcile();
        cluster.spec = Specs.spec(3, ClusterModel.LATER);
        assertThat(cluster.reconcile()).noneMatch(step -> step instanceof Step.RaiseFeatureLevel);
        assertThat(problems()).containsExactly(Reason.LevelSettling);
        cluster.spec = Specs.spec(3, "i:1");
        cluster.reconcile();
        assertThat(cluster.serving()).hasSize(3);
        cluster.spec = Specs.spec(3, ClusterModel.LATER);
        cluster.reconcile();
        cluster.nowMs += 3_600_000;
        assertThat(only(cluster.reconcile(), Step.RaiseFeatureLevel.class).level())
                .isEqualTo(2);
        cluster.spec = Specs.spec(3, "i:1");
        cluster.reconcile();
        assertThat(problems()).startsWith(Reason.DowngradeRefused);
        assertThat(cluster.serving()).hasSize(2);
        cluster.spec = Specs.spec(3, ClusterModel.LATER);
        cluster.reconcile();
        assertThat(cluster.serving()).hasSize(3);
    }

    @Test
    void quorumLossMessageNamesMissingMembers() {
        cluster.reconcile();
        cluster.nodeDeleted(1);
        cluster.nodeFails(2);
        cluster.podDeleted(1);
        cluster.podDeleted(2);
        cluster.reconcile();
        Problem problem = Diagnosis.of(cluster.observe()).getFirst();
        assertThat(problem.reason()).isEqualTo(Reason.QuorumLost);
        assertThat(problem.message())
                .contains(
                        "2 of 3 voters",
                        "1 can",
                        "at least 1 of",
                        "zk-1 (its node node1 is no",
                        "zk-2 (its node node2 is not Ready)");
    }

    private List<Reason> problems() {
        return Diagnosis.of(cluster.observe()).stream()
                .map(Problem::reason)
                .distinct()
                .toList();
    }

    private Step step() {
        return new ModelActuator(cluster).round();
    }

    private static <S extends Step> S only(List<Step> steps, Class<S> kind) {
        List<Step> found = steps.stream().filter(kind::isInstance).toList();
        assertThat(found).hasSize(1);
        return kind.cast(found.getFirst());
    }

    private static String name(Step step) {
        return switch (step) {
            case Step.ApplyObjects apply ->
                apply.objects().stream()
                        .flatMap(object -> VoterBudget.voters(object).stream())
                        .map(voters -> "budget " + (voters - 1))
                        .findFirst()
                        .orElse("ApplyObjects");
            case Step.LowerBudget lower ->
                "budget " + lower.budget().getSpec().getMinAvailable().getIntVal();
            case Step.LabelPods label ->
                "label "
                        + label.labelsByPod().entrySet().stream()
                                .filter(pod -> pod.getValue().containsKey("quorate.dev/voter"))
                                .map(pod -> pod.getKey())
                                .toList();
            default ->
                step instanceof Step.Action action
                        ? action.reason().name()
                        : step.getClass().getSimpleName();
        };
    }
}
