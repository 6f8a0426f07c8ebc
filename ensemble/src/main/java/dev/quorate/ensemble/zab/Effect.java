package dev.quorate.ensemble.zab;

import java.util.List;

/** An action that a {@link Peer} asks its member to perform. The member performs effects strictly in list order. */
public sealed interface Effect {
    /** An effect that changes this member's history on disk. */
    sealed interface Write extends Effect {}

    /** Send a message on a link. The message is dropped silently if the link is closed. */
    record Send(int peer, long link, Message message) implements Effect {}

    /** Append to the log, or to the staged history if there is one. Completes with {@link Event.Appended}. */
    record Append(long generation, List<Entry> entries) implements Write {}

    /**
     * Make both epochs durable, after all earlier appends. If a history is staged, it atomically replaces the old one
     * at the same moment. Completes with {@link Event.EpochsSaved}.
     */
    record SaveEpochs(long generation, long acceptedEpoch, long currentEpoch) implements Write {}

    /** Durably drop all log entries after {@code zxid}. Completes with {@link Event.Truncated}. */
    record Truncate(long generation, long zxid) implements Write {}

    /**
     * Stage a replacement for a damaged history: its log entries up to {@code afterZxid}, followed by those appended
     * from now on. The next {@link SaveEpochs} installs it atomically. An earlier {@link Fence} discards it.
     */
    record BeginResync(long generation, long afterZxid) implements Write {}

    /**
     * Write log entries that are missing from a damaged history. Completes with {@link Event.Filled}, or with {@link
     * Event.Repaired} if no hole remains.
     *
     * @param entries none to give up the rest of a damaged last write, once that is the only hole
     */
    record Fill(long generation, List<Entry> entries) implements Write {}

    /**
     * Answer a peer with a damaged log: send it {@link Message.Records} with a prefix of the requested range, which may
     * be empty.
     */
    record SendRecords(int peer, long link, long afterZxid, long toZxid) implements Effect {}

    /** A role has ended: discard any staged history and finish pending writes. Completes with {@link Event.Fenced}. */
    record Fence(long generation) implements Write {}

    /** Make the initial members durable. Completes with {@link Event.InitialMembersSaved}. */
    record SaveInitialMembers(List<InitialMember> members) implements Effect {}

    /**
     * Everything up to {@code zxid} is committed.
     *
     * @param entries the newly committed log entries that are in memory, in order. Those that are not listed reach the
     *     tree by loading, and a listed one may have done so too. A member without a tree gets none
     */
    record Commit(long zxid, List<Entry> entries) implements Effect {}

    /**
     * Stream the log entries in ({@code afterZxid}, {@code toZxid}] from disk to a learner, in order, as {@link
     * Message.Propose} messages of this epoch. Completes with {@link Event.HistorySent}.
     */
    record SendHistory(int peer, long link, long epoch, long afterZxid, long toZxid) implements Effect {}

    /** Stream the newest snapshot to a learner. Completes with {@link Event.SnapshotSent}. */
    record SendSnapshot(int peer, long link) implements Effect {}

    /** Stage the snapshot that is about to arrive from the leader. Completes with {@link Event.SnapshotStaged}. */
    record StageSnapshot(long generation) implements Write {}

    /**
     * The staged snapshot at {@code zxid} is now the history. This also follows a {@link Fence} if the role ended while
     * {@link SaveEpochs} was in progress. A fence that comes after {@link SaveEpochs} must therefore not discard the
     * staged history.
     */
    record Installed(long zxid) implements Effect {}

    /** Close a link. {@code isViolation} is true if the peer broke the protocol, which no correct member does. */
    record Disconnect(int peer, long link, String reason, boolean isViolation) implements Effect {}

    /** Another configuration has taken effect, so the member must connect to its members. */
    record ConfigurationChanged(Configuration inForce) implements Effect {}

    /** The role, leader, epoch, in-sync state or exclusion has changed. */
    record RoleChanged(PeerView view) implements Effect {}

    /**
     * This leader is activated: its whole history is committed, and the member may submit writes.
     *
     * @param historyIsEmpty true for the ensemble's first leader, which must submit the bootstrap command first
     */
    record Activated(long epoch, boolean historyIsEmpty) implements Effect {}

    /**
     * A quorum has answered a heartbeat that was sent after the sync request. {@code committedZxid} is the leader's commit
     * point, and includes everything that any member had committed before the request.
     */
    record SyncReady(long token, long committedZxid) implements Effect {}
}
