package dev.quorate.sim.inject;

import static dev.quorate.sim.inject.DivergenceScenario.isStopped;
import static dev.quorate.sim.inject.DivergenceScenario.status;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.MemberMessage.Standing;
import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.client.SimClient;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import dev.quorate.sim.member.StoredTrees;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Corrupts a tree while other members are away, and then gives it every chance to spread: a wrong tree leads, members
 * fall behind and return, and all restart. It checks that:
 *
 * <ul>
 *   <li>some disk always holds a right tree that is at least as new as the corruption;
 *   <li>a member that restarts still has the alarm, which lasts while any member has the wrong tree;
 *   <li>the runbook's steps end the alarm, and make all members witnesses again.
 * </ul>
 */
final class DisputeScenario {
    private static final long SECOND_NS = 1_000_000_000L;
    private static final long LIMIT_NS = 90 * SECOND_NS;
    /** Long enough for a round of digests, and for a slow disk to store its verdict. */
    private static final long CALM_NS = 8 * SECOND_NS;

    private static final int BATCHES = 25;
    private static final int BATCH_SIZE = 60;

    private final SimContext context;
    private final Scheduler scheduler;
    private final List<SimMember> ensemble;
    private final List<SimClient> clients;
    private final SimRandom random;
    private long corruptedZxid;

    DisputeScenario(SimContext context, List<SimMember> ensemble, List<SimClient> clients, SimRandom random) {
        this.context = context;
        this.scheduler = context.scheduler();
        this.ensemble = ensemble;
        this.clients = clients;
        this.random = random;
    }

    void run(SimMember victim) {
        clients.forEach(client -> client.paused(false));
        stopSome(member -> member != victim);
        awaitRunning();
        corruptedZxid = status(victim).tree().appliedZxid();
        process(victim).corruptTree();
        await("the alarm", () -> running().stream().allMatch(DisputeScenario::hasAlarm));

        for (long steps = random.between(2, 6); steps > 0; steps--) {
            leadWith(SimProcess::hasCorruptTree);
            if (random.chance(0.8)) {
                outrunAbsentMembers();
            }
            if (random.chance(0.25)) {
                restartAll();
            }
            List<SimMember> returning = those(member -> member.process() == null);
            returning.forEach(SimMember::start);
            if (!returning.isEmpty() && random.chance(0.3)) {
                crashWhileCatchingUp(random.pick(returning));
            }
            awaitRunning();
            checkRightTreeIsKept();
            pass(random.between(0, 3 * SECOND_NS));
            stopSome(member -> !process(member).hasCorruptTree());
        }
        ensemble.forEach(SimMember::start);
        awaitRunning();
        pass(CALM_NS);
        checkRightTreeIsKept();
        InvariantViolation.unless(
                those(member -> process(member).hasCorruptTree()).isEmpty()
                        || ensemble.stream().allMatch(DisputeScenario::hasAlarm),
                () -> "The alarm has ended, although a member has the wrong tree");
        followRunbook();
    }

    /** Stops members that meet the condition, mostly as many as leave a quorum. */
    private void stopSome(Predicate<SimMember> condition) {
        Configuration configuration =
                Objects.requireNonNull(context.invariants().configuration());
        var candidates = new ArrayList<>(those(condition));
        while (!candidates.isEmpty()) {
            SimMember member = candidates.remove(random.below(candidates.size()));
            List<Integer> left = running().stream().map(SimMember::id).toList();
            if (random.chance(0.9)
                    && configuration.isQuorum((voter, disk) -> voter != member.id() && left.contains(voter))) {
                member.crash(random.chance(0.5));
            }
        }
    }

    /** Commits transactions without an effect, so that an absent member mostly needs a snapshot. */
    private void outrunAbsentMembers() {
        for (int batch = 0; batch < BATCHES; batch++) {
            for (SimMember leader : those(SimMember::isLeader)) {
                for (int i = 0; i < BATCH_SIZE; i++) {
                    leader.submit(new Command.Check("", Command.ANY_VERSION), (zxid, outcome) -> {});
                }
            }
            pass(SECOND_NS / 10);
        }
        awaitRunning();
    }

    private void crashWhileCatchingUp(SimMember member) {
        long untilNs = scheduler.nowNs() + random.logUniform(SECOND_NS / 100, 2 * SECOND_NS);
        scheduler.runUntil(untilNs);
        member.crash(random.chance(0.5));
        checkRightTreeIsKept();
        member.start();
    }

    private void restartAll() {
        List<SimMember> restarted = running();
        boolean hadAlarm = restarted.stream().allMatch(DisputeScenario::hasAlarm);
        pass(CALM_NS);
        boolean keepsAlarm = hadAlarm && restarted.stream().allMatch(DisputeScenario::hasAlarm);
        restarted.forEach(member -> member.crash(random.chance(0.5)));
        restarted.forEach(SimMember::start);
        InvariantViolation.unless(
                !keepsAlarm || restarted.stream().allMatch(DisputeScenario::hasAlarm),
                () -> "A restart of all members has ended the alarm");
    }

    private void checkRightTreeIsKept() {
        InvariantViolation.unless(
                ensemble.stream().anyMatch(member -> StoredTrees.haveRightTree(context, member, corruptedZxid)),
                () -> "All copies of the right tree are gone");
    }

    /** The person chooses the right tree if a voter still has it, and otherwise accepts the wrong one. */
    private void followRunbook() {
        boolean acceptsWrong = those(
                        member -> member.isCommittedVoter() && !process(member).hasCorruptTree())
                .isEmpty();
        boolean hasSpread = those(member -> process(member).hasCorruptTree()).size() > 1;
        String outcome = acceptsWrong ? "right tree only in quarantine" : hasSpread ? "copied" : "not copied";
        context.faultCounts().count(Fault.DIVERGENCE, outcome);

        Predicate<SimProcess> isChosen = process -> process.hasCorruptTree() == acceptsWrong;
        Predicate<SimMember> needsRepair = member -> !isChosen.test(process(member));
        for (int left = 3 * ensemble.size(); !those(needsRepair).isEmpty(); left--) {
            InvariantViolation.unless(left > 0, () -> "Repaired members keep getting the other tree");
            leadWith(isChosen);
            those(needsRepair).stream().findFirst().ifPresent(this::repair);
        }
        ensemble.forEach(StoredTrees::removeQuarantine);
        await(
                "the runbook to end the alarm",
                () -> ensemble.stream()
                        .allMatch(member -> member.isInSync()
                                && !hasAlarm(member)
                                && status(member).standing() == Standing.WITNESS));
    }

    private void repair(SimMember member) {
        boolean isVoter = member.isCommittedVoter();
        member.crash(true);
        member.disk().wipe();
        context.invariants().ledger(member.id()).onWipe();
        member.start();
        await(
                "the readmission of member " + member.id(),
                () -> member.isInSync()
                        && member.isActiveVoter() == isVoter
                        && !Objects.requireNonNull(context.invariants().configuration())
                                .isJoint());
        member.disk().faults().onInSync();
        awaitRunning();
    }

    /** Hands over to a serving voter that meets the condition, if there is one. */
    private void leadWith(Predicate<SimProcess> condition) {
        awaitRunning();
        List<SimMember> fit = those(member -> member.isActiveVoter() && condition.test(process(member)));
        if (!fit.isEmpty() && fit.stream().noneMatch(SimMember::isLeader)) {
            int successor = random.pick(fit).id();
            those(SimMember::isLeader).forEach(leader -> process(leader).handOverTo(successor));
            pass(2 * SECOND_NS);
            awaitRunning();
        }
    }

    private void awaitRunning() {
        await(
                "the running members to synchronize",
                () -> running().stream().allMatch(member -> member.isInSync() || isStopped(member))
                        && running().stream().anyMatch(SimMember::isLeader));
    }

    private void await(String what, BooleanSupplier condition) {
        DivergenceScenario.await(scheduler, what, LIMIT_NS, condition);
    }

    private void pass(long durationNs) {
        scheduler.runUntil(scheduler.nowNs() + durationNs);
    }

    private List<SimMember> running() {
        return those(member -> member.process() != null);
    }

    private List<SimMember> those(Predicate<SimMember> condition) {
        return ensemble.stream().filter(condition).toList();
    }

    private static boolean hasAlarm(SimMember member) {
        return !status(member).divergence().differing().isEmpty();
    }

    private static SimProcess process(SimMember member) {
        return Objects.requireNonNull(member.process());
    }
}
