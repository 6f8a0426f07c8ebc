package dev.quorate.sim.inject;

import dev.quorate.ensemble.member.rollback.DiskRollbackDetector;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.sim.disk.SimDisk;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Injects disk rollbacks: it reverts the disk of one voter, the victim, to a backup from an earlier quiet phase. The
 * server's rollback detection guarantees safety only if every voter that the victim can reach has seen it commit after
 * the backup. A rollback therefore requires an unchanged configuration and a converged ensemble with intact disks, and
 * the other members may be killed but never lose power.
 *
 * <p>In half of the rollbacks, a minority of the voters first misses some writes and is then the only part of the
 * ensemble that the victim can reach. Without detection they could form a quorum that has lost those writes.
 */
final class RollbackFaults {
    /** Time for a watermark to be announced, delivered and persisted. */
    private static final long WATERMARK_NS = 3 * DiskRollbackDetector.INTERVAL_MS * 1_000_000L;

    private final SimContext context;
    private final List<SimMember> members;
    private final ReconfigFaults reconfigs;
    private final SimRandom random;
    private final Consumer<SimMember> kill;
    private @Nullable VoterBackup backup;

    /** @param lastZxid the backup holds no later transaction */
    private record VoterBackup(SimMember member, SimDisk.Backup disk, Configuration configuration, long lastZxid) {}

    /** @param kill kills a member's process and schedules its restart */
    RollbackFaults(
            SimContext context,
            List<SimMember> members,
            ReconfigFaults reconfigs,
            SimRandom random,
            Consumer<SimMember> kill) {
        this.context = context;
        this.members = members;
        this.reconfigs = reconfigs;
        this.random = random;
        this.kill = kill;
    }

    /** Reverts a disk to the last backup, if that is within the limits of detection, and takes the next backup. */
    void run(SimEnsemble ensemble) {
        VoterBackup last = backup;
        if (last != null
                && isHealthy()
                && last.configuration().equals(context.invariants().configuration())
                && context.invariants().lastCommitted() > last.lastZxid()) {
            rollBack(ensemble, last.member(), last.disk());
        }
        backUp();
    }

    private void rollBack(SimEnsemble ensemble, SimMember victim, SimDisk.Backup disk) {
        long incarnation = context.invariants().incarnation(victim.id());
        ensemble.pauseClients(false);
        ensemble.runFor(WATERMARK_NS);
        List<SimMember> laggards = random.chance(0.5) ? minorityWithout(victim) : List.of();
        laggards.forEach(this::stop);
        ensemble.runFor(2 * SimEnsemble.SECOND_NS);
        if (!laggards.isEmpty()) {
            members.forEach(this::stop);
        }
        stop(victim);
        victim.disk().rollBack(disk);
        context.invariants().onRollback(victim.id());
        context.trace().event(ensemble.nowNs(), victim.id(), Fault.DISK_ROLLBACK.flag(), 0, null);
        context.faultCounts().count(Fault.DISK_ROLLBACK);
        laggards.forEach(this::start);
        start(victim);
        ensemble.await(
                "a rolled-back disk to be quarantined",
                ensemble.nowNs() + SimEnsemble.LEADER_LIMIT_NS,
                () -> context.invariants().incarnation(victim.id()) != incarnation);

        members.forEach(this::start);
        long untilNs = ensemble.nowNs() + SimEnsemble.QUIET_LIMIT_NS;
        ensemble.await("a rolled-back member to be readmitted", untilNs, victim::isActiveVoter);
        ensemble.pauseClients(true);
        ensemble.await("an answer to every client", untilNs, ensemble::areClientsIdle);
        ensemble.await("members to converge", untilNs, ensemble::hasConverged);
        victim.disk().faults().onInSync();
    }

    private List<SimMember> minorityWithout(SimMember victim) {
        List<SimMember> others = new ArrayList<>(voters());
        others.remove(victim);
        List<SimMember> minority = new ArrayList<>();
        for (int count = others.size() / 2; count > 0; count--) {
            minority.add(others.remove(random.below(others.size())));
        }
        return minority;
    }

    /** Backs up a random voter's disk if the ensemble is healthy. */
    private void backUp() {
        Configuration configuration = context.invariants().configuration();
        if (configuration == null || !isHealthy()) {
            return;
        }
        SimMember member = random.pick(voters());
        SimProcess process = member.process();
        if (process != null) {
            backup = new VoterBackup(
                    member,
                    member.disk().backUp(),
                    configuration,
                    process.status().peer().lastLoggedZxid());
        }
    }

    private boolean isHealthy() {
        Configuration configuration = context.invariants().configuration();
        List<SimMember> voters = voters();
        return configuration != null
                && voters.size() >= 3
                && voters.size() == configuration.voters().size()
                && !reconfigs.mayBeInProgress()
                && voters.stream().allMatch(member -> member.disk().isIntact());
    }

    private List<SimMember> voters() {
        return members.stream().filter(SimMember::isActiveVoter).toList();
    }

    private void stop(SimMember member) {
        member.keepDown(true);
        kill.accept(member);
    }

    private void start(SimMember member) {
        member.keepDown(false);
        member.start();
    }
}
