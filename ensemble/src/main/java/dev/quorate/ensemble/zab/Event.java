package dev.quorate.ensemble.zab;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An input to {@link Peer#step}. An event that completes a storage effect carries the generation of the role that
 * requested the effect. The peer ignores completions for a role that has ended.
 */
public sealed interface Event {
    /** Fires every few milliseconds. The time itself is an argument of {@link Peer#step}. */
    record Tick() implements Event {}

    /** A link to a peer is up. It replaces any older link to that peer, whose messages are then ignored. */
    record LinkUp(int peer, long link, PeerInfo info) implements Event {}

    /** A link has closed. This reveals a failed peer faster than the peer timeout does. */
    record LinkDown(int peer, long link) implements Event {}

    /** A protocol message arrived. Messages of one link arrive in the order in which they were sent. */
    record Received(int peer, long link, Message.Protocol message) implements Event {}

    /**
     * The member asks its activated leader to propose these payloads, in this order.
     *
     * @param timeMs the wall clock, from which the log entries get their {@link Entry#timeMs}
     */
    record Submitted(List<Payload> payloads, long timeMs) implements Event {}

    /**
     * The log entries of an {@link Effect.Fill} were written, or were rejected because they do not match the log.
     *
     * @param holes the ranges that are still missing; never empty
     */
    record Filled(long generation, List<Hole> holes) implements Event {}

    /**
     * The last hole was filled. The disk durably holds everything that it held before the damage, and so does the tree.
     *
     * @param configurations the configurations in the history, ascending, starting with the snapshot's if there is one
     */
    record Repaired(long generation, RecoveredState whole, List<ConfigurationAt> configurations) implements Event {}

    /** Everything appended up to {@code zxid} is durable on this member's disk. Cumulative. */
    record Appended(long generation, long zxid) implements Event {}

    /** The epochs of an {@link Effect.SaveEpochs} are durable, and any staged history is installed. */
    record EpochsSaved(long generation) implements Event {}

    /** The history now durably ends at {@code zxid}, and the tree contains nothing later. */
    record Truncated(long generation, long zxid) implements Event {}

    /** The fence has passed through the log: {@code zxid} is its durable end, and no write is pending. */
    record Fenced(long generation, long zxid) implements Event {}

    /**
     * The member has dropped its tree to load it from disk again. Until {@link TreeLoaded} it votes and replicates, but
     * serves no client and proposes nothing. This precedes the event that reports the change on disk.
     */
    record TreeDropped() implements Event {}

    /**
     * The tree holds the history up to {@code zxid}, committed or not. That includes every log entry that was reported
     * as durable before this event.
     */
    record TreeLoaded(long zxid) implements Event {}

    /** The initial members are durable. */
    record InitialMembersSaved() implements Event {}

    /** {@link Effect.SendHistory} has sent everything up to {@code zxid} on this link. */
    record HistorySent(int peer, long link, long zxid) implements Event {}

    /** {@link Effect.SendHistory} stopped after {@code zxid} because the next log entries were purged, or because a snapshot is faster. */
    record HistoryGone(int peer, long link, long zxid) implements Event {}

    /** {@link Effect.SendSnapshot} has sent a complete snapshot, taken at {@code zxid}, on this link. */
    record SnapshotSent(int peer, long link, long zxid) implements Event {}

    /**
     * A learner has received, verified and staged a complete snapshot. Later appends follow that snapshot. The next
     * {@link Effect.SaveEpochs} installs it, and an earlier fence discards it.
     *
     * @param configuration the configuration at {@code zxid}; null for a snapshot of an empty tree
     */
    record SnapshotStaged(
            long generation,
            long zxid,
            long lastTimeMs,
            @Nullable Configuration configuration) implements Event {}

    /** Old segments were purged, so the log is complete only after {@code floorZxid}. */
    record FloorRaised(long floorZxid) implements Event {}

    /** Leader only: continue in a new epoch above all known epochs, and above {@code floorEpoch}. */
    record NewEpochWanted(long floorEpoch) implements Event {}

    /** Leader only: answer with {@link Effect.SyncReady} after a quorum round that starts now. */
    record SyncRequested(long token) implements Event {}

    /**
     * This member should not lead. An activated leader hands over to an in-sync voter that has its whole history, and
     * then suspends its candidacy. If no voter is in sync, it remains the leader. A learner or a looking member
     * suspends its candidacy and also refuses hand-overs for that time.
     *
     * @param exceptTo ids of the members that must not become the successor
     */
    record HandOver(List<Integer> exceptTo) implements Event {
        public HandOver() {
            this(List.of());
        }
    }

    /**
     * A majority contradicts the trees of exactly these members. They vote and replicate, but serve no client, and lead
     * only as a member without a tree does.
     */
    record Outvoted(List<Integer> members) implements Event {}

    /** A peer's configuration of this version counts this disk's vote for this member. It only affects what is reported. */
    record ListedByPeer(long version, long incarnation) implements Event {}

    /** How unfit to lead the peer on the current link is, from 0. It only affects the choice of a successor. */
    record HandicapReported(int peer, int handicap) implements Event {}

    /** A quorum has lately answered this member within this time. It only affects timeouts. */
    record RoundTripMeasured(long roundTripMs) implements Event {}

    /** A learner has reported its sessions. It does so only when it has loaded its tree. */
    record LearnerHasTree(int peer) implements Event {}

    /**
     * Forces a recovery with this member as the only voter. Allowed only directly after {@link
     * Peer#evaluateForcedRecovery} has returned {@link ForcedRecoveryResult.Possible}.
     *
     * @param payload sets the configuration from that result
     * @param timeMs the wall clock
     */
    record Recover(Payload payload, long timeMs) implements Event {}

    /** A storage operation has failed. The member leaves the quorum until the process restarts. */
    record DiskFailed(String operation) implements Event {}
}
