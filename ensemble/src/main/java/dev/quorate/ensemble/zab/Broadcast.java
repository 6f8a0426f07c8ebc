package dev.quorate.ensemble.zab;

import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The leader's last phase: it assigns zxids, proposes log entries and commits them, until it hands over. */
final class Broadcast implements LeaderPhase.Established {
    /** The first feature level whose builds can decode a {@link Message.LeaderAck}. */
    private static final int LEADER_ACK_LEVEL = 3;

    private final Context context;
    private final Learners learners;
    private final LearnerSync sync;
    private final long epoch;
    /** The hand-over in progress, if any. Nothing more is proposed once it is set. */
    private @Nullable HandOver handOver;
    /** The highest zxid of any {@link Message.LeaderAck} sent. A follower may have committed up to here. */
    private long leaderAckZxid;

    Broadcast(Context context, Learners learners, LearnerSync sync, long epoch) {
        this.context = context;
        this.learners = learners;
        this.sync = sync;
        this.epoch = epoch;
    }

    @Override
    public long epoch() {
        return epoch;
    }

    @Override
    public LearnerSync sync() {
        return sync;
    }

    @Nullable
    HandOver handOver() {
        return handOver;
    }

    /**
     * Starts a hand-over to another voter, or redirects the one in progress. Returns false, and changes nothing, if no
     * voter is eligible.
     */
    boolean beginHandOver(List<Integer> exceptTo) {
        HandOver candidate = handOver == null
                ? HandOver.toAnother(context, learners, epoch, exceptTo)
                : handOver.redirected(exceptTo);
        if (learners.all().stream().noneMatch(candidate::isEligibleSuccessor)) {
            return false;
        }
        handOver = candidate;
        return true;
    }

    /** Starts a hand-over to this leader itself, unless a hand-over is already in progress. */
    void beginHandOverToSelf() {
        if (handOver == null) {
            handOver = HandOver.toItself(context, learners, epoch);
        }
    }

    /** Appends and proposes the payloads. Returns false, and changes nothing, if the epoch has too few zxids left. */
    boolean propose(List<Payload> payloads, long timeMs) {
        History history = context.history();
        long counter = Zxid.epoch(history.lastZxid()) == epoch ? Zxid.counter(history.lastZxid()) : 0;
        // Any batch fits a real epoch. With a lowered limit, refusing the first would start new epochs without end.
        if (counter > 0 && counter + payloads.size() > context.settings().maxCounter()) {
            return false;
        }
        long entryTimeMs = history.nextTimeMs(timeMs);
        List<Entry> entries = new ArrayList<>(payloads.size());
        for (Payload payload : payloads) {
            entries.add(new Entry(Zxid.of(epoch, ++counter), entryTimeMs, payload));
        }
        history.append(entries);
        context.emit(new Effect.Append(context.generation(), entries));
        for (Learner learner : learners.all()) {
            if (learner.isStreaming()) {
                sync.propose(learner, entries);
            }
        }
        return true;
    }

    /** Commits the log entries of this epoch that a quorum has acknowledged. Activation committed all older ones. */
    void advanceCommit() {
        long zxid = context.configuration().quorumValue(this::ackedBy);
        if (Zxid.epoch(zxid) == epoch && context.log().commit(epoch, zxid)) {
            learners.send(
                    learner -> learner.receivesCommits() && !learner.commitsByItself(zxid),
                    new Message.Commit(epoch, zxid));
        }
    }

    /**
     * Acknowledges the leader's durable, uncommitted log entries to each follower that forms a quorum with the leader.
     * Call this after {@link #advanceCommit}: if the leader alone is a quorum, nothing is then left to acknowledge.
     */
    void acknowledgeOwnLog() {
        long zxid = context.history().durableZxid();
        if (zxid <= context.history().committedZxid() || !hasLeaderAckLevel()) {
            return;
        }
        for (Learner learner : learners.all()) {
            if (learner.leaderAckZxid() < zxid && learners.isQuorumWith(learner, epoch)) {
                learner.markLeaderAckSent(zxid);
                leaderAckZxid = zxid;
                context.send(learner.link(), new Message.LeaderAck(epoch, zxid));
            }
        }
    }

    private boolean hasLeaderAckLevel() {
        Configuration committed = context.history().committedConfiguration();
        return committed != null && committed.level() >= LEADER_ACK_LEVEL;
    }

    long leaderAckZxid() {
        return leaderAckZxid;
    }

    private long ackedBy(int voter, long incarnation) {
        return context.isSelf(voter, incarnation)
                ? context.history().durableZxid()
                : learners.ackedBy(voter, incarnation, epoch);
    }
}
