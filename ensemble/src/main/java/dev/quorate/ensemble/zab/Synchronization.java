package dev.quorate.ensemble.zab;

/** The leader's second phase: it waits until a quorum has durably stored its history and its epoch. */
final class Synchronization implements LeaderPhase.Established {
    private final Context context;
    private final Learners learners;
    private final long epoch;
    private final LearnerSync sync;
    private boolean ownEpochSaved;

    Synchronization(Context context, Learners learners, long epoch) {
        this.context = context;
        this.learners = learners;
        this.epoch = epoch;
        this.sync = new LearnerSync(context, epoch);
    }

    @Override
    public long epoch() {
        return epoch;
    }

    @Override
    public LearnerSync sync() {
        return sync;
    }

    /** Saves the epoch as the leader's current epoch, and starts synchronizing the learners that have accepted it. */
    void start() {
        context.epochs().save(epoch, epoch);
        sync.beginAccepted(learners);
    }

    void onEpochsSaved() {
        ownEpochSaved = true;
    }

    boolean isOwnEpochSaved() {
        return ownEpochSaved;
    }

    /** Returns whether a quorum has the history and the epoch. That quorum need not include the leader. */
    boolean isComplete() {
        return context.configuration()
                .isQuorum((voter, incarnation) -> context.isSelf(voter, incarnation)
                        ? ownEpochSaved
                        : learners.isSynced(voter, incarnation, epoch));
    }
}
