package dev.quorate.sim.inject;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.sim.disk.FileCorruption;
import dev.quorate.sim.disk.SimDisk;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.fault.FaultOptions;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.BiConsumer;

/**
 * Injects disk faults. Data at rest is damaged only while a majority of the voters has intact disks and no
 * reconfiguration can be in progress, and {@link ReconfigFaults} never requests a configuration without such a
 * majority. Every quorum therefore keeps an intact copy of all data, so the ensemble must stay available and lose
 * nothing. The exception is {@link Fault#RUIN} at the end of a run, after which the ensemble must stop serving and
 * report why.
 */
public final class DiskFaults {
    private static final long MS = 1_000_000;
    /** After this much idle time, every member has asked its disk to mark the end of the log. */
    public static final long SETTLE_NS = 2_000 * MS;

    public static final int MAX_SCATTERED = 50;

    private final SimContext context;
    private final List<SimMember> members;
    private final FaultOptions options;
    private final SimRandom random;
    private final BiConsumer<SimMember, Boolean> crash;
    private final ReconfigFaults changes;
    /** Processes that were running when their disk was damaged and may not have noticed yet. */
    private final Set<SimProcess> unaware = new LinkedHashSet<>();

    /** @param crash stops a member's process; the flag selects a power loss */
    DiskFaults(
            SimContext context,
            List<SimMember> members,
            FaultOptions options,
            SimRandom random,
            BiConsumer<SimMember, Boolean> crash,
            ReconfigFaults changes) {
        this.context = context;
        this.members = members;
        this.options = options;
        this.random = random;
        this.crash = crash;
        this.changes = changes;
    }

    /** Makes one kind of disk operation fail until the given time. */
    void failOperations(Fault fault, SimMember member, long untilNs) {
        context.trace().event(context.scheduler().nowNs(), member.id(), fault.flag(), untilNs, null);
        switch (fault) {
            case READ_ERROR -> member.disk().faults().unreadableUntil(untilNs);
            case FULL_DISK -> member.disk().faults().fullUntil(untilNs);
            case FORCE_ERROR -> member.disk().faults().forceFailsUntil(untilNs);
            default -> throw new IllegalStateException(fault + " is not a transient disk fault");
        }
    }

    /** Leaves little free space on one disk, or on all disks, until the given time. */
    void fill(long untilNs, SimRandom own) {
        long reserveBytes = context.settings().limits().reserveBytes();
        List<SimMember> victims = own.chance(0.5) ? members : List.of(own.pick(members));
        for (SimMember member : victims) {
            long leftBytes = own.between(0, 2 * reserveBytes);
            context.trace().event(context.scheduler().nowNs(), member.id(), Fault.FILLING_DISK.flag(), leftBytes, null);
            member.disk().fill(leftBytes, untilNs);
        }
    }

    /** Whether this run damages disks during quiet phases. */
    public boolean damagesWhenQuiet() {
        return options.has(Fault.SCATTERED_DAMAGE)
                || options.meanMs().keySet().stream().anyMatch(fault -> fault.timing() == Fault.Timing.WHEN_QUIET);
    }

    /**
     * Corrupts different log records on each voter, leaving every record intact on at least one. The voters must repair
     * each other's logs.
     *
     * @return false if the preconditions were not met
     */
    public boolean scatter() {
        List<SimMember> voters = voters();
        List<Entry> committed = context.invariants().committed();
        List<Entry> last =
                List.copyOf(committed.subList(Math.max(0, committed.size() - MAX_SCATTERED), committed.size()));
        if (!options.has(Fault.SCATTERED_DAMAGE)
                || voters.size() < 3
                || changes.mayBeInProgress()
                || !voters.stream().allMatch(member -> member.disk().isIntact() && member.isActiveVoter())) {
            return false;
        }
        if (random.chance(0.5)) {
            writeBeyondTheMark(voters.getFirst());
        }
        for (SimMember member : voters) {
            if (random.chance(0.7)) {
                crash.accept(member, random.chance(0.5));
            }
        }
        double share = random.pick(List.of(0.05, 0.2, 0.7));
        Map<SimMember, Map<Long, List<FileCorruption.RecordLocation>>> places = new LinkedHashMap<>();
        voters.forEach(member -> places.put(member, FileCorruption.locate(member.disk(), last)));
        last.forEach(entry -> scatter(entry, places, share));
        voters.stream().map(SimMember::process).filter(Objects::nonNull).forEach(unaware::add);
        if (voters.stream().noneMatch(member -> member.disk().isIntact())) {
            context.faultCounts().count(Fault.SCATTERED_DAMAGE);
        }
        return true;
    }

    /** A log's end is marked once a second, so recovery finds the later of these writes only by reading past the damage. */
    private void writeBeyondTheMark(SimMember member) {
        for (int i = 0; i < 3; i++) {
            member.submit(new Command.Check("", Command.ANY_VERSION), (zxid, outcome) -> {});
            context.scheduler().runUntil(context.scheduler().nowNs() + 100 * MS);
        }
    }

    /**
     * Restarts one process that has kept running since {@link #scatter}. It finds the corruption only on restart, and
     * the others eventually purge the records that it needs. Returns false if there is no such process.
     */
    public boolean restartUnaware() {
        for (SimMember member : members) {
            if (unaware.remove(member.process())) {
                crash.accept(member, random.chance(0.5));
                return true;
            }
        }
        unaware.clear();
        return false;
    }

    /** Spares one member whose log still has the record, because a later snapshot cannot repair another log. */
    private void scatter(
            Entry entry, Map<SimMember, Map<Long, List<FileCorruption.RecordLocation>>> all, double share) {
        Map<SimMember, List<FileCorruption.RecordLocation>> places = new LinkedHashMap<>();
        all.forEach((member, byZxid) -> {
            List<FileCorruption.RecordLocation> here = byZxid.get(entry.zxid());
            if (here != null) {
                places.put(member, here);
            }
        });
        SimMember spared = places.isEmpty() ? null : random.pick(List.copyOf(places.keySet()));
        places.forEach((member, here) -> {
            if (member != spared && random.chance(share)) {
                for (FileCorruption.RecordLocation place : here) {
                    String what = FileCorruption.flip(member.disk(), place, random);
                    context.trace().event(context.scheduler().nowNs(), member.id(), "damage", entry.zxid(), what);
                }
            }
        });
    }

    /** Damages disks at rest. The ensemble must be idle, and all members that are not excluded must have converged. */
    public void damageAtRest() {
        for (SimMember member : members) {
            if (member.isInSync() && (member.isActiveVoter() || !isVoter(member))) {
                member.disk().faults().onInSync();
            }
        }
        for (Fault fault : options.meanMs().keySet()) {
            SimMember member = random.pick(members);
            if (fault.timing() == Fault.Timing.WHEN_QUIET && random.chance(0.4) && canBeDamaged(member)) {
                damage(member, fault);
                context.faultCounts().count(fault);
            }
        }
    }

    /**
     * Whether the member is running and a majority of intact voters remains without it. A member that exited because
     * its build was too old may not have marked its last acknowledgment.
     */
    private boolean canBeDamaged(SimMember chosen) {
        long intact = members.stream()
                .filter(member -> member != chosen && member.disk().isIntact() && member.isActiveVoter())
                .count();
        return intact > voters().size() / 2 && !changes.mayBeInProgress() && chosen.process() != null;
    }

    /** Only valid while no reconfiguration is in progress. */
    private List<SimMember> voters() {
        return members.stream().filter(this::isVoter).toList();
    }

    private boolean isVoter(SimMember member) {
        Configuration committed = context.invariants().configuration();
        return committed != null && committed.voters().contains(member.id());
    }

    /** Replaces the member's disk with an empty one. Returns false if the other voters cannot do without it. */
    boolean empty(SimMember member) {
        long others = members.stream()
                .filter(other -> other != member && other.disk().isIntact() && other.isCommittedVoter())
                .count();
        if (others <= voters().size() / 2 || changes.mayBeInProgress()) {
            return false;
        }
        crash.accept(member, true);
        context.trace().event(context.scheduler().nowNs(), member.id(), "damage", 0, wipe(member));
        return true;
    }

    private String wipe(SimMember member) {
        member.disk().wipe();
        context.invariants().ledger(member.id()).onWipe();
        return "the disk is empty";
    }

    private void damage(SimMember member, Fault fault) {
        SimDisk disk = member.disk();
        boolean crashes = fault == Fault.WIPED_DISK || random.chance(0.7);
        if (crashes) {
            crash.accept(member, random.chance(0.5));
        }
        String what = switch (fault) {
            case FLIP -> FileCorruption.flip(disk, random);
            case MISDIRECTED_WRITE -> FileCorruption.misdirect(disk, random);
            case LOST_FILE -> FileCorruption.lose(disk, random);
            case LOST_END -> FileCorruption.zeroLogTail(disk, random);
            case BAD_SECTOR -> FileCorruption.makePageUnreadable(disk, random);
            case WIPED_DISK -> wipe(member);
            default -> throw new IllegalStateException(fault + " does not damage data at rest");
        };
        context.trace().event(context.scheduler().nowNs(), member.id(), "damage", what.hashCode(), what);
    }

    /** Whether some voter or observer has an intact disk with all committed transactions. */
    public boolean hasSurvivor() {
        long committed = context.invariants().committed().getLast().zxid();
        return members.stream().anyMatch(member -> {
            SimProcess process = member.process();
            return process != null
                    && process.isLoaded()
                    && member.isMember()
                    && member.disk().isIntact()
                    && context.invariants().ledger(member.id()).durableEnd() >= committed;
        });
    }

    /** Damages the disks of at least a majority of the voters, often in many places. At least one is not wiped. */
    public void damageMajority() {
        List<SimMember> victims = new ArrayList<>(voters());
        int voters = victims.size();
        while (victims.size() > voters / 2 + 1 && random.chance(0.5)) {
            victims.remove(random.below(victims.size()));
        }
        List<SimMember> intact =
                victims.stream().filter(member -> member.disk().isIntact()).toList();
        SimMember spared = random.pick(intact.isEmpty() ? victims : intact);
        for (SimMember member : victims) {
            crash.accept(member, random.chance(0.5));
            boolean wipe = member != spared && random.chance(0.3);
            for (int i = wipe ? 0 : random.between(1, 8) > 4 ? 1 : 20; i > 0; i--) {
                damage(
                        member,
                        random.pick(List.of(Fault.FLIP, Fault.MISDIRECTED_WRITE, Fault.LOST_FILE, Fault.LOST_END)));
            }
            if (wipe) {
                damage(member, Fault.WIPED_DISK);
            }
        }
    }
}
