package dev.quorate.sim.inject;

import dev.quorate.ensemble.member.Status;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Exclusion;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import dev.quorate.ensemble.zab.MemberMessage.Standing;
import dev.quorate.sim.check.InvariantViolation;
import dev.quorate.sim.client.SimClient;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import java.util.List;
import java.util.Objects;
import java.util.function.BooleanSupplier;
import java.util.function.Predicate;

/**
 * Corrupts the tree of one member of a healthy ensemble, idle or under load. It checks that:
 *
 * <ul>
 *   <li>every member raises the alarm within 10 s;
 *   <li>the member stops if a majority of its own release contradicts it, and otherwise keeps serving;
 *   <li>a stopped member takes no snapshot and does not lead, but its vote still elects a leader;
 *   <li>after a restart it serves only if its disk has given it the right tree.
 * </ul>
 *
 * <p>Half of the runs with three or more voters continue as a {@link DisputeScenario} instead.
 */
public final class DivergenceScenario {
    private static final long SECOND_NS = 1_000_000_000L;
    private static final long NOTICE_LIMIT_NS = 10 * SECOND_NS;
    private static final long SETTLE_LIMIT_NS = 60 * SECOND_NS;

    private final SimContext context;
    private final Scheduler scheduler;
    private final List<SimMember> members;
    private final List<SimClient> clients;
    private final SimRandom random;

    public DivergenceScenario(SimContext context, List<SimMember> members, List<SimClient> clients, SimRandom random) {
        this.context = context;
        this.scheduler = context.scheduler();
        this.members = members;
        this.clients = clients;
        this.random = random;
    }

    /** Does nothing unless there are several members, and all are healthy and compare digests. */
    public void run() {
        Configuration configuration = context.invariants().configuration();
        List<SimMember> ensemble = ensemble();
        if (configuration == null || ensemble.size() < 2 || !ensemble.stream().allMatch(this::isHealthy)) {
            return;
        }
        context.invariants().divergence().begin();
        await(
                "every copy to become a witness",
                SETTLE_LIMIT_NS,
                () -> ensemble.stream().allMatch(member -> status(member).standing() == Standing.WITNESS));
        SimMember victim = random.pick(ensemble);
        if (ensemble.stream().filter(SimMember::isCommittedVoter).count() >= 3 && random.chance(0.5)) {
            new DisputeScenario(context, ensemble, clients, random).run(victim);
        } else {
            corruptOneOfAll(victim, ensemble, configuration);
        }
        clients.forEach(client -> client.paused(true));
        await(
                "an answer to every client",
                SETTLE_LIMIT_NS,
                () -> clients.stream().allMatch(SimClient::isIdle));
    }

    private void corruptOneOfAll(SimMember victim, List<SimMember> ensemble, Configuration configuration) {
        boolean hasMajority = ensemble.size() > 2 && configuration.isQuorum((voter, disk) -> voter != victim.id());
        boolean oneRelease = ensemble.stream().allMatch(member -> member.build() == victim.build());
        boolean idle = random.chance(0.5);
        clients.forEach(client -> client.paused(idle));
        scheduler.runUntil(scheduler.nowNs() + random.between(0, 2 * SECOND_NS));

        String role = victim.isLeader() ? "leader" : victim.isCommittedVoter() ? "follower" : "observer";
        String outcome = !hasMajority ? "no majority" : oneRelease ? role : "mixed releases";
        context.faultCounts().count(Fault.DIVERGENCE, outcome);
        Objects.requireNonNull(victim.process()).corruptTree();
        await(
                "the alarm",
                NOTICE_LIMIT_NS,
                () -> allReport(verdict -> verdict.differing().contains(victim.id())));

        clients.forEach(client -> client.paused(false));
        if (hasMajority && oneRelease) {
            checkStopped(victim);
        } else {
            checkAlarmOnly(hasMajority ? List.of(victim) : ensemble);
        }
    }

    private boolean isHealthy(SimMember member) {
        return member.isInSync()
                && member.disk().isIntact()
                && status(member).peer().exclusion() == null;
    }

    private void checkAlarmOnly(List<SimMember> suspects) {
        List<Integer> ids = suspects.stream().map(SimMember::id).sorted().toList();
        scheduler.runUntil(scheduler.nowNs() + 3 * SECOND_NS);
        await(
                "an alarm for members " + ids + " that stops none",
                SETTLE_LIMIT_NS,
                () -> allReport(verdict -> verdict.differing().equals(ids)
                                && verdict.outvoted().isEmpty())
                        && ensemble().stream().allMatch(SimMember::isInSync));
    }

    private void checkStopped(SimMember victim) {
        await("the other members to serve alone", SETTLE_LIMIT_NS, () -> isStopped(victim) && othersServe(victim));
        long snapshots = status(victim).work().snapshots();

        SimMember leader =
                ensemble().stream().filter(SimMember::isLeader).findAny().orElseThrow();
        if (ensemble().stream().filter(SimMember::isCommittedVoter).count() >= 3) {
            leader.crash(false);
            await(
                    "a leader that the stopped member helps to elect",
                    SETTLE_LIMIT_NS,
                    () -> ensemble().stream().anyMatch(SimMember::isLeader));
            leader.start();
        }
        scheduler.runUntil(scheduler.nowNs() + 3 * SECOND_NS);
        await("the other members to serve again", SETTLE_LIMIT_NS, () -> othersServe(victim));
        // A snapshot that had gone to the disk may still complete.
        InvariantViolation.unless(
                isStopped(victim) && status(victim).work().snapshots() <= snapshots + 1,
                () -> "Member %d serves or takes snapshots with a corrupt tree".formatted(victim.id()));

        victim.crash(false);
        victim.start();
        scheduler.runUntil(scheduler.nowNs() + 3 * SECOND_NS);
        clients.forEach(client -> client.paused(true));
        await("the restarted member to be judged by its tree", SETTLE_LIMIT_NS, () -> {
            Status.Tree own = status(victim).tree();
            Status.Tree right = status(leader).tree();
            return own.appliedZxid() == right.appliedZxid()
                    && (own.digest() == right.digest()
                            ? victim.isInSync()
                                    && allReport(verdict -> verdict.differing().isEmpty())
                            : isStopped(victim));
        });
    }

    private boolean othersServe(SimMember victim) {
        return ensemble().stream().allMatch(member -> member.equals(victim) || member.isInSync())
                && ensemble().stream().anyMatch(SimMember::isLeader);
    }

    private boolean allReport(Predicate<DigestVerdict> condition) {
        return ensemble().stream()
                .allMatch(member -> condition.test(status(member).divergence()));
    }

    private void await(String what, long limitNs, BooleanSupplier condition) {
        await(scheduler, what, limitNs, condition);
    }

    static void await(Scheduler scheduler, String what, long limitNs, BooleanSupplier condition) {
        long untilNs = scheduler.nowNs() + limitNs;
        while (!condition.getAsBoolean()) {
            InvariantViolation.unless(
                    scheduler.nowNs() < untilNs, () -> "After a tree was corrupted, timed out waiting for " + what);
            scheduler.runUntil(scheduler.nowNs() + SECOND_NS / 10);
        }
    }

    private List<SimMember> ensemble() {
        return members.stream().filter(SimMember::isMember).toList();
    }

    static boolean isStopped(SimMember member) {
        return !member.isInSync() && status(member).peer().exclusion() instanceof Exclusion.TreeDiverged;
    }

    static Status status(SimMember member) {
        SimProcess process = member.process();
        return Objects.requireNonNull(process, () -> "Member " + member.id() + " is down")
                .status();
    }
}
