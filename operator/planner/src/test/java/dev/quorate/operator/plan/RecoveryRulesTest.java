package dev.quorate.operator.plan;

import static dev.quorate.operator.plan.state.TestReport.committed;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.plan.recovery.QuorumLoss;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Committed;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.state.TestReport;
import dev.quorate.operator.plan.state.TestState;
import dev.quorate.operator.plan.step.Step;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests permanent quorum loss: the messages, the required authorization, and the recovery itself. */
class RecoveryRulesTest {
    private static final Pattern COMMAND =
            Pattern.compile("kubectl -n ns patch ensemble zk --field-manager=quorate --type=merge -p '\\{\"spec\":"
                    + "\\{\"recovery\":\\{\"lostMembers\":\\[([0-9,]+)]}}}'");

    private ClusterModel cluster = new ClusterModel(3, new Owner("zk", "cr"));

    /** The ways in which a member can be lost. */
    enum Loss {
        PVC_GONE {
            @Override
            void strike(ClusterModel cluster, int id) {
                cluster.podDeleted(id);
                cluster.pvcDeleted(id);
            }
        },
        /** The Pod was recreated before the PVC disappeared. */
        POD_PENDING {
            @Override
            void strike(ClusterModel cluster, int id) {
                cluster.podDeleted(id);
                while (!cluster.pods.containsKey(id)) {
                    new ModelActuator(cluster).round();
                }
                cluster.pvcs.remove(id);
            }
        },
        /** Kubernetes keeps the Pod of a lost node until the node is declared gone. */
        POD_TERMINATING {
            @Override
            void strike(ClusterModel cluster, int id) {
                moveTo(cluster, id, 10 + id);
                cluster.nodeFails(10 + id);
                cluster.deletePod(id);
                assertThat(cluster.pods).containsKey(id);
            }
        },
        NODE_GONE {
            @Override
            void strike(ClusterModel cluster, int id) {
                moveTo(cluster, id, 10 + id);
                cluster.nodeDeleted(10 + id);
                cluster.podDeleted(id);
            }
        };

        abstract void strike(ClusterModel cluster, int id);
    }

    private static void moveTo(ClusterModel cluster, int id, int node) {
        ModelPvc pvc = Objects.requireNonNull(cluster.pvcs.get(id));
        pvc.home = "node" + node;
        pvc.annotate(Labels.NODE, pvc.home);
        pvc.processNode = pvc.home;
        Objects.requireNonNull(cluster.pods.get(id)).node = pvc.home;
    }

    /** Returns the member ids in the recovery command that the QuorumLost message suggests. */
    static Optional<List<Integer>> suggestedLostMembers(ObservedState observed) {
        return Diagnosis.of(observed).stream()
                .filter(problem -> problem.reason() == Reason.QuorumLost)
                .map(problem -> COMMAND.matcher(problem.message()))
                .filter(Matcher::find)
                .map(command -> Stream.of(command.group(1).split(","))
                        .map(Integer::valueOf)
                        .toList())
                .findFirst();
    }

    /**
     * Covers every set of members whose loss costs the quorum and leaves a survivor, cycling through the kinds of loss.
     */
    @Test
    @Tag("integration")
    void suggestedCommandRestoresFullEnsemble() {
        int cases = 0;
        for (int replicas = 3; replicas <= 5; replicas++) {
            for (int set = 1; set < 1 << replicas; set++) {
                int bits = set;
                List<Integer> lost = IntStream.rangeClosed(1, replicas)
                        .filter(id -> (bits >> (id - 1) & 1) == 1)
                        .boxed()
                        .toList();
                int voters = Specs.spec(replicas, "i:1").voters();
                long votersLost = lost.stream().filter(id -> id <= voters).count();
                if (votersLost > voters / 2 && lost.size() < replicas) {
                    loseAndRecover(replicas, lost, cases++);
                }
            }
        }
        assertThat(cases).isEqualTo(3 + 2 * 3 + 1 + 15);
    }

    private void loseAndRecover(int replicas, List<Integer> lost, int number) {
        cluster = new ClusterModel(replicas, new Owner("zk", "cr"));
        cluster.reconcile();
        lost.forEach(id -> Loss.values()[(id + number) % Loss.values().length].strike(cluster, id));
        assertThat(cluster.reconcile())
                .as("without authorization")
                .noneMatch(step -> step instanceof Step.RecoverQuorum);
        assertThat(suggestedLostMembers(cluster.observe())).as(lost + " lost").contains(lost);
        cluster.spec = Specs.withLostMembers(cluster.spec, lost);
        List<Step> steps = cluster.reconcile();
        assertThat(steps)
                .filteredOn(step -> step instanceof Step.RecoverQuorum)
                .as(lost + " lost")
                .hasSize(1);
        assertThat(steps.getLast()).isEqualTo(new Step.Done());
        assertThat(cluster.serving()).hasSize(replicas).doesNotContainAnyElementsOf(lost);
        assertThat(cluster.voters).hasSize(cluster.spec.voters());
    }

    @Test
    void recoveryUsesMemberWithNewestData() {
        cluster = new ClusterModel(5, new Owner("zk", "cr"));
        cluster.reconcile();
        moveTo(cluster, 5, 20);
        cluster.nodeFails(20);
        cluster.reconcile();
        lose(1, 2, 3);
        cluster.nodesReturn();
        cluster.spec = Specs.withLostMembers(cluster.spec, List.of(1, 2, 3));
        assertThat(cluster.reconcile())
                .filteredOn(step -> step instanceof Step.RecoverQuorum)
                .singleElement()
                .isInstanceOfSatisfying(
                        Step.RecoverQuorum.class,
                        recover -> assertThat(recover.member().id())
                                .as("5 is behind")
                                .isEqualTo(4));
        assertThat(cluster.voters).containsExactly(4, 5, 6, 7, 8);
    }

    @Test
    void lostMembersHasNoEffectWhileQuorumExists() {
        cluster.reconcile();
        cluster.spec = Specs.withLostMembers(cluster.spec, List.of(1, 2, 3));
        assertThat(cluster.reconcile()).containsOnly(new Step.Done());
        lose(2);
        assertThat(cluster.reconcile()).noneMatch(step -> step instanceof Step.RecoverQuorum);
        assertThat(cluster.voters).containsExactly(1, 2, 3);
    }

    @Test
    void memberThatMayReturnIsNotRemoved() {
        cluster = new ClusterModel(5, new Owner("zk", "cr"));
        cluster.reconcile();
        lose(1, 2, 3);
        cluster.spec = Specs.withLostMembers(cluster.spec, List.of(1, 2, 3, 4));
        assertThat(cluster.reconcile()).noneMatch(step -> step instanceof Step.RecoverQuorum);
        assertThat(message(cluster.observe())).contains("also names zk-4, which may come back");
        assertThat(suggestedLostMembers(cluster.observe())).contains(List.of(1, 2, 3));
    }

    @Test
    void recoveryWaitsForAllSurvivorsToReport() {
        cluster = new ClusterModel(5, new Owner("zk", "cr"));
        cluster.reconcile();
        lose(1, 2, 3);
        cluster.spec = Specs.withLostMembers(cluster.spec, List.of(1, 2, 3));
        cluster.settle();
        ObservedState silent = withReports(cluster.observe(), report -> report, 4);
        assertThat(Planner.plan(silent).step()).isNotInstanceOf(Step.RecoverQuorum.class);
        assertThat(message(silent)).contains("waiting for these members to report their last zxid: zk-5");
        assertThat(Planner.plan(cluster.observe()).step()).isInstanceOf(Step.RecoverQuorum.class);
    }

    @Test
    void unreadyPodCountsAsLostAfterTimeout() {
        cluster.reconcile();
        lose(1, 2);
        cluster.settle();
        ObservedState silent = withReports(cluster.observe(), report -> report);
        assertThat(QuorumLoss.lost(silent, membership(silent))).containsOnlyKeys(1, 2);
        cluster.nowMs += 601_000;
        silent = withReports(cluster.observe(), report -> report);
        assertThat(QuorumLoss.lost(silent, membership(silent)))
                .containsEntry(3, Explanation.of("its Pod is not becoming Ready"));
    }

    @Test
    void recoveryIsImpossibleWithoutSurvivors() {
        cluster.reconcile();
        lose(1, 2, 3);
        cluster.reconcile();
        assertThat(message(cluster.observe())).contains("No member is left");
        cluster.spec = Specs.withLostMembers(cluster.spec, List.of(1, 2, 3));
        assertThat(cluster.reconcile()).noneMatch(step -> step instanceof Step.RecoverQuorum);
    }

    @Test
    void messageWarnsAgainstDeletingPvcsOnFailedNodes() {
        cluster.reconcile();
        for (int id = 1; id <= 3; id++) {
            Loss.POD_TERMINATING.strike(cluster, id);
        }
        cluster.reconcile();
        assertThat(message(cluster.observe()))
                .contains("Do not delete anything: the PVCs of zk-1, zk-2, zk-3")
                .doesNotContain("No member is left");
    }

    @Test
    void memberWithoutConfigurationIsNotUsedForRecovery() {
        cluster.reconcile();
        lose(1, 2);
        cluster.spec = Specs.withLostMembers(cluster.spec, List.of(1, 2));
        cluster.settle();
        assertThat(Planner.plan(cluster.observe()).step()).isInstanceOf(Step.RecoverQuorum.class);
        ObservedState empty = withReports(
                cluster.observe(),
                report -> new TestReport(report)
                        .history(0, 0)
                        .knowing(Committed.NONE)
                        .build(),
                3);
        assertThat(message(empty)).contains("No member is left");
        assertThat(Planner.plan(empty).step()).isNotInstanceOf(Step.RecoverQuorum.class);
    }

    @Test
    void recoveryUsesNewestRestoredVolumeAndKeepsOtherMembers() {
        cluster.reconcile();
        cluster.settle();
        ObservedState observed = restored(0, 7, 9, 8);
        assertThat(Planner.plan(observed).step()).isNotInstanceOf(Step.RecoverQuorum.class);
        assertThat(message(observed)).contains("its volume is a copy or was restored from a backup", "that of zk-2");
        assertThat(suggestedLostMembers(observed)).contains(List.of(1, 2, 3));
        cluster.spec = Specs.withLostMembers(cluster.spec, List.of(1, 2, 3));
        assertThat(recovery(restored(0, 7, 9, 8)).member().id()).isEqualTo(2);
        assertThat(recovery(restored(0, 7, 9, 8)).lost()).isEmpty();
        assertThat(recovery(restored(1, 7, 9, 8)).member().id())
                .as("it has already adopted its data")
                .isEqualTo(1);
    }

    @Test
    void interruptedResyncIsNotUsedForMembership() {
        cluster.reconcile();
        cluster.spec = Specs.spec(4, cluster.spec.image());
        cluster.reconcile();
        lose(1, 2, 3);
        cluster.settle();
        var initialMembers = committed(1, 3, List.of(1, 2, 3), List.of());
        ObservedState observed = withReports(
                cluster.observe(),
                report -> new TestReport(report)
                        .history(0, 2)
                        .knowing(initialMembers)
                        .excluded("a copy")
                        .quarantined(9)
                        .build(),
                4);
        assertThat(message(observed))
                .contains("the newest volume, that of zk-4")
                .doesNotContain("No member is left");
    }

    @Test
    void messageWarnsOfLaterQuarantinedWrites() {
        cluster.reconcile();
        cluster.settle();
        assertThat(message(thirdHasItsOwn(restored(0, 7, 9, 0), 9)))
                .contains("permanently lost")
                .doesNotContain("Warning");
        ObservedState observed = thirdHasItsOwn(restored(0, 7, 9, 0), 8);
        assertThat(message(observed)).contains("the volume of zk-2 has later writes (up to 0x9) than zk-3 (0x8)");
        assertThat(suggestedLostMembers(observed)).contains(List.of(1, 2));
    }

    @Test
    void memberAwaitingReadmissionIsKeptAndMayHaveNewestData() {
        cluster.reconcile();
        lose(1);
        cluster.settle();
        assertThat(suggestedLostMembers(secondAwaitsReadmission(7, 2, 3))).contains(List.of(1, 2));
        cluster.spec = Specs.withLostMembers(cluster.spec, List.of(1, 2));
        assertThat(recovery(secondAwaitsReadmission(7, 2, 3)).lost()).containsExactly(1);
        assertThat(recovery(secondAwaitsReadmission(7, 2, 3)).member().id()).isEqualTo(3);
        assertThat(recovery(secondAwaitsReadmission(9, 2, 3)).member().id()).isEqualTo(2);
        lose(3);
        assertThat(suggestedLostMembers(secondAwaitsReadmission(7, 2)))
                .as("it is the only " + "survivor")
                .contains(List.of(1, 2, 3));
        cluster.spec = Specs.withLostMembers(cluster.spec, List.of(1, 2, 3));
        assertThat(recovery(secondAwaitsReadmission(7, 2)).lost()).containsExactly(1, 3);
    }

    @Test
    void earlierAuthorizationDoesNotRemoveTheRecoveredMember() {
        cluster.reconcile();
        lose(1, 2);
        cluster.settle();
        while (Planner.plan(thirdObservesSecond()).step() instanceof Step.ApplyObjects objects) {
            new ModelActuator(cluster).perform(objects);
        }
        cluster.spec = Specs.withLostMembers(cluster.spec, List.of(1, 2));
        assertThat(Planner.plan(thirdObservesSecond()).step()).isNotInstanceOf(Step.RecoverQuorum.class);
        assertThat(suggestedLostMembers(thirdObservesSecond())).contains(List.of(2));
        cluster.spec = Specs.withLostMembers(cluster.spec, List.of(2));
        assertThat(recovery(thirdObservesSecond()).lost()).containsExactly(2);
    }

    private ObservedState thirdObservesSecond() {
        return withReports(
                cluster.observe(),
                report -> new TestReport(report)
                        .history(1, 1)
                        .knowing(committed(1, 3, List.of(2), List.of(3)))
                        .build(),
                3);
    }

    /** Makes the given members search for a leader: member 2 with data up to {@code zxid}, the others up to zxid 8. */
    private ObservedState secondAwaitsReadmission(long zxid, Integer... ids) {
        ObservedState observed = cluster.observe();
        return withReports(
                observed,
                report -> {
                    boolean second = report.equals(observed.report(2).orElseThrow());
                    return new TestReport(report)
                            .history(1, second ? zxid : 8)
                            .excluded(second ? "another disk" : null)
                            .flag(MemberReport.Flag.AWAITS_READMISSION, second)
                            .build();
                },
                ids);
    }

    private static ObservedState thirdHasItsOwn(ObservedState observed, long zxid) {
        MemberReport third = observed.report(3).orElseThrow();
        MemberReport own = new TestReport(third)
                .history(1, zxid)
                .knowing(committed(1, 3, List.of(1, 2, 3), List.of()))
                .build();
        return withReports(observed, report -> report.equals(third) ? own : report, 1, 2, 3);
    }

    /**
     * Makes all three members report quarantined data up to the given zxids. Member {@code adopted} has adopted its
     * data.
     */
    private ObservedState restored(int adopted, long... zxids) {
        return withReports(
                cluster.observe(),
                report -> {
                    int id = cluster.pods.entrySet().stream()
                            .filter(pod -> pod.getValue().uid.equals(report.podUid()))
                            .findFirst()
                            .orElseThrow()
                            .getKey();
                    long own = id == adopted ? zxids[id - 1] : 0;
                    return new TestReport(report)
                            .role(MemberReport.Role.FOUNDING, 0)
                            .history(own == 0 ? 0 : 1, own)
                            .knowing(new Committed(0, 0, 3, List.of(1, 2, 3), List.of(), false, List.of(), List.of()))
                            .flag(MemberReport.Flag.BOOTSTRAPPED, false)
                            .excluded("a copy")
                            .quarantined(zxids[id - 1])
                            .build();
                },
                1,
                2,
                3);
    }

    private static Step.RecoverQuorum recovery(ObservedState observed) {
        return (Step.RecoverQuorum) Planner.plan(observed).step();
    }

    @Test
    void membersOfPendingReconfigurationAreRestartedAndCounted() {
        cluster.reconcile();
        lose(1, 2);
        cluster.settle();
        ObservedState observed = withReports(
                cluster.observe(),
                report -> new TestReport(report)
                        .history(1, 1)
                        .knowing(new Committed(1, 1, 4, List.of(1, 2, 3), List.of(), true, List.of(1, 2, 4), List.of()))
                        .build(),
                3);
        assertThat(membership(observed).running()).containsExactly(1, 2, 3, 4);
        assertThat(suggestedLostMembers(observed)).contains(List.of(1, 2, 4));
    }

    private void lose(int... ids) {
        IntStream.of(ids).forEach(id -> Loss.PVC_GONE.strike(cluster, id));
    }

    /** Returns the same state with reports from only the given members, each transformed by {@code change}. */
    private static ObservedState withReports(
            ObservedState observed, UnaryOperator<MemberReport> change, Integer... ids) {
        var reports = new TreeMap<Integer, MemberReport>();
        for (int id : new TreeSet<>(List.of(ids))) {
            reports.put(id, change.apply(observed.report(id).orElseThrow()));
        }
        return new TestState(observed).reports(reports).withoutHistory().build();
    }

    private static Membership membership(ObservedState observed) {
        return Membership.of(observed, IdentityResolver.of(observed).orElseThrow());
    }

    private static String message(ObservedState observed) {
        return Diagnosis.of(observed).stream()
                .filter(problem -> problem.reason() == Reason.QuorumLost)
                .findFirst()
                .orElseThrow()
                .message();
    }
}
