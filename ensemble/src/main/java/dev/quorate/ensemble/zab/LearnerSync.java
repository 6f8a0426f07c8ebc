package dev.quorate.ensemble.zab;

import java.util.List;

/**
 * Synchronizes learners with the leader's history. It chooses DIFF, TRUNC or SNAP, sends the log from disk while a
 * learner is far behind, sends the rest from memory, and finishes with NEWLEADER.
 */
final class LearnerSync {
    /**
     * A learner that lacks more batches than this is served from disk, which is paced by the learner. The limit doubles
     * with each round. Under full load every round leaves a similar backlog, so a fixed limit might never be met.
     */
    private static final int BATCHES_FROM_MEMORY = 4;

    private final Context context;
    private final long epoch;

    LearnerSync(Context context, long epoch) {
        this.context = context;
        this.epoch = epoch;
    }

    /**
     * Starts synchronizing the learners that have accepted the epoch. A voter with a new disk incarnation deletes its
     * quarantined data when it is resynchronized. It therefore waits until this leader has a quorum, since an
     * administrator may otherwise need that data for a recovery.
     */
    void beginAccepted(Learners learners) {
        for (Learner learner : learners.all()) {
            if (learner.state() == Learner.State.ACCEPTED && (!hasOtherDisk(learner) || learners.areQuorum(epoch))) {
                begin(learner, learner.lastZxid());
            }
        }
    }

    private boolean hasOtherDisk(Learner learner) {
        return context.configuration()
                .hasOtherIncarnation(learner.id(), learner.link().info().incarnation());
    }

    /** Starts synchronizing a learner whose history, or staged snapshot, ends at {@code lastZxid}. */
    void begin(Learner learner, long lastZxid) {
        History history = context.history();
        switch (SyncPlan.of(lastZxid, history)) {
            case SyncPlan.Diff diff -> {
                context.send(learner.link(), new Message.Diff(epoch, diff.afterZxid()));
                learner.markSentUpTo(diff.afterZxid());
                if (history.committedZxid() > Zxid.NONE) {
                    context.send(learner.link(), new Message.Commit(epoch, history.committedZxid()));
                }
                catchUp(learner);
            }
            case SyncPlan.Trunc trunc -> {
                learner.state(Learner.State.AWAITING_TRUNC_OR_SNAP);
                context.send(learner.link(), new Message.Trunc(epoch, trunc.zxid()));
            }
            case SyncPlan.Snap unused -> sendSnapshot(learner);
        }
    }

    void sendSnapshot(Learner learner) {
        learner.state(Learner.State.AWAITING_TRUNC_OR_SNAP);
        context.send(learner.link(), new Message.Snap(epoch));
        context.emit(new Effect.SendSnapshot(learner.id(), learner.link().id()));
    }

    /** Sends one round from disk, or else the remaining log entries from memory followed by NEWLEADER. */
    void catchUp(Learner learner) {
        History history = context.history();
        long sent = learner.sentZxid();
        long memoryLimitBytes = ((long) BATCHES_FROM_MEMORY * context.settings().batchBytes()) << learner.diskRounds();
        boolean fitsInMemory = history.tailCovers(sent)
                && (history.tailBytesAfter(sent) <= memoryLimitBytes || history.durableZxid() <= sent);
        if (!fitsInMemory) {
            Invariants.check(
                    history.durableZxid() > sent, "Log entries were evicted from memory before they were durable");
            learner.beginDiskRound();
            history.keepLongTail(true);
            context.emit(new Effect.SendHistory(learner.id(), learner.link().id(), epoch, sent, history.durableZxid()));
            return;
        }
        finish(learner);
    }

    /** Handles a purge of the log after {@code zxid} was sent: continues from memory, or else sends a snapshot. */
    void onLogPurged(Learner learner, long zxid) {
        learner.markSentUpTo(zxid);
        if (context.history().tailCovers(zxid)) {
            finish(learner);
        } else {
            sendSnapshot(learner);
        }
    }

    /** Sends the remaining log entries from memory, followed by NEWLEADER. */
    private void finish(Learner learner) {
        History history = context.history();
        while (learner.sentZxid() < history.lastZxid()) {
            propose(
                    learner,
                    history.tailAfter(learner.sentZxid(), context.settings().batchBytes()));
        }
        learner.state(Learner.State.STREAMING);
        context.send(learner.link(), new Message.NewLeader(epoch, history.lastZxid()));
    }

    void propose(Learner learner, List<Entry> entries) {
        learner.markSent(entries);
        context.send(learner.link(), new Message.Propose(epoch, entries));
    }
}
