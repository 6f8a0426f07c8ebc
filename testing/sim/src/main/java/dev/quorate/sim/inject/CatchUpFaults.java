package dev.quorate.sim.inject;

import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.CatchUpStep;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import dev.quorate.sim.member.SimProcess;
import java.util.List;
import java.util.function.BooleanSupplier;

/**
 * Interrupts the catch-up of one member at its steps. It also makes some loads last for several peer timeouts, as those
 * of a large tree do, so that elections and further synchronizations meet a member without a tree.
 */
public final class CatchUpFaults implements CatchUpStep.Observer {
    private static final long MS = 1_000_000;
    private static final double STRIKE_CHANCE = 0.15;
    private static final long MAX_LINKING_MS = 5_000;

    /** What happens at a step. */
    public enum Action {
        KILL,
        POWER_LOSS,
        LINK_RESET,
        LEADER_LOST
    }

    private final SimContext context;
    private final SimMember member;
    private final List<SimMember> members;
    private final JointConsensusFaults.Crash crash;
    private final BooleanSupplier isFaultPhase;
    private final SimRandom random;

    CatchUpFaults(
            SimContext context,
            SimMember member,
            List<SimMember> members,
            JointConsensusFaults.Crash crash,
            BooleanSupplier isFaultPhase,
            SimRandom random) {
        this.context = context;
        this.member = member;
        this.members = members;
        this.crash = crash;
        this.isFaultPhase = isFaultPhase;
        this.random = random;
    }

    @Override
    public long linkingNs() {
        if (!isFaultPhase.getAsBoolean()) {
            return 0;
        }
        long linkingNs = random.chance(0.7) ? random.logUniform(50, MAX_LINKING_MS) * MS : 0;
        if (random.chance(0.5)) {
            // Appends queue up behind the load, so it ends before transactions that the others have committed.
            member.stallLog(context.scheduler().nowNs() + linkingNs + random.between(100, 500) * MS);
        }
        return linkingNs;
    }

    /** The history of the epoch must be durable by now. */
    @Override
    public void onEpochAdopted() {
        SimProcess process = member.process();
        if (process != null && random.chance(STRIKE_CHANCE)) {
            context.scheduler().after(0, () -> inject(process, "EPOCH_ADOPTED", Action.POWER_LOSS));
        }
    }

    @Override
    public void onStep(CatchUpStep step) {
        SimProcess process = member.process();
        if (process != null && random.chance(STRIKE_CHANCE)) {
            Action action = random.pick(List.of(Action.values()));
            context.scheduler().after(0, () -> inject(process, step.name(), action));
        }
    }

    private void inject(SimProcess process, String step, Action action) {
        if (!isFaultPhase.getAsBoolean() || member.process() != process) {
            return;
        }
        int leaderId = process.status().peer().leader();
        SimMember leader = members.stream()
                .filter(each -> each.id() == leaderId && each != member)
                .findFirst()
                .orElse(null);
        if (action == Action.KILL || action == Action.POWER_LOSS) {
            crash.crash(member, action == Action.POWER_LOSS, random);
        } else if (leader == null) {
            return;
        } else if (action == Action.LINK_RESET) {
            context.network().reset(member.id(), leaderId);
        } else {
            crash.crash(leader, random.chance(0.5), random);
        }
        String detail = step + " " + action;
        context.trace().event(context.scheduler().nowNs(), member.id(), "fault during catch-up", 0, detail);
        context.faultCounts().count(Fault.CATCH_UP, detail);
    }
}
