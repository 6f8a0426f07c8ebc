package dev.quorate.ensemble.zab;

/** The choice between DIFF, TRUNC and SNAP for a learner. */
sealed interface SyncPlan {
    /** The learner's history is a prefix of the leader's: send the rest. */
    record Diff(long afterZxid) implements SyncPlan {}

    /** The histories diverge: the learner drops everything after {@code zxid}, and the leader plans again. */
    record Trunc(long zxid) implements SyncPlan {}

    /** The leader's log does not reach back to the learner's last zxid: send a snapshot. */
    record Snap() implements SyncPlan {}

    /** Returns the plan for a learner whose history ends at {@code learnerLast}. */
    static SyncPlan of(long learnerLast, History leaderHistory) {
        long common = leaderHistory.lastAtOrBefore(learnerLast);
        if (common == learnerLast) {
            return new Diff(learnerLast);
        }
        return common == History.BELOW_FLOOR ? new Snap() : new Trunc(common);
    }
}
