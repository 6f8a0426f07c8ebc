package dev.quorate.e2e.rig;

import static java.util.Objects.requireNonNull;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * The result of a {@link Run}.
 *
 * @param probes in the order of the scenario
 * @param milestonesMs how long each took, or {@link #NEVER}
 * @param writes what became of the writes of each probe that writes
 * @param failedChecks such as the exit of a member
 */
record Outcome(
        List<Experience> probes, Map<Milestone, Long> milestonesMs, List<Writes> writes, List<String> failedChecks) {
    static final long NEVER = Integer.MAX_VALUE;

    enum Milestone {
        /** From the death of a lock's holder until a client sees the lock free. */
        LOCK_FREE,
        /** From the start of an empty member until it serves. */
        CAUGHT_UP
    }

    /** A write without an answer may have been applied or not. No probe's library repeats a request. */
    record Writes(int probe, int sent, int acknowledged, int applied) {}

    /** Returns what is wrong whatever another product does. */
    List<String> violations() {
        List<String> violations = new ArrayList<>(failedChecks);
        for (Writes each : writes) {
            if (each.applied() > each.sent()) {
                violations.add("A write was applied twice: " + each);
            } else if (each.applied() < each.acknowledged()) {
                violations.add("An acknowledged write is lost: " + each);
            }
        }
        milestonesMs.forEach((milestone, ms) -> {
            if (ms == NEVER) {
                violations.add(
                        milestone == Milestone.LOCK_FREE
                                ? "A dead client's lock was never freed"
                                : "A member never caught up");
            }
        });
        return violations;
    }

    long ms(Milestone milestone) {
        return requireNonNull(milestonesMs.get(milestone));
    }

    String describe(Milestone milestone) {
        return ms(milestone) == NEVER ? "never" : ms(milestone) + " ms";
    }
}
