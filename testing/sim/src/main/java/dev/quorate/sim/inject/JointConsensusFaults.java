package dev.quorate.sim.inject;

import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Injects a fault during joint consensus, after the joint configuration is written and before the final one is
 * committed. It separates the old voters from the new ones, crashes the leader, or both. Neither side may then commit
 * alone.
 */
final class JointConsensusFaults implements SimMember.Observer {
    private static final long MS = 1_000_000;

    private final SimContext context;
    private final PartitionFaults partitions;
    private final Crash crash;
    private @Nullable Armed armed;
    private @Nullable Joint joint;
    private boolean on;

    /** Crashes a member and schedules its restart. */
    @FunctionalInterface
    interface Crash {
        void crash(SimMember member, boolean power, SimRandom random);
    }

    /** The stage of the reconfiguration at which the fault is injected. */
    private enum Stage {
        /** The leader has written the joint configuration. */
        WRITTEN,
        /** The joint configuration is durable on enough old voters to form a quorum of the old configuration. */
        DURABLE_AT_THE_OLD,
        /** The leader has committed the joint configuration and is about to propose the final one. */
        COMMITTED
    }

    private enum Action {
        LEADER_STAYS_WITH_THE_NEW,
        LEADER_STAYS_WITH_THE_OLD,
        LEADER_IS_LOST,
        OLD_ARE_ALONE,
        PARTITION
    }

    private record Armed(Stage stage, Action action, SimRandom random) {}

    /**
     * A reconfiguration in progress.
     *
     * @param end the leader's last zxid when the joint configuration was first seen
     */
    private record Joint(SimMember leader, Configuration configuration, long end) {
        /** The voters that lose their vote, excluding the leader. */
        List<Integer> leavers() {
            List<ConfigMember> next = configuration.next() == null ? List.of() : configuration.next();
            return configuration.voters().stream()
                    .filter(id ->
                            id != leader.id() && next.stream().noneMatch(member -> member.id() == id && member.voter()))
                    .toList();
        }
    }

    JointConsensusFaults(SimContext context, PartitionFaults partitions, Crash crash) {
        this.context = context;
        this.partitions = partitions;
        this.crash = crash;
    }

    /** Injects a fault into the next reconfiguration. */
    void arm(SimRandom random) {
        on = true;
        joint = null;
        armed = new Armed(random.pick(List.of(Stage.values())), random.pick(List.of(Action.values())), random);
    }

    void disarm() {
        on = false;
        armed = null;
    }

    @Override
    public void onBatchEnd(SimMember member, PeerView view) {
        Armed strike = armed;
        if (strike == null) {
            return;
        }
        boolean leads =
                view.role() == PeerView.RoleName.LEADING && view.configuration().isJoint();
        if (leads && (joint == null || joint.leader() != member)) {
            joint = new Joint(member, view.configuration(), view.lastLoggedZxid());
        }
        Joint seen = joint;
        if (seen != null && isReached(strike.stage(), seen, member, view)) {
            armed = null;
            context.scheduler().after(0, () -> inject(seen, strike));
        }
    }

    private boolean isReached(Stage stage, Joint seen, SimMember member, PeerView view) {
        return switch (stage) {
            case WRITTEN -> true;
            case DURABLE_AT_THE_OLD -> isDurableAtTheOld(seen);
            case COMMITTED -> member == seen.leader() && view.committedZxid() >= seen.end();
        };
    }

    private boolean isDurableAtTheOld(Joint seen) {
        List<Integer> leavers = seen.leavers();
        long have = leavers.stream()
                .filter(id -> context.invariants().ledger(id).durableEnd() >= seen.end())
                .count();
        return have >= Math.min(leavers.size(), seen.configuration().voters().size() / 2 + 1);
    }

    private void inject(Joint seen, Armed strike) {
        if (!on) {
            return;
        }
        SimRandom random = strike.random();
        context.trace()
                .event(
                        context.scheduler().nowNs(),
                        seen.leader().id(),
                        "fault during joint consensus",
                        seen.end(),
                        strike.stage() + " " + strike.action() + " " + seen.configuration());
        List<Integer> old = new ArrayList<>(seen.leavers());
        long forMs = random.logUniform(500, 10_000);
        switch (strike.action()) {
            case LEADER_STAYS_WITH_THE_NEW -> partitions.isolate(old, forMs);
            case LEADER_STAYS_WITH_THE_OLD -> {
                old.add(seen.leader().id());
                partitions.isolate(old, forMs);
            }
            case LEADER_IS_LOST -> crash(seen.leader(), random);
            case OLD_ARE_ALONE -> {
                partitions.isolate(old, forMs);
                context.scheduler().after(random.logUniform(1, 1_000) * MS, () -> crash(seen.leader(), random));
            }
            case PARTITION -> partitions.partition(random);
        }
    }

    private void crash(SimMember leader, SimRandom random) {
        if (on) {
            crash.crash(leader, random.chance(0.5), random);
        }
    }
}
