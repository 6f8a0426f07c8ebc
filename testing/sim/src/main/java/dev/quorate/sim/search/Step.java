package dev.quorate.sim.search;

import org.jspecify.annotations.Nullable;

/** One choice of the search: what happens next in the ensemble. */
sealed interface Step {
    /** Returns the budget that this step spends, or null if it needs none. */
    @Nullable
    Budget budget();

    /** A member receives the next input from its link to a peer. */
    record Deliver(int from, int to) implements Step {
        @Override
        public @Nullable Budget budget() {
            return null;
        }
    }

    /** A member gets an input that comes from no link. */
    record Act(int member, Input input, @Nullable Budget budget) implements Step {}

    /** Replaces a link, also one that a partition has cut. */
    record Reset(int one, int other) implements Step {
        @Override
        public Budget budget() {
            return Budget.RESETS;
        }
    }

    record Partition(int member) implements Step {
        @Override
        public Budget budget() {
            return Budget.PARTITIONS;
        }
    }
}
