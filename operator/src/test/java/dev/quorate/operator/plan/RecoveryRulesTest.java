package dev.quorate.operator.plan;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.operator.desired.Owner;
import dev.quorate.operator.plan.state.Identities;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.MemberReport.Committed;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import java.util.ArrayList;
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
import org.junit.jupiter.api.Test;

/** Tests permanent quorum loss: the messages, the required authorization, and the recovery itself. */
class RecoveryRulesTest {
    private static final Pattern COMMAND = Pattern
            .compile("kubectl -n ns patch ensemble zk --type=merge -p '\\{\"spec\":"
                    + "\\{\"recovery\":\\{\"lostMembers\":\\[([0-9,]+)]}}}'");

    private World world = new World(3, new Owner("zk", "cr"));

    /** The ways in which a member can be lost. */
    enum Loss {
        CLAIM_GONE {
            @Override
            void strike(World world, int id) {
                world.podDeleted(id);
                world.claimDeleted(id);
            }
        },
        /** The Pod was recreated before the PVC disappeared. */
        POD_PENDING {
            @Override
            void strike(World world, int id) {
                world.podDeleted(id);
                while (!world.pods.containsKey(id)) {
                    new ModelActuator(world).round();
                }
                world.claims.remove(id);
            }
        },
        /** Kubernetes keeps the Pod of a lost node until the node is declared gone. */
        POD_TERMINATING {
            @Override
            void strike(World world, int id) {
                moveTo(world, id, 10 + id);
                world.nodeFails(10 + id);
                world.deletePod(id);
                assertThat(world.pods).containsKey(id);
            }
        },
        NODE_GONE {
            @Override
            void strike(World world, int id) {
                moveTo(world, id, 10 + id);
                world.nodeGoes(10 + id);
                world.podDeleted(id);
            }
        };

        abstract void strike(World world, int id);
    }

    private static void moveTo(World world, int id, int node) {
        ModelPvc claim = Objects.requireNonNull(world.claims.get(id));
        claim.home = "node" + node;
        claim.node = claim.home;
        claim.processNode = claim.home;
        Objects.requireNonNull(world.pods.get(id)).node = claim.home;
    }

    /** Returns the member ids in the recovery command that the QuorumLost message suggests. */
    static Optional<List<Integer>> consentAskedFor(Observed seen) {
        return Diagnosis.of(seen).stream().filter(problem -> problem.reason() == Reason.QuorumLost)
                .map(problem -> COMMAND.matcher(problem.message())).filter(Matcher::find)
                .map(command -> Stream.of(command.group(1).split(",")).map(Integer::valueOf).toList()).findFirst();
    }

    /**
     * Covers every set of members whose loss costs the quorum and leaves a survivor, cycling through the kinds of loss.
     */
    @Test
    void suggestedCommandRestoresFullEnsemble() {
        int cases = 0;
        for (int replicas = 3; replicas <= 5; replicas++) {
            for (int set = 1; set < 1 << replicas; set++) {
                int bits = set;
                List<Integer> lost = IntStream.rangeClosed(1, replicas).filter(id -> (bits >> (id - 1) & 1) == 1)
                        .boxed().toList();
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
        world = new World(replicas, new Owner("zk", "cr"));
        run();
        lost.forEach(id -> Loss.values()[(id + number) % Loss.values().length].strike(world, id));
        assertThat(run()).as("without authorization").noneMatch(step -> step instanceof Step.RecoverQuorum);
        assertThat(consentAskedFor(world.look())).as(lost + " lost").contains(lost);
        world.spec = Specs.giveUp(world.spec, lost);
        List<Step> steps = run();
        assertThat(steps).filteredOn(step -> step instanceof Step.RecoverQuorum).as(lost + " lost").hasSize(1);
        assertThat(steps.getLast()).isEqualTo(new Step.Done());
        assertThat(world.serving()).hasSize(replicas).doesNotContainAnyElementsOf(lost);
        assertThat(world.voters).hasSize(world.spec.voters());
    }

    @Test
    void recoveryUsesMemberWithNewestData() {
        world = new World(5, new Owner("zk", "cr"));
        run();
        moveTo(world, 5, 20);
        world.nodeFails(20);
        run();
        lose(1, 2, 3);
        world.nodesReturn();
        world.spec = Specs.giveUp(world.spec, List.of(1, 2, 3));
        assertThat(run()).filteredOn(step -> step instanceof Step.RecoverQuorum).singleElement()
                .isInstanceOfSatisfying(Step.RecoverQuorum.class,
                        recover -> assertThat(recover.member().id()).as("5 is behind").isEqualTo(4));
        assertThat(world.voters).containsExactly(4, 5, 6, 7, 8);
    }

    @Test
    void lostMembersHasNoEffectWhileQuorumExists() {
        run();
        world.spec = Specs.giveUp(world.spec, List.of(1, 2, 3));
        assertThat(run()).containsOnly(new Step.Done());
        lose(2);
        assertThat(run()).noneMatch(step -> step instanceof Step.RecoverQuorum);
        assertThat(world.voters).containsExactly(1, 2, 3);
    }

    @Test
    void memberThatMayReturnIsNotRemoved() {
        world = new World(5, new Owner("zk", "cr"));
        run();
        lose(1, 2, 3);
        world.spec = Specs.giveUp(world.spec, List.of(1, 2, 3, 4));
        assertThat(run()).noneMatch(step -> step instanceof Step.RecoverQuorum);
        assertThat(message(world.look())).contains("also names zk-4, which may come back");
        assertThat(consentAskedFor(world.look())).contains(List.of(1, 2, 3));
    }

    @Test
    void recoveryWaitsForAllSurvivorsToReport() {
        world = new World(5, new Owner("zk", "cr"));
        run();
        lose(1, 2, 3);
        world.spec = Specs.giveUp(world.spec, List.of(1, 2, 3));
        world.settle();
        Observed silent = answering(world.look(), answer -> answer, 4);
        assertThat(Planner.plan(silent).step()).isNotInstanceOf(Step.RecoverQuorum.class);
        assertThat(message(silent)).contains("waiting for these members to report their last zxid: zk-5");
        assertThat(Planner.plan(world.look()).step()).isInstanceOf(Step.RecoverQuorum.class);
    }

    @Test
    void unreadyPodCountsAsLostAfterTimeout() {
        run();
        lose(1, 2);
        world.settle();
        Observed silent = answering(world.look(), answer -> answer);
        assertThat(QuorumLoss.lost(silent, membership(silent))).containsOnlyKeys(1, 2);
        world.nowMs += 601_000;
        silent = answering(world.look(), answer -> answer);
        assertThat(QuorumLoss.lost(silent, membership(silent))).containsEntry(3, "its Pod is not becoming Ready");
    }

    @Test
    void recoveryIsImpossibleWithoutSurvivors() {
        run();
        lose(1, 2, 3);
        run();
        assertThat(message(world.look())).contains("No member is left");
        world.spec = Specs.giveUp(world.spec, List.of(1, 2, 3));
        assertThat(run()).noneMatch(step -> step instanceof Step.RecoverQuorum);
    }

    @Test
    void messageWarnsAgainstDeletingPvcsOnFailedNodes() {
        run();
        for (int id = 1; id <= 3; id++) {
            Loss.POD_TERMINATING.strike(world, id);
        }
        run();
        assertThat(message(world.look())).contains("Do not delete anything: the PVCs of zk-1, zk-2, zk-3")
                .doesNotContain("No member is left");
    }

    @Test
    void memberWithoutConfigurationIsNotUsedForRecovery() {
        run();
        lose(1, 2);
        world.spec = Specs.giveUp(world.spec, List.of(1, 2));
        world.settle();
        assertThat(Planner.plan(world.look()).step()).isInstanceOf(Step.RecoverQuorum.class);
        Observed empty = answering(world.look(), answer -> new MemberReport(answer.atMs(), answer.podUid(),
                answer.apiVersion(), answer.version(), answer.clusterId(), answer.role(), 0, 0, 0, Committed.NONE,
                true, false, null, 1, null), 3);
        assertThat(message(empty)).contains("No member is left");
        assertThat(Planner.plan(empty).step()).isNotInstanceOf(Step.RecoverQuorum.class);
    }

    @Test
    void recoveryUsesNewestRestoredVolumeAndKeepsOtherMembers() {
        run();
        world.settle();
        Observed seen = restored(0, 7, 9, 8);
        assertThat(Planner.plan(seen).step()).isNotInstanceOf(Step.RecoverQuorum.class);
        assertThat(message(seen)).contains("its volume is a copy or was restored from a backup", "that of zk-2");
        assertThat(consentAskedFor(seen)).contains(List.of(1, 2, 3));
        world.spec = Specs.giveUp(world.spec, List.of(1, 2, 3));
        assertThat(recovery(restored(0, 7, 9, 8)).member().id()).isEqualTo(2);
        assertThat(recovery(restored(0, 7, 9, 8)).lost()).isEmpty();
        assertThat(recovery(restored(1, 7, 9, 8)).member().id()).as("it has already adopted its data").isEqualTo(1);
    }

    @Test
    void interruptedResyncIsNotUsedForMembership() {
        run();
        world.spec = Specs.spec(4, world.spec.image());
        run();
        lose(1, 2, 3);
        world.settle();
        var founders = new Committed(1, 1, 3, List.of(1, 2, 3), List.of(), false, List.of());
        Observed seen = answering(world.look(), answer -> new MemberReport(answer.atMs(), answer.podUid(),
                answer.apiVersion(), answer.version(), answer.clusterId(), MemberReport.Role.LOOKING, 0, 0, 2, founders,
                true, false, "a copy", 1, null, new MemberReport.SetAside(1, 9, false), MemberReport.Disk.WITH_ROOM,
                false), 4);
        assertThat(message(seen)).contains("the newest volume, that of zk-4").doesNotContain("No member is left");
    }

    @Test
    void messageWarnsOfLaterQuarantinedWrites() {
        run();
        world.settle();
        assertThat(message(thirdHasItsOwn(restored(0, 7, 9, 0), 9))).contains("permanently lost")
                .doesNotContain("Warning");
        Observed seen = thirdHasItsOwn(restored(0, 7, 9, 0), 8);
        assertThat(message(seen)).contains("the volume of zk-2 has later writes (up to 0x9) than zk-3 (0x8)");
        assertThat(consentAskedFor(seen)).contains(List.of(1, 2));
    }

    @Test
    void memberAwaitingReadmissionIsKeptAndMayHaveNewestData() {
        run();
        lose(1);
        world.settle();
        assertThat(consentAskedFor(secondIsRefilled(7, 2, 3))).contains(List.of(1, 2));
        world.spec = Specs.giveUp(world.spec, List.of(1, 2));
        assertThat(recovery(secondIsRefilled(7, 2, 3)).lost()).containsExactly(1);
        assertThat(recovery(secondIsRefilled(7, 2, 3)).member().id()).isEqualTo(3);
        assertThat(recovery(secondIsRefilled(9, 2, 3)).member().id()).isEqualTo(2);
        lose(3);
        assertThat(consentAskedFor(secondIsRefilled(7, 2))).as("it is the only survivor").contains(List.of(1, 2, 3));
        world.spec = Specs.giveUp(world.spec, List.of(1, 2, 3));
        assertThat(recovery(secondIsRefilled(7, 2)).lost()).containsExactly(1, 3);
    }

    @Test
    void earlierAuthorizationDoesNotRemoveTheRecoveredMember() {
        run();
        lose(1, 2);
        world.settle();
        while (Planner.plan(thirdObservesSecond()).step() instanceof Step.ApplyObjects objects) {
            new ModelActuator(world).perform(objects);
        }
        world.spec = Specs.giveUp(world.spec, List.of(1, 2));
        assertThat(Planner.plan(thirdObservesSecond()).step()).isNotInstanceOf(Step.RecoverQuorum.class);
        assertThat(consentAskedFor(thirdObservesSecond())).contains(List.of(2));
        world.spec = Specs.giveUp(world.spec, List.of(2));
        assertThat(recovery(thirdObservesSecond()).lost()).containsExactly(2);
    }

    private Observed thirdObservesSecond() {
        return answering(world.look(), answer -> new MemberReport(answer.atMs(), answer.podUid(), answer.apiVersion(),
                answer.version(), answer.clusterId(), MemberReport.Role.LOOKING, 0, 1, 1,
                new Committed(1, 1, 3, List.of(2), List.of(3), false, List.of()), true, false, null, 1, null), 3);
    }

    /** Makes the given members search for a leader: member 2 with data up to {@code zxid}, the others up to zxid 8. */
    private Observed secondIsRefilled(long zxid, Integer... ids) {
        Observed seen = world.look();
        return answering(seen, answer -> {
            boolean second = answer.equals(seen.answer(2).orElseThrow());
            return new MemberReport(answer.atMs(), answer.podUid(), answer.apiVersion(), answer.version(),
                    answer.clusterId(), MemberReport.Role.LOOKING, 0, 1, second ? zxid : 8, answer.committed(), true,
                    false,
                    second ? "another disk" : null, 1, null, null, MemberReport.Disk.WITH_ROOM, second);
        }, ids);
    }

    private static Observed thirdHasItsOwn(Observed seen, long zxid) {
        MemberReport third = seen.answer(3).orElseThrow();
        MemberReport own = new MemberReport(third.atMs(), third.podUid(), third.apiVersion(), third.version(),
                third.clusterId(),
                MemberReport.Role.LOOKING, 0, 1, zxid,
                new Committed(1, 1, 3, List.of(1, 2, 3), List.of(), false, List.of()),
                true, false, null, 1, null);
        return answering(seen, answer -> answer.equals(third) ? own : answer, 1, 2, 3);
    }

    /**
     * Makes all three members report quarantined data up to the given zxids. Member {@code adopted} has adopted its
     * data.
     */
    private Observed restored(int takenUp, long... zxids) {
        return answering(world.look(), answer -> {
            int id = world.pods.entrySet().stream().filter(pod -> pod.getValue().uid.equals(answer.podUid()))
                    .findFirst().orElseThrow().getKey();
            long own = id == takenUp ? zxids[id - 1] : 0;
            return new MemberReport(answer.atMs(), answer.podUid(), answer.apiVersion(), answer.version(),
                    answer.clusterId(), MemberReport.Role.FOUNDING, 0, own == 0 ? 0 : 1, own,
                    new Committed(0, 0, 3, List.of(1, 2, 3), List.of(), false, List.of()), false, false, "a copy", 1,
                    null, new MemberReport.SetAside(1, zxids[id - 1], false), MemberReport.Disk.WITH_ROOM, false);
        }, 1, 2, 3);
    }

    private static Step.RecoverQuorum recovery(Observed seen) {
        return (Step.RecoverQuorum) Planner.plan(seen).step();
    }

    @Test
    void membersOfPendingReconfigurationAreRestartedAndCounted() {
        run();
        lose(1, 2);
        world.settle();
        Observed seen = answering(world.look(), answer -> new MemberReport(answer.atMs(), answer.podUid(),
                answer.apiVersion(), answer.version(), answer.clusterId(), answer.role(), 0, 1, 1,
                new Committed(1, 1, 4, List.of(1, 2, 3), List.of(), true, List.of(1, 2, 4)), true, false, null, 1,
                null), 3);
        assertThat(membership(seen).running()).containsExactly(1, 2, 3, 4);
        assertThat(consentAskedFor(seen)).contains(List.of(1, 2, 4));
    }

    private void lose(int... ids) {
        IntStream.of(ids).forEach(id -> Loss.CLAIM_GONE.strike(world, id));
    }

    /** Returns the same state with reports from only the given members, each transformed by {@code change}. */
    private static Observed answering(Observed seen, UnaryOperator<MemberReport> change, Integer... ids) {
        var answers = new TreeMap<Integer, MemberReport>();
        for (int id : new TreeSet<>(List.of(ids))) {
            answers.put(id, change.apply(seen.answer(id).orElseThrow()));
        }
        return new Observed(seen.nowMs(), seen.names(), seen.owner(), seen.spec(), seen.founded(), seen.foundAgain(),
                seen.claims(), seen.pods(), answers, new ArrayList<>(seen.objects()));
    }

    private static Membership membership(Observed seen) {
        return Membership.of(seen, Identities.of(seen).orElseThrow());
    }

    private static String message(Observed seen) {
        return Diagnosis.of(seen).stream().filter(problem -> problem.reason() == Reason.QuorumLost).findFirst()
                .orElseThrow().message();
    }

    private List<Step> run() {
        return new ModelActuator(world).rounds();
    }
}
