package dev.quorate.sim.inject;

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
public final class RollbackFaults {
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

    /** Backs up a random voter's disk if the ensemble is healthy. */
    public void backUp() {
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

    /** Returns the rollback to the last backup, or null if it is outside the limits of detection. */
    public @Nullable Rollback plan() {
        VoterBackup last = backup;
        boolean detectable = last != null
                && isHealthy()
                && last.configuration().equals(context.invariants().configuration())
                && context.invariants().committed().getLast().zxid() > last.lastZxid();
        return last != null && detectable ? new Rollback(last) : null;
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

    /** One rollback. The caller runs the steps in the order of their declaration, and lets time pass between them. */
    public final class Rollback {
        private final SimMember victim;
        private final SimDisk.Backup disk;
        private final long incarnation;
        private final List<SimMember> laggards = new ArrayList<>();

        private Rollback(VoterBackup source) {
            victim = source.member();
            disk = source.disk();
            incarnation = context.invariants().incarnation(victim.id());
        }

        /** Stops the voters that are to miss writes, if any. They must have persisted the victim's watermark. */
        public void stopLaggards() {
            if (random.chance(0.5)) {
                List<SimMember> others = new ArrayList<>(voters());
                others.remove(victim);
                for (int count = others.size() / 2; count > 0; count--) {
                    laggards.add(others.remove(random.below(others.size())));
                }
                laggards.forEach(this::stop);
            }
        }

        /** Reverts the disk and restarts the victim. If there are laggards, they replace all other members. */
        public void inject() {
            if (!laggards.isEmpty()) {
                members.forEach(this::stop);
            }
            stop(victim);
            victim.disk().rollBack(disk);
            context.invariants().onRollback(victim.id());
            context.trace().event(context.scheduler().nowNs(), victim.id(), Fault.DISK_ROLLBACK.flag(), 0, null);
            context.faultCounts().count(Fault.DISK_ROLLBACK);
            laggards.forEach(this::start);
            start(victim);
        }

        /** Whether the victim has restarted under a new incarnation, with its old data in quarantine. */
        public boolean isQuarantined() {
            return context.invariants().incarnation(victim.id()) != incarnation;
        }

        public void restartAll() {
            members.forEach(this::start);
        }

        /** Whether the victim's new incarnation is in sync and votes. */
        public boolean isReadmitted() {
            return victim.isActiveVoter();
        }

        /** Lets later faults treat the victim's disk as intact again. */
        public void finish() {
            victim.disk().faults().onInSync();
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
}
