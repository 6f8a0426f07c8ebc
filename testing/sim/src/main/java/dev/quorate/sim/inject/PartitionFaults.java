package dev.quorate.sim.inject;

import dev.quorate.sim.fault.Fault;
import dev.quorate.sim.fault.FaultOptions;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimMember;
import java.util.ArrayList;
import java.util.List;

/** Injects network partitions. Partitions accumulate, and all of them heal when the most recent one ends. */
final class PartitionFaults {
    private static final long MS = 1_000_000;

    private final SimContext context;
    private final List<SimMember> members;
    private final FaultOptions options;
    private int cuts;

    PartitionFaults(SimContext context, List<SimMember> members, FaultOptions options) {
        this.context = context;
        this.members = members;
        this.options = options;
    }

    /** Isolates one member, splits the ensemble in halves with or without a bridging member, or cuts random links. */
    void partition(SimRandom random) {
        List<Integer> order = new ArrayList<>();
        for (SimMember member : members) {
            order.add(random.below(order.size() + 1), member.id());
        }
        boolean oneWay = options.has(Fault.ONE_WAY) && random.chance(0.5);
        int shape = random.below(4);
        int size = shape == 0 ? 1 : order.size() / 2;
        for (int i = 0; i < order.size(); i++) {
            for (int j = i + 1; j < order.size(); j++) {
                boolean apart = switch (shape) {
                    case 0, 1 -> i < size && j >= size;
                    case 2 -> i < size && j > size; // the member in the middle reaches both sides
                    default -> random.chance(0.4);
                };
                if (apart) {
                    cut(order.get(i), order.get(j), oneWay, random);
                }
            }
        }
        context.trace().event(context.scheduler().nowNs(), 0, "partition", shape, order + (oneWay ? " one-way" : ""));
        healAfter(random.exponential(random.logUniform(100, 5_000)));
    }

    /** Cuts these members off from all others, in both directions. */
    void isolate(List<Integer> ids, long forMs) {
        for (SimMember member : members) {
            for (int id : ids) {
                if (!ids.contains(member.id())) {
                    context.network().block(id, member.id());
                    context.network().block(member.id(), id);
                }
            }
        }
        healAfter(forMs);
    }

    /** Heals the network now. A partition's later end must not undo the cut of a scenario that follows. */
    void heal() {
        cuts++;
        context.network().heal();
    }

    private void cut(int one, int other, boolean oneWay, SimRandom random) {
        boolean forward = !oneWay || random.chance(0.5);
        if (forward) {
            context.network().block(one, other);
        }
        if (!oneWay || !forward) {
            context.network().block(other, one);
        }
    }

    private void healAfter(long ms) {
        int cut = ++cuts;
        context.scheduler().after(ms * MS, () -> {
            if (cut == cuts) {
                context.trace().event(context.scheduler().nowNs(), 0, "heal", 0, null);
                context.network().heal();
            }
        });
    }
}
