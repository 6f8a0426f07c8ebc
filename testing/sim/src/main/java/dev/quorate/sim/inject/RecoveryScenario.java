package dev.quorate.sim.inject;

import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Exclusion;
import dev.quorate.ensemble.zab.ForcedRecoveryResult;
import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.check.RecoveryCheck;
import dev.quorate.sim.client.SimClient;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;

/**
 * Loses the quorum in a fault phase, and requests a forced recovery from every survivor again and again while the faults
 * continue. The lost members are either gone, or only cut off: those keep serving clients, and return later.
 * {@link RecoveryCheck} checks the decision. This class checks that:
 *
 * <ul>
 *   <li>the recovery completes once the faults end, also if its member has lost power in the middle of it;
 *   <li>that member is then the only voter, and the other survivors are observers with the same tree;
 *   <li>members that were wrongly declared lost stop serving, drop their own history, and learn of their removal.
 * </ul>
 */
public final class RecoveryScenario {
    private static final long MS = 1_000_000;
    private static final long SECOND_NS = 1_000 * MS;
    private static final long SETTLE_LIMIT_NS = 120 * SECOND_NS;

    private final SimContext context;
    private final Scheduler scheduler;
    private final List<SimMember> members;
    private final List<SimClient> clients;
    private final FaultInjector faults;
    private final Runnable checkHistory;
    private final SimRandom random;
    private final List<SimMember> survivors = new ArrayList<>();
    private final List<SimMember> lost = new ArrayList<>();
    private boolean lostKeepRunning;
    private boolean haveClientsQuit;
    private boolean isDone;
    private int recovered;

    /** @param checkHistory checks what the clients have seen so far */
    public RecoveryScenario(
            SimContext context,
            List<SimMember> members,
            List<SimClient> clients,
            FaultInjector faults,
            Runnable checkHistory,
            SimRandom random) {
        this.context = context;
        this.scheduler = context.scheduler();
        this.members = members;
        this.clients = clients;
        this.faults = faults;
        this.checkHistory = checkHistory;
        this.random = random;
    }

    /** Whether there are several members, and all are in sync on intact disks. */
    public boolean isPossible() {
        List<SimMember> ensemble = members.stream().filter(SimMember::isMember).toList();
        return ensemble.size() > 1
                && ensemble.stream()
                        .allMatch(member -> member.isInSync()
                                && member.disk().isIntact()
                                && status(member).peer().exclusion() == null);
    }

    /**
     * Returns whether the clients still run. They quit when the recovery can give up a transaction that they have seen,
     * because no consistent history continues from there.
     */
    public boolean run() {
        divideMembers();
        clients.forEach(client -> client.paused(false));
        faults.freezeMembership();
        faults.beginFaultPhase();
        loseQuorum();
        List<SimMember> incomplete = lost.subList(0, lost.size() - 1);
        // Unless the undeclared members are a quorum, only the omitted one prevents the recovery.
        boolean leavesQuorum =
                configuration().isQuorum((id, disk) -> !ids(incomplete).contains(id));
        if (!incomplete.isEmpty() && random.chance(leavesQuorum ? 0.3 : 0.9)) {
            context.faultCounts().count(Fault.FORCED_RECOVERY, "with an incomplete list first");
            requestFor(random.between(3, 8) * SECOND_NS, incomplete);
        }
        requestFor(random.between(2, 20) * SECOND_NS, lost);
        if (isDone && lostKeepRunning && random.chance(0.5)) {
            context.network().separate(List.of());
            scheduler.runUntil(scheduler.nowNs() + random.between(1, 10) * SECOND_NS);
        }
        faults.endFaultPhase();
        if (faults.isMinimalQuorum()) {
            context.faultCounts().count(Fault.BARE_QUORUM);
            faults.restartAll();
        }
        await("the recovery to complete", () -> {
            request(lost);
            return isDone;
        });
        checkConfiguration();
        context.network().separate(List.of());
        clients.forEach(client -> client.paused(true));
        await(
                "the survivors to have one tree",
                () -> survivors.stream().allMatch(member -> member.isInSync() && hasRecoveredTree(member)));
        if (lostKeepRunning) {
            await(
                    "the members that were declared lost to accept their removal",
                    () -> lost.stream().allMatch(member -> hasRecoveredTree(member) && isRemoved(member)));
        }
        return !haveClientsQuit;
    }

    /** Chooses survivors that are no quorum. Half of the time they are as many as possible. */
    private void divideMembers() {
        List<SimMember> left = new ArrayList<>(members);
        int wanted = random.chance(0.5) ? left.size() : 1 + random.below(left.size());
        while (!left.isEmpty()) {
            SimMember member = left.remove(random.below(left.size()));
            List<Integer> others = ids(survivors);
            if (!member.isMember()) {
                retire(member);
            } else if (survivors.size() < wanted
                    && !configuration().isQuorum((id, disk) -> id == member.id() || others.contains(id))) {
                survivors.add(member);
            } else {
                lost.add(member);
            }
        }
        lostKeepRunning = random.chance(0.4);
    }

    /** Often cuts off one survivor first, so that the survivors' histories differ. */
    private void loseQuorum() {
        scheduler.runUntil(scheduler.nowNs() + random.between(500, 3_000) * MS);
        if (random.chance(0.7)) {
            context.network().separate(List.of(random.pick(survivors).id()));
        }
        scheduler.runUntil(scheduler.nowNs() + random.between(0, 3_000) * MS);
        context.trace().event(scheduler.nowNs(), 0, lostKeepRunning ? "cut off" : "lost", 0, ids(lost));
        context.invariants().recovery().expect(ids(survivors), ids(lost), this::onRecovery);
        if (!lostKeepRunning) {
            lost.forEach(this::retire);
        }
        context.network().separate(ids(lost));
    }

    private void retire(SimMember member) {
        members.remove(member);
        faults.retire(member);
    }

    private void requestFor(long durationNs, List<SimMember> declared) {
        for (long untilNs = scheduler.nowNs() + durationNs; scheduler.nowNs() < untilNs; ) {
            request(declared);
            scheduler.runUntil(scheduler.nowNs() + random.between(200, 2_000) * MS);
        }
    }

    private void request(List<SimMember> declared) {
        context.invariants().recovery().onRequest(ids(declared));
        for (SimMember survivor : survivors) {
            survivor.recover(ids(declared), answer -> isDone |= answer instanceof ForcedRecoveryResult.Done);
        }
    }

    private void onRecovery(int id, int givenUp) {
        String outcome = lostKeepRunning ? "beside running members" : givenUp > 0 ? "with a loss" : "without a loss";
        context.faultCounts().count(Fault.FORCED_RECOVERY, recovered == 0 ? outcome : "repeated after a crash");
        recovered = id;
        if (!haveClientsQuit && (lostKeepRunning || givenUp > 0)) {
            haveClientsQuit = true;
            context.sessions().onHistoryGivenUp();
            clients.forEach(SimClient::quit);
            checkHistory.run();
        }
        if (faults.isFaultPhase()) {
            context.faultCounts().count(Fault.FORCED_RECOVERY, "in a fault phase");
            if (random.chance(0.4)) {
                scheduler.after(random.logUniform(1_000, 50 * MS), () -> faults.crash(recoveredMember(), true, random));
            }
        }
    }

    private void checkConfiguration() {
        List<Integer> observers =
                ids(survivors).stream().filter(id -> id != recovered).toList();
        Configuration now = configuration();
        InvariantViolation.unless(
                now.voters().equals(List.of(recovered)) && now.observers().equals(observers),
                () -> "The recovery of member %d with survivors %s is reported as done, with %s"
                        .formatted(recovered, ids(survivors), now));
    }

    private boolean hasRecoveredTree(SimMember member) {
        SimMember leader = recoveredMember();
        if (!isLoaded(member) || !leader.isInSync()) {
            return false;
        }
        Status.Tree own = status(member).tree();
        Status.Tree right = status(leader).tree();
        return own.appliedZxid() == right.appliedZxid() && own.digest() == right.digest();
    }

    private static boolean isRemoved(SimMember member) {
        return !member.isInSync() && status(member).peer().exclusion() instanceof Exclusion.Removed;
    }

    private void await(String what, BooleanSupplier condition) {
        long untilNs = scheduler.nowNs() + SETTLE_LIMIT_NS;
        while (!condition.getAsBoolean()) {
            InvariantViolation.unless(
                    scheduler.nowNs() < untilNs, () -> "After the quorum was lost, timed out waiting for " + what);
            scheduler.runUntil(scheduler.nowNs() + SECOND_NS / 2);
        }
    }

    private SimMember recoveredMember() {
        return survivors.stream()
                .filter(member -> member.id() == recovered)
                .findAny()
                .orElseThrow();
    }

    private Configuration configuration() {
        return Objects.requireNonNull(context.invariants().configuration());
    }

    private static List<Integer> ids(List<SimMember> some) {
        return some.stream().map(SimMember::id).sorted().toList();
    }

    private static boolean isLoaded(SimMember member) {
        SimProcess process = member.process();
        return process != null && process.isLoaded();
    }

    private static Status status(SimMember member) {
        return Objects.requireNonNull(member.process()).status();
    }
}
