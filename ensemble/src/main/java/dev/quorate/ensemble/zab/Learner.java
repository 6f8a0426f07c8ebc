package dev.quorate.ensemble.zab;

import java.util.List;

/**
 * The leader's record of one learner on its current link.
 *
 * <p>Invariant: the log entries sent to a learner have no gaps, and it acknowledges only what was sent.
 */
final class Learner {
    /** The learner's progress in synchronizing with this leader. */
    enum State {
        /** It has joined but has not accepted the epoch yet. */
        JOINED,
        /** It has accepted the epoch. */
        ACCEPTED,
        /** It was sent TRUNC or SNAP, and will report its new last zxid. */
        AWAITING_TRUNC_OR_SNAP,
        /** It is being sent the log from disk. */
        CATCHING_UP,
        /** It was sent NEWLEADER and every proposal since. */
        STREAMING,
        /** It has acknowledged NEWLEADER. */
        SYNCED
    }

    private static final int MAX_DISK_ROUNDS = 16;

    private final Link link;
    private final long acceptedEpoch;
    private State state = State.JOINED;
    private long lastZxid;
    private long sentZxid;
    private long ackedZxid;
    private long leaderAckZxid;
    private long answeredRound;
    private int diskRounds;
    private long syncedMs;
    /** A learner drops its tree only while it synchronizes, so this holds until it joins again. */
    private boolean hasTree;

    private long electableMs = Long.MIN_VALUE / 2;

    /** @param acceptedEpoch the highest epoch that it had promised when it joined */
    Learner(Link link, long acceptedEpoch) {
        this.link = link;
        this.acceptedEpoch = acceptedEpoch;
    }

    Link link() {
        return link;
    }

    int id() {
        return link.peer();
    }

    /**
     * Returns whether its acknowledgments can count in this epoch. A member that has promised a later epoch may
     * replicate, but must not help to commit transactions that the leader of the later epoch might not have.
     */
    boolean countsIn(long epoch) {
        return acceptedEpoch <= epoch;
    }

    State state() {
        return state;
    }

    void state(State next) {
        state = next;
    }

    /** Starts a round of sending the log from disk. */
    void beginDiskRound() {
        state = State.CATCHING_UP;
        diskRounds = Math.min(diskRounds + 1, MAX_DISK_ROUNDS);
    }

    /** Returns the number of rounds from disk on this link, up to a cap. */
    int diskRounds() {
        return diskRounds;
    }

    /** Returns whether it is sent every new proposal. */
    boolean isStreaming() {
        return state == State.STREAMING || state == State.SYNCED;
    }

    boolean isSynced() {
        return state == State.SYNCED;
    }

    void markSynced(long nowMs) {
        state = State.SYNCED;
        syncedMs = nowMs;
    }

    void markTreeLoaded() {
        hasTree = true;
    }

    /** Returns whether it is known to have loaded its tree. */
    boolean hasTree() {
        return hasTree;
    }

    /** Returns whether it has been synchronized since before this time, and still has no tree. */
    boolean isLoadingSince(long timeMs) {
        return !hasTree && syncedMs < timeMs;
    }

    /** Returns whether it is sent commits, which requires that its history is a prefix of the leader's. */
    boolean receivesCommits() {
        return state == State.CATCHING_UP || isStreaming();
    }

    void onEpochAccepted(long zxid) {
        state = State.ACCEPTED;
        lastZxid = zxid;
    }

    /** Returns the last zxid that it reported when it accepted the epoch. */
    long lastZxid() {
        return lastZxid;
    }

    long sentZxid() {
        return sentZxid;
    }

    /** Records that everything up to {@code zxid} is at the learner or in transit. */
    void markSentUpTo(long zxid) {
        sentZxid = zxid;
    }

    /** Records log entries that are about to be sent. They must directly follow those sent before. */
    void markSent(List<Entry> entries) {
        long first = entries.getFirst().zxid();
        if (!Zxid.follows(sentZxid, first)) {
            throw new IllegalStateException(
                    "Log entries sent after " + Zxid.text(sentZxid) + " may not begin at " + Zxid.text(first));
        }
        sentZxid = entries.getLast().zxid();
    }

    long ackedZxid() {
        return ackedZxid;
    }

    /** Records that everything up to {@code zxid} is durable there. Returns false if that was never sent. */
    boolean recordAck(long zxid) {
        if (zxid > sentZxid) {
            return false;
        }
        ackedZxid = Math.max(ackedZxid, zxid);
        return true;
    }

    /** Returns the zxid of the last {@link Message.LeaderAck} that it was sent. */
    long leaderAckZxid() {
        return leaderAckZxid;
    }

    void markLeaderAckSent(long zxid) {
        leaderAckZxid = zxid;
    }

    /** Returns whether it commits {@code zxid} by itself before it reads the next message, and so needs no commit. */
    boolean commitsByItself(long zxid) {
        return Math.min(ackedZxid, leaderAckZxid) >= zxid;
    }

    /** Records its report that other voters could elect it. */
    void markElectable(long nowMs) {
        electableMs = nowMs;
    }

    /** Returns when it last reported that it could be elected. */
    long electableMs() {
        return electableMs;
    }

    long answeredRound() {
        return answeredRound;
    }

    void recordAnswer(long round) {
        answeredRound = Math.max(answeredRound, round);
    }
}
