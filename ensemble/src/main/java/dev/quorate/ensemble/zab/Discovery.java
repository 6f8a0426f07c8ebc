package dev.quorate.ensemble.zab;

/** The leader's first phase: it proposes a new epoch and collects durable promises for it from a quorum. */
final class Discovery implements LeaderPhase {
    private final Context context;
    private final Learners learners;
    private final EpochQuorum promises;
    /** Proposals that are still being written to the leader's own disk. An epoch is sent only when this is 0. */
    private int pendingSaves;

    Discovery(Context context, Learners learners) {
        this.context = context;
        this.learners = learners;
        this.promises = new EpochQuorum(context.configuration());
        promises.recordAcceptedEpoch(
                context.id(), context.settings().incarnation(), context.epochs().accepted());
    }

    @Override
    public long epoch() {
        return promises.epoch();
    }

    /** Proposes a new epoch if one is needed and a quorum has joined. Returns whether it did. */
    boolean propose() {
        if (!promises.propose(context.epochs().highestKnown())) {
            return false;
        }
        // Any epoch that a learner has accepted so far was an earlier proposal.
        learners.all().forEach(learner -> learner.state(Learner.State.JOINED));
        pendingSaves++;
        context.epochs().save(epoch(), context.epochs().current());
        return true;
    }

    void onEpochsSaved() {
        pendingSaves--;
        if (pendingSaves <= 0) {
            promises.recordPromise(context.id());
            learners.send(learner -> true, new Message.NewEpoch(epoch()));
        }
    }

    void onLearnerJoined(Link link, long acceptedEpoch) {
        if (context.membership().isVoter(link)) {
            promises.recordAcceptedEpoch(link.peer(), link.info().incarnation(), acceptedEpoch);
        }
        if (!propose() && epoch() > 0 && pendingSaves == 0) {
            context.send(link, new Message.NewEpoch(epoch()));
        }
    }

    void onLearnerLeft(int id) {
        promises.remove(id);
    }

    void onPromise(int voter) {
        promises.recordPromise(voter);
    }

    /** Returns whether the proposal is durable on the leader and promised by a quorum. */
    boolean isComplete() {
        return pendingSaves <= 0 && promises.isEstablished();
    }
}
