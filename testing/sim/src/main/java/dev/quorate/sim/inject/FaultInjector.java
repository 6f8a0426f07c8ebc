package dev.quorate.sim.inject;

import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.sim.client.SimClient;
import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.fault.FaultOptions;
import dev.quorate.sim.fault.Profile;
import dev.quorate.sim.fault.Profile.Option;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimBuilds;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import dev.quorate.sim.network.SimNetwork;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;

/** Injects each enabled kind of fault at its own random times during a fault phase. */
public final class FaultInjector {
    private static final long MS = 1_000_000;
    private static final Set<Fault> MEMBERSHIP_FAULTS =
            Set.of(Fault.RECONFIG, Fault.TURNOVER, Fault.EMPTIED_DISK, Fault.UPGRADE);

    private final SimContext context;
    private final Scheduler scheduler;
    private final SimNetwork network;
    private final List<SimMember> members;
    private final List<SimClient> clients;
    private final FaultOptions options;
    private final Profile profile;
    private final SimRandom starts;
    private final DiskFaults diskFaults;
    private final PartitionFaults partitions;
    private final ReconfigFaults reconfigs;
    private final JointConsensusFaults jointFaults;
    private final UpgradeFaults upgrades;
    private final RollbackFaults rollbacks;
    private boolean on;
    private boolean isMembershipFrozen;
    private boolean isMinimalQuorum;

    /**
     * @param reserve members that may join later
     * @param buildRandom chooses among the server builds
     */
    public FaultInjector(
            SimContext context,
            List<SimMember> members,
            List<SimMember> reserve,
            List<SimClient> clients,
            FaultOptions options,
            Profile profile,
            SimRandom random,
            SimRandom buildRandom) {
        this.context = context;
        this.scheduler = context.scheduler();
        this.network = context.network();
        this.members = members;
        this.clients = clients;
        this.options = options;
        this.profile = profile;
        starts = random.split();
        SimRandom disks = random.split();
        partitions = new PartitionFaults(context, members, options);
        reconfigs = new ReconfigFaults(context, members, reserve, this::retire);
        jointFaults = new JointConsensusFaults(context, partitions, this::crash);
        diskFaults = new DiskFaults(
                context, members, options, disks, (member, power) -> crash(member, power, disks), reconfigs);
        List<SimMember> allMembers = new ArrayList<>(members);
        allMembers.addAll(reserve);
        allMembers.forEach(member -> member.onMustRestart(failed -> crash(failed, false, disks)));
        allMembers.forEach(member -> member.onBatch(jointFaults));
        upgrades = new UpgradeFaults(
                members, allMembers, member -> crash(member, false, disks), context.scheduler()::nowNs, buildRandom);
        // The later kinds have their own classes and streams.
        Set<Fault> kinds = EnumSet.range(Fault.KILL, Fault.SILENT_CLIENT);
        kinds.removeAll(Set.of(Fault.MIGRATION, Fault.CATCH_UP));
        for (Fault fault : kinds) {
            SimRandom own = random.split();
            if (fault == Fault.UPGRADE && options.has(fault)) {
                // From feature level 1, few runs would reach the level of tenants.
                upgrades.assignBuilds(own, options.has(Fault.TENANTS) ? FeatureLevel.TWO : SimBuilds.OLDEST);
            }
            if (options.intervalMs(fault) > 0) {
                schedulePeriodic(fault, own);
            }
            if (options.has(fault) && fault.timing() == Fault.Timing.ALWAYS) {
                context.faultCounts().count(fault);
            }
        }
        SimRandom rollbackRandom = random.split();
        rollbacks = new RollbackFaults(
                context, members, reconfigs, rollbackRandom, member -> crash(member, false, rollbackRandom));
        if (options.has(Fault.CATCH_UP)) {
            for (SimMember member : allMembers) {
                member.onCatchUp(
                        new CatchUpFaults(context, member, members, this::crash, this::isFaultPhase, random.split()));
            }
        }
    }

    public boolean isFaultPhase() {
        return on;
    }

    /** From now on, injects no fault that leads to another configuration. */
    void freezeMembership() {
        isMembershipFrozen = true;
    }

    public void beginFaultPhase() {
        on = true;
    }

    /** Ends the fault phase: heals the network and the disks, and restarts members that are down. */
    public void endFaultPhase() {
        on = false;
        jointFaults.disarm();
        partitions.heal();
        clients.forEach(SimClient::endSilence);
        for (SimMember member : members) {
            member.disk().slowDown(1);
            member.disk().atNextForce(() -> {});
            member.disk().faults().clearTransient();
        }
        List<SimMember> left = minimalQuorum();
        isMinimalQuorum = !left.isEmpty();
        for (SimMember member : members) {
            if (isMinimalQuorum && !left.contains(member)) {
                member.keepDown(true);
                crash(member, false, starts);
            }
        }
        start();
    }

    private void start() {
        members.forEach(member -> scheduler.after(starts.between(0, 100 * MS), member::start));
    }

    /**
     * Picks a minimal quorum among the voters with intact disks. Returns an empty list if all members should restart.
     */
    private List<SimMember> minimalQuorum() {
        Configuration current = context.invariants().configuration();
        if (!options.has(Fault.BARE_QUORUM) || current == null || reconfigs.mayBeInProgress()) {
            return List.of();
        }
        List<SimMember> left = new ArrayList<>(members.stream()
                .filter(member -> member.isCommittedVoter() && member.disk().isIntact())
                .toList());
        int quorum = current.voters().size() / 2 + 1;
        while (left.size() > quorum) {
            left.remove(starts.below(left.size()));
        }
        return left.size() == quorum ? left : List.of();
    }

    /** Whether only a minimal quorum is running. */
    public boolean isMinimalQuorum() {
        return isMinimalQuorum;
    }

    /** Restarts the members outside the minimal quorum. */
    public void restartAll() {
        isMinimalQuorum = false;
        members.forEach(member -> member.keepDown(false));
        start();
    }

    RollbackFaults rollbacks() {
        return rollbacks;
    }

    public UpgradeFaults upgrades() {
        return upgrades;
    }

    /** Called once all members have converged. */
    public void onConverged() {
        reconfigs.onConverged();
    }

    public ReconfigFaults reconfigs() {
        return reconfigs;
    }

    public DiskFaults disks() {
        return diskFaults;
    }

    /** Crashes a member and schedules its restart. Returns false if it was not running. */
    boolean crash(SimMember member, boolean power, SimRandom random) {
        SimProcess process = member.process();
        member.crash(power);
        if (process != null) {
            for (SimClient client : clients) {
                client.onProcessExit(process);
            }
        }
        scheduler.after(
                random.exponential(profile.get(Option.DOWNTIME_MS, random.logUniform(50, 3_000))) * MS, member::start);
        return process != null;
    }

    /** Stops a member permanently. */
    public void retire(SimMember member) {
        SimProcess process = member.process();
        member.retire();
        if (process != null) {
            clients.forEach(client -> client.onProcessExit(process));
        }
    }

    private void schedulePeriodic(Fault fault, SimRandom random) {
        scheduler.after(random.exponential(options.intervalMs(fault) * MS), () -> {
            if (on && !(isMembershipFrozen && MEMBERSHIP_FAULTS.contains(fault)) && inject(fault, random)) {
                context.faultCounts().count(fault);
            }
            schedulePeriodic(fault, random);
        });
    }

    /** Returns false if the fault was not applicable, for example because the chosen member is down. */
    private boolean inject(Fault fault, SimRandom random) {
        return switch (fault) {
            case KILL -> crash(random.pick(members), false, random);
            case POWER -> losePowerNowOrDuringFsync(random.pick(members), random);
            case BLACKOUT -> blackOut(random);
            case PAUSE -> random.pick(members).pause(until(3_000, random));
            case STALL -> random.pick(members).stallLog(until(3_000, random));
            case CLIENT_MOVES -> random.pick(clients).leave();
            case SILENT_CLIENT -> random.pick(clients).fallSilent(random.between(0, 400) * MS);
            case RECONFIG -> reconfigs.inject(random);
            case TURNOVER -> replaceVoters(random);
            case HAND_OVER -> random.pick(members).handOver();
            case UPGRADE -> upgrades.inject(random);
            case EMPTIED_DISK -> diskFaults.empty(random.pick(members));
            default -> {
                disturb(fault, random);
                yield true;
            }
        };
    }

    private void disturb(Fault fault, SimRandom random) {
        switch (fault) {
            case PARTITION -> partitions.partition(random);
            case CLOG -> network.clog(anyMemberId(random), anyMemberId(random), until(3_000, random));
            case RESET -> network.reset(anyMemberId(random), anyMemberId(random));
            case SLOW_DISK -> slowDisk(random);
            case WALL_CLOCK -> random.pick(members).setWallClock();
            case WIRE_FLIP -> network.corrupt(anyMemberId(random), anyMemberId(random));
            case FORCE_ERROR, READ_ERROR, FULL_DISK ->
                diskFaults.failOperations(fault, random.pick(members), until(3_000, random));
            case FILLING_DISK -> diskFaults.fill(scheduler.nowNs() + random.between(1_000, 20_000) * MS, random);
            default -> throw new IllegalStateException(fault + " is not a periodic fault");
        }
    }

    private boolean blackOut(SimRandom random) {
        boolean happened = false;
        for (SimMember member : members) {
            happened |= crash(member, true, random);
        }
        return happened;
    }

    private boolean replaceVoters(SimRandom random) {
        boolean asked = reconfigs.replaceVoters(random);
        if (asked && random.chance(0.8)) {
            jointFaults.arm(random);
        }
        return asked;
    }

    private boolean losePowerNowOrDuringFsync(SimMember member, SimRandom random) {
        if (random.chance(0.5)) {
            return crash(member, true, random);
        }
        SimProcess process = member.process();
        member.disk().atNextForce(() -> {
            if (member.process() == process) {
                crash(member, true, random);
            }
        });
        return process != null;
    }

    private void slowDisk(SimRandom random) {
        SimMember member = random.pick(members);
        member.disk().slowDown(5 + random.below(96));
        scheduler.after(random.between(100, 5_000) * MS, () -> member.disk().slowDown(1));
    }

    private int anyMemberId(SimRandom random) {
        return random.pick(members).id();
    }

    private long until(long maxMs, SimRandom random) {
        return scheduler.nowNs() + random.logUniform(1, maxMs) * MS;
    }
}
