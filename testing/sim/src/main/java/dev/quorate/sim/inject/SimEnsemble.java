package dev.quorate.sim.inject;

import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.client.SimClient;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;

/**
 * The members and clients of a run, and the states that a scenario waits for once the faults have ended.
 *
 * @param members the live list of current, removed and joining members
 */
public record SimEnsemble(SimContext context, List<SimMember> members, List<SimClient> clients) {
    static final long SECOND_NS = 1_000_000_000L;
    /** In a quiet phase, a leader must be established within this time. */
    static final long LEADER_LIMIT_NS = 20 * SECOND_NS;
    /** In a quiet phase, all clients must be answered and all members must converge within this time. */
    public static final long QUIET_LIMIT_NS = 60 * SECOND_NS;

    private static final long BACKLOG_STALL_NS = 10 * SECOND_NS;

    long nowNs() {
        return context.scheduler().nowNs();
    }

    public void runFor(long durationNs) {
        context.scheduler().runUntil(nowNs() + durationNs);
    }

    /** A write counts from the moment at which one member has it on disk, which can be before its commit. */
    public void runUntilNoWriteFor(long durationNs) {
        int committed;
        List<Long> ends;
        do {
            committed = context.invariants().committed().size();
            ends = durableEnds();
            runFor(durationNs);
        } while (context.invariants().committed().size() > committed
                || !durableEnds().equals(ends));
    }

    private List<Long> durableEnds() {
        return members.stream()
                .map(member -> context.invariants().ledger(member.id()).durableEnd())
                .toList();
    }

    public void pauseClients(boolean paused) {
        clients.forEach(client -> client.paused(paused));
    }

    public boolean areClientsIdle() {
        return clients.stream().allMatch(SimClient::isIdle);
    }

    public void await(String what, BooleanSupplier condition) {
        await(what, nowNs() + QUIET_LIMIT_NS, condition);
    }

    public void await(String what, long untilNs, BooleanSupplier condition) {
        while (!condition.getAsBoolean()) {
            if (nowNs() >= untilNs) {
                throw new InvariantViolation(
                        "Timed out without faults while waiting for " + what + "; " + describeMembers());
            }
            runFor(100_000_000);
        }
    }

    public void awaitCalm() {
        await(
                "pauses, stalls and network delays to end",
                () -> members.stream().noneMatch(each -> each.isPaused() || each.isLogStalled())
                        && !context.network().isClogged());
        awaitASecondInSync();
    }

    /**
     * Waits while the paused clients' backlog keeps shrinking, and returns how long. Greedy clients can leave more
     * than a slow disk or a tenant's rate completes within the fixed limit. A request that starves is left afterward.
     */
    long drainBacklog() {
        long startNs = nowNs();
        long shrunkNs = startNs;
        for (int least = backlog(); least > 0 && nowNs() - shrunkNs < BACKLOG_STALL_NS; ) {
            runFor(100_000_000);
            if (backlog() < least) {
                least = backlog();
                shrunkNs = nowNs();
            }
        }
        if (shrunkNs - startNs > QUIET_LIMIT_NS) {
            context.faultCounts().count(Fault.FLOOD, "with a long backlog");
        }
        return shrunkNs - startNs;
    }

    private int backlog() {
        return clients.stream().mapToInt(SimClient::unansweredRequests).sum();
    }

    void awaitIdleAndConverged() {
        long untilNs = nowNs() + QUIET_LIMIT_NS;
        await("members to converge", untilNs + drainBacklog(), () -> hasConverged() && areClientsIdle());
    }

    /** Waits until all members have been in sync with one leader for a second, so they have reported their sessions. */
    void awaitASecondInSync() {
        long untilNs = nowNs() + QUIET_LIMIT_NS;
        SimMember before;
        long epoch;
        do {
            await("members in sync", untilNs, this::hasConverged);
            before = leader();
            epoch = before == null ? 0 : epoch(before);
            runFor(SECOND_NS);
        } while (!hasConverged() || !Objects.equals(before, leader()) || (before != null && epoch(before) != epoch));
    }

    /** Whether there are at least three voters, and all members are in sync on intact disks. */
    boolean canSpareAnyMember() {
        Configuration current = context.invariants().configuration();
        List<SimMember> present = members.stream().filter(SimMember::isMember).toList();
        return current != null
                && present.stream()
                        .allMatch(member -> member.isInSync() && member.disk().isIntact())
                && current.voters().size() >= 3
                && present.stream().filter(SimMember::isActiveVoter).count()
                        == current.voters().size();
    }

    boolean hasLeader() {
        return leader() != null;
    }

    /** Returns the established leader, or null if there is none. */
    @Nullable
    SimMember leader() {
        return members.stream().filter(SimMember::isLeader).findFirst().orElse(null);
    }

    static long epoch(SimMember member) {
        SimProcess process = member.process();
        return process == null ? 0 : process.status().peer().epoch();
    }

    boolean hasConverged() {
        Status.Tree first = null;
        for (SimMember member : members) {
            if (member.isExcluded() || !member.isMember()) {
                continue;
            }
            SimProcess process = member.process();
            if (process == null
                    || !process.isLoaded()
                    || !process.status().peer().inSync()
                    || process.status().peer().configuration().isJoint()
                    || process.status().membership().wanted() != null) {
                return false;
            }
            Status.Tree tree = process.status().tree();
            if (first != null && (tree.appliedZxid() != first.appliedZxid() || tree.digest() != first.digest())) {
                return false;
            }
            first = tree;
        }
        return true;
    }

    public String describeMembers() {
        StringBuilder text = new StringBuilder();
        for (SimMember member : members) {
            SimProcess process = member.process();
            text.append("\n    member ").append(member.id()).append(": ");
            if (process == null || !process.isLoaded()) {
                text.append(process == null ? "down" : "starting");
            } else {
                Status status = process.status();
                text.append(status.peer())
                        .append(" applied ")
                        .append(Zxid.text(status.tree().appliedZxid()))
                        .append(" connections ")
                        .append(process.status().tree().sessions());
            }
        }
        return text.toString();
    }
}
