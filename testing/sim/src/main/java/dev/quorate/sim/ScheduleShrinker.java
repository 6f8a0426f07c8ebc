package dev.quorate.sim;

import dev.quorate.sim.fault.Fault;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Shrinks a failing schedule by removing faults, members, clients and time that the failure does not need. Any change
 * produces a different run, so the result is the smallest schedule found, not necessarily the smallest possible.
 */
final class ScheduleShrinker {
    private final String kind;
    private final int maxRuns;
    private Simulation.Result smallest;
    private int runs;

    private ScheduleShrinker(Simulation.Result failed, Failure failure, int maxRuns) {
        this.smallest = failed;
        this.kind = failure.kind();
        this.maxRuns = maxRuns;
    }

    /** Returns the smallest run found that has the same kind of failure. */
    static Simulation.Result shrink(Simulation.Result failed, int maxRuns) {
        Failure failure = failed.failure();
        return failure == null ? failed : new ScheduleShrinker(failed, failure, maxRuns).run();
    }

    private Simulation.Result run() {
        boolean smaller = true;
        while (smaller && runs < maxRuns) {
            smaller = false;
            for (Schedule candidate : candidates()) {
                smaller |= runs < maxRuns && fails(candidate);
            }
        }
        return smallest;
    }

    /** Returns smaller schedules, the most useful reductions first. */
    private List<Schedule> candidates() {
        List<Schedule> all = new ArrayList<>();
        Schedule now = smallest.schedule();
        int failedAt = (int) (failedAtNs() / 1_000_000_000L);
        for (int seconds : new int[] {failedAt / 4, failedAt / 2, failedAt * 3 / 4, failedAt}) {
            all.add(now.withSeconds(Math.max(1, seconds)));
        }
        SimulationOptions options = smallest.options();
        Restriction restriction = now.restriction();
        for (int voters : new int[] {1, 3}) {
            if (voters < options.ensemble().voters()) {
                all.add(now.with(restriction.withVoters(voters)));
            }
        }
        if (options.ensemble().observers() > 0) {
            all.add(now.with(restriction.withObservers(0)));
        }
        for (Fault fault : options.faults().meanMs().keySet()) {
            all.add(now.with(restriction.without(fault)));
        }
        for (int clients = 1; clients < options.clients().clients(); clients++) {
            all.add(now.with(restriction.withClients(clients)));
        }
        return all;
    }

    private long failedAtNs() {
        Failure failure = smallest.failure();
        return failure == null ? 0 : failure.atNs();
    }

    private boolean fails(Schedule candidate) {
        Schedule now = smallest.schedule();
        Schedule merged = now.withSeconds(Math.min(now.seconds(), candidate.seconds()))
                .with(now.restriction().and(candidate.restriction()));
        if (merged.equals(now)) {
            return false;
        }
        runs++;
        Simulation.Result result = Simulation.run(merged, null);
        @Nullable Failure failure = result.failure();
        boolean same = failure != null && failure.kind().equals(kind);
        if (same) {
            smallest = result;
        }
        return same;
    }
}
