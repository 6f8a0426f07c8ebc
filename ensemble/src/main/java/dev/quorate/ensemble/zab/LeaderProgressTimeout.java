package dev.quorate.ensemble.zab;

/**
 * How long a leader waits for disks, its own and those of its quorum. They may take their time, however slow they are,
 * as long as something moves. But one may hang without an error, and its member answers heartbeats all the same.
 */
final class LeaderProgressTimeout {
    /** Discovery writes two epoch files after each other, here and at followers. */
    private static final int SAVING_TIMEOUTS = 10;
    private static final int MAX_DOUBLINGS = 3;

    private final Context context;
    private final Learners learners;
    private final long startedMs;
    private long movedMs;
    private long committedZxid;

    LeaderProgressTimeout(Context context, Learners learners) {
        this.context = context;
        this.learners = learners;
        this.startedMs = context.nowMs();
    }

    /** The leader has come further, or stood still itself. */
    void renew() {
        movedMs = context.nowMs();
        committedZxid = context.history().committedZxid();
    }

    private boolean isOver(long sinceMs, long timeouts) {
        return context.nowMs() - sinceMs > timeouts * context.settings().peerTimeoutMs();
    }

    /** With a quorum here it is only the disks that take their time. */
    boolean isOverInDiscovery(long epoch) {
        return isOver(startedMs, epoch > 0 && learners.areQuorum(epoch) ? SAVING_TIMEOUTS : 1);
    }

    /**
     * Whether a quorum has had all it needs for long, and yet is not in sync; a learner that still gets its history is
     * waited for. Nobody is served before activation, so another election costs nothing: a member whose disk hangs
     * takes no part in that, since its log has to come to rest first. The next time is given longer, for who is merely
     * slow may have to begin anew.
     */
    boolean isOverInSynchronization(long epoch, boolean ownEpochSaved) {
        return isStuck(!ownEpochSaved || learners.haveHistory(epoch));
    }

    /**
     * Whether nothing has been committed for long, and a learner that has more could be elected instead. Where there is
     * no such choice an activated leader stays: reads are served, and after an election nobody would serve them,
     * because the member whose disk hangs is needed for that, too.
     */
    boolean isOverInBroadcast() {
        History history = context.history();
        return isStuck(history.lastZxid() > history.committedZxid()) && learners.haveSuccessor();
    }

    /** Asked at every tick. */
    private boolean isStuck(boolean waits) {
        if (!waits || committedZxid != context.history().committedZxid()) {
            renew();
        }
        int longer = 1 << Math.min(context.failedAttempts(), MAX_DOUBLINGS);
        return isOver(movedMs, 2L * SAVING_TIMEOUTS * longer);
    }
}
