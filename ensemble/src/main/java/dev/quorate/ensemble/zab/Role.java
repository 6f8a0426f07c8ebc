package dev.quorate.ensemble.zab;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The behavior of a {@link Peer} in one role. These are all legal transitions:
 *
 * <pre>
 * Stopped (not started) to:
 *   Bootstrapping  at start, if the disk has no initial members
 *   Looking        at start, otherwise
 *
 * Bootstrapping to:
 *   Looking        when the initial members are durable
 *
 * Looking to:
 *   Leading        when a quorum votes for this member, or it is the successor in a hand-over
 *   Following      when an acceptable leader announces itself
 *   Looking        when the log is repaired, or a forced recovery has appended its log entry
 *
 * Following (as follower or observer) to:
 *   Looking        when the link to the leader closes or times out; when the leader resigns, hands over, sends a
 *                  ballot, is outdated or violates the protocol; when it is silent and can be replaced; or when
 *                  this member is superseded
 *
 * Leading to:
 *   Looking        for the reasons listed in {@link LeaderPhase}
 *
 * Any role to:
 *   Stopped        when the disk fails; no other role follows
 * </pre>
 *
 * <p>Every path from one leader to the next passes through Looking, which flushes the log with a fence before it votes.
 * A role receives only messages from current links and completions of its own generation. By default it ignores an input.
 *
 * <p>Members answer vote and epoch requests whether or not they consider themselves voters. The requester decides
 * whether an answer counts, using a configuration that the answering member may not have seen yet.
 */
interface Role {
    PeerView.RoleName name();

    /** Called once when the role begins. */
    Next start();

    /** Called once when the role ends, to notify the peers that depend on it. */
    default void end() {}

    /** Returns the id of the known leader, or 0. */
    default int leader() {
        return 0;
    }

    /** Returns the id of the link to the known leader, or 0. */
    default long leaderLink() {
        return 0;
    }

    default boolean isInSync() {
        return false;
    }

    /** See {@link Peer#hasCaughtUp}. */
    default boolean hasCaughtUp() {
        return false;
    }

    /** See {@link Peer#isSynchronizingWith}. */
    default boolean isSynchronizingWith(int peer) {
        return false;
    }

    /** Returns whether this member has not heard its leader, or as leader a quorum, for a peer timeout. */
    default boolean isOutOfContact() {
        return false;
    }

    default List<PeerView.LearnerView> learners() {
        return List.of();
    }

    default @Nullable Exclusion exclusion() {
        return null;
    }

    default Next onTick() {
        return Next.STAY;
    }

    /** Returns when {@link #onTick} next has work. Only a role that is in sync and has nothing in progress skips ticks. */
    default long nextTickMs() {
        return Deadline.NOW;
    }

    /** This member has just learned that a forced recovery continued the ensemble without its data. */
    default Next onSuperseded() {
        return Next.STAY;
    }

    /** See {@link Peer#evaluateForcedRecovery}. */
    default ForcedRecoveryResult evaluateForcedRecovery(List<Integer> lost, long requestedMs) {
        return new ForcedRecoveryResult.Undecided();
    }

    /** See {@link Peer#evaluateRestore}. */
    default ForcedRecoveryResult evaluateRestore() {
        return new ForcedRecoveryResult.Undecided();
    }

    /** See {@link Event.Recover}. */
    default Next onRecover(Payload payload, long timeMs) {
        return Next.STAY;
    }

    /** The process was paused for longer than the peer timeout. */
    default void onResume() {}

    default Next onLinkUp(Link link) {
        return Next.STAY;
    }

    default Next onLinkDown(Link link) {
        return Next.STAY;
    }

    default Next onSubmitted(List<Payload> payloads, long timeMs) {
        return Next.STAY;
    }

    /** See {@link Event.HandOver}. */
    default Next onHandOverRequested(List<Integer> exceptTo) {
        return Next.STAY;
    }

    default Next onSyncRequested(long token) {
        return Next.STAY;
    }

    /** See {@link Peer#quorumHeardMs}. Roles other than the leader return a time in the distant past. */
    default long quorumHeardMs() {
        return Long.MIN_VALUE / 2;
    }

    /** See {@link Peer#maybeCommittedZxid}. */
    default long maybeCommittedZxid() {
        return Zxid.NONE;
    }

    default Next onLearnerHasTree(int peer) {
        return Next.STAY;
    }

    /** A majority contradicts this member's tree. */
    default Next onOutvoted() {
        return Next.STAY;
    }

    default Next onNewEpochWanted(long floorEpoch) {
        return Next.STAY;
    }

    default Next onAppended(long zxid) {
        return Next.STAY;
    }

    default Next onEpochsSaved() {
        return Next.STAY;
    }

    default Next onTruncated(long zxid) {
        return Next.STAY;
    }

    /** See {@link Event.TreeLoaded}. */
    default Next onTreeLoaded(long zxid) {
        return Next.STAY;
    }

    default Next onFilled(List<Hole> holes) {
        return Next.STAY;
    }

    default Next onRepaired() {
        return Next.STAY;
    }

    /** A peer has shown that its log is damaged. {@link Peer} answers it in every role. */
    default void onFetch(Link from, Message.Fetch message) {}

    /** A peer has answered a {@link Message.Fetch}. */
    default Next onRecords(Link from, Message.Records message) {
        return Next.STAY;
    }

    default Next onFenced(long zxid) {
        return Next.STAY;
    }

    default Next onInitialMembersSaved() {
        return Next.STAY;
    }

    default Next onSnapshotStaged(Event.SnapshotStaged staged) {
        return Next.STAY;
    }

    default Next onHistorySent(Link link, long zxid) {
        return Next.STAY;
    }

    default Next onHistoryGone(Link link, long zxid) {
        return Next.STAY;
    }

    default Next onBootstrapProposal(Link from, Message.BootstrapProposal message) {
        return Next.STAY;
    }

    default Next onInitialMembers(Link from, Message.InitialMembers message) {
        return Next.STAY;
    }

    default Next onBallot(Link from, Message.Ballot message) {
        return Next.STAY;
    }

    default Next onHasLeader(Link from, Message.HasLeader message) {
        return Next.STAY;
    }

    default Next onLead(Link from, Message.Lead message) {
        return Next.STAY;
    }

    default Next onResigned(Link from) {
        return Next.STAY;
    }

    default Next onLeaderMessage(Link from, Message.ToLearner message) {
        return Next.STAY;
    }

    default Next onLearnerMessage(Link from, Message.ToLeader message) {
        return Next.STAY;
    }
}
