package dev.quorate.ensemble.zab;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.OptionalLong;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * The role of a member without a leader, which takes part in leader election once its log is flushed.
 *
 * <p>Each member votes for the best viable candidate that it hears directly and whose history is not older than its
 * own. A candidate is viable if it has two-way connectivity to a quorum in which no member has a newer history. A dead
 * or partitioned member therefore cannot attract votes. An election only nominates a leader. Discovery ensures that
 * each epoch has one leader and that this leader has every committed transaction.
 *
 * <p>Only a voter can become a candidate, but every server votes, including observers and non-members. The candidate
 * counts the votes by its own configuration. That may be a joint configuration with a voter that does not know about it
 * yet.
 *
 * <p>A member that is loading its tree, or whose tree is outvoted, votes like any other. It is a candidate only to
 * pass on log entries that the other voters lack, because it cannot vote for them until they have those entries.
 */
final class Looking implements Role {
    private static final long NEVER = -1;
    private static final long FIRST_BACKOFF_MS = 50;
    private static final int MAX_DOUBLINGS = 5;

    private final Context context;
    private final long startedMs;
    private final long viableFromMs;
    /** The member that the former leader handed over or yielded to; 0 if there is none or it does not lead. */
    private int successor;

    private final boolean handedOver;
    private final long successorUntilMs;

    /** Leader announcements that are deferred until the log is flushed or a repair write completes. */
    private final TreeMap<Integer, Message.Lead> deferredAnnouncements = new TreeMap<>();
    /** The latest ballot of each looking peer on its current link. */
    private final TreeMap<Integer, Message.Ballot> ballots = new TreeMap<>();

    /** The peers that still follow the leader that this member shuns, and do not suspect it. */
    private final TreeSet<Integer> loyalPeers = new TreeSet<>();

    private Message.@Nullable Ballot ownBallot;
    private boolean fenced;
    /** The fence is pending, and cannot change the history: a role that is in sync neither truncates nor stages. */
    private boolean flushesOnlyAppends;
    /** Non-null if this member's history is damaged and the log is flushed. */
    private @Nullable LogRepair repair;

    private long agreedSinceMs = NEVER;
    private long nextBallotMs;

    Looking(Context context, Next.Look look, boolean wasInSync) {
        this.context = context;
        this.flushesOnlyAppends = wasInSync;
        this.successor = look.successor();
        this.handedOver = look.handedOver();

        this.startedMs = context.nowMs();
        this.successorUntilMs = startedMs + context.patienceMs() / 4;
        this.viableFromMs = startedMs + backoffMs();
    }

    private long backoffMs() {
        int failures = context.candidacy().failedAttempts();
        if (failures == 0) {
            return 0;
        }
        long bound = FIRST_BACKOFF_MS << Math.min(failures, MAX_DOUBLINGS);
        return 1 + context.random(Math.min(bound, context.settings().maxBackoffMs()));
    }

    @Override
    public PeerView.RoleName name() {
        return PeerView.RoleName.LOOKING;
    }

    @Override
    public Next start() {
        context.emit(new Effect.Fence(context.generation()));
        return Next.STAY;
    }

    @Override
    public Next onFenced(long zxid) {
        context.log().onFenced(zxid);
        fenced = true;
        flushesOnlyAppends = false;
        if (context.history().isDamaged()) {
            repair = new LogRepair(context, ballots);
        }
        if (successor == context.id()
                && context.membership().isVoter()
                && context.candidacy().acceptsHandOver()) {
            return new Next.Lead();
        }
        Next next = handleDeferredAnnouncements();
        if (next instanceof Next.Stay) {
            promptSuccessor();
        }
        return next;
    }

    /**
     * Prompts the successor with a ballot, which a leader answers by announcing itself. Its first announcement may have
     * arrived while this member was still following, and the next is a heartbeat interval away.
     */
    private void promptSuccessor() {
        Link link = context.links().get(successor);
        if (link != null && awaitsSuccessor()) {
            Vote mine = context.epochs().ownVote();
            context.send(link, new Message.Ballot(mine.currentEpoch(), mine.lastZxid(), false, 0, heard()));
        }
    }

    /** Handles the deferred leader announcements. */
    private Next handleDeferredAnnouncements() {
        for (Map.Entry<Integer, Message.Lead> announcement : deferredAnnouncements.entrySet()) {
            Link from = context.links().get(announcement.getKey());
            Next next = from == null ? Next.STAY : onLead(from, announcement.getValue());
            if (!(next instanceof Next.Stay)) {
                return next;
            }
        }
        return evaluate();
    }

    @Override
    public Next onHandOverRequested(List<Integer> exceptTo) {
        context.candidacy().declineLeadership();
        return evaluate();
    }

    /** Returns whether the successor may still announce itself. The election is postponed until then. */
    private boolean awaitsSuccessor() {
        return successor != 0
                && successor != context.id()
                && context.links().get(successor) != null
                && context.nowMs() < successorUntilMs;
    }

    /** Discards any announcement from a peer that turns out not to lead, and stops waiting for it as successor. */
    private void onPeerNotLeading(Link peer) {
        deferredAnnouncements.remove(peer.peer());
        if (peer.peer() == successor) {
            successor = 0;
        }
    }

    @Override
    public @Nullable Exclusion exclusion() {
        if (repair != null) {
            return repair.exclusion();
        }
        return context.epochs().isSuperseded() && context.history().lastZxid() != Zxid.NONE
                ? new Exclusion.Superseded()
                : null;
    }

    @Override
    public ForcedRecoveryResult evaluateForcedRecovery(List<Integer> lost, long requestedMs) {
        List<Hole> holes = repair == null ? context.history().holes() : repair.holes();
        ForcedRecoveryResult refusal = ForcedRecovery.checkEligibility(context, holes);
        if (refusal != null) {
            return refusal;
        }
        return hasWaitedForLeader() && (repair == null || !repair.isFilling())
                ? new ForcedRecovery(context, lost, heard(), ballots).decide(requestedMs)
                : new ForcedRecoveryResult.Undecided();
    }

    private boolean hasWaitedForLeader() {
        return fenced && context.nowMs() - startedMs > 2 * context.settings().peerTimeoutMs();
    }

    @Override
    public ForcedRecoveryResult evaluateRestore() {
        return hasWaitedForLeader()
                ? ForcedRecovery.decideRestore(context, ballots)
                : new ForcedRecoveryResult.Undecided();
    }

    /**
     * Appends the recovery log entry. The next fence makes it durable, and this member is then a quorum by itself. A
     * member with a damaged last write only drops that, and the request is then evaluated with its true history.
     */
    @Override
    public Next onRecover(Payload payload, long timeMs) {
        if (repair != null) {
            repair.dropLastWrite();
        }
        if (!fenced || context.history().isDamaged()) {
            return Next.STAY;
        }
        ForcedRecovery.begin(context, payload, timeMs);
        return new Next.Look(false);
    }

    @Override
    public void onFetch(Link from, Message.Fetch message) {
        if (repair != null) {
            repair.onPeerFetch(from, message);
        }
    }

    @Override
    public Next onRecords(Link from, Message.Records message) {
        if (repair != null) {
            repair.onRecords(from, message);
        }
        return Next.STAY;
    }

    @Override
    public Next onFilled(List<Hole> holes) {
        if (repair != null) {
            repair.onFilled(holes);
        }
        Next next = handleDeferredAnnouncements();
        if (repair != null && next instanceof Next.Stay) {
            repair.ask();
        }
        return next;
    }

    /** Restarts the election, because the repaired log entries may have changed the configuration. */
    @Override
    public Next onRepaired() {
        return new Next.Look(false);
    }

    @Override
    public Next onTick() {
        if (repair != null) {
            repair.onTick();
        }
        if (ownBallot != null && context.nowMs() >= nextBallotMs) {
            broadcast(ownBallot);
        }
        return evaluate();
    }

    @Override
    public Next onLinkUp(Link link) {
        if (ownBallot != null) {
            context.send(link, ownBallot);
        }
        if (repair != null) {
            repair.ask();
        }
        return evaluate();
    }

    @Override
    public Next onLinkDown(Link link) {
        if (repair != null) {
            repair.onLinkDown(link);
        }
        ballots.remove(link.peer());
        onPeerNotLeading(link);
        return evaluate();
    }

    @Override
    public Next onBallot(Link from, Message.Ballot message) {
        ballots.put(from.peer(), message);
        loyalPeers.remove(from.peer());
        onPeerNotLeading(from);
        return evaluate();
    }

    /** A successor that still follows its leader has not received the hand-over yet, so keep waiting for it. */
    @Override
    public Next onHasLeader(Link from, Message.HasLeader message) {
        ballots.remove(from.peer());
        if (message.leader() != 0 && context.candidacy().isShunned(message.leader())) {
            loyalPeers.add(from.peer());
        } else {
            loyalPeers.remove(from.peer());
        }
        if (from.peer() != successor || !handedOver) {
            onPeerNotLeading(from);
        }
        return evaluate();
    }

    @Override
    public Next onResigned(Link from) {
        ballots.remove(from.peer());
        deferredAnnouncements.remove(from.peer());
        return evaluate();
    }

    /**
     * Joins an activated leader immediately. A voter does so even if that leader's epoch is outdated, so that the
     * leader finds out. A leader that is not activated yet is joined only if it is at least as good as this member's
     * choice.
     */
    @Override
    public Next onLead(Link from, Message.Lead message) {
        ballots.remove(from.peer());
        if (context.candidacy().isShunned(from.peer()) && !hasKeptQuorum(from)) {
            return evaluate();
        }
        if (mayJoinWhileFlushing(from, message)) {
            return new Next.Follow(from, message.epoch());
        }
        if (!fenced || (repair != null && repair.isFilling())) {
            deferredAnnouncements.put(from.peer(), message);
            return Next.STAY;
        }
        boolean outdated =
                message.epoch() > 0 && message.epoch() < context.epochs().established();
        if (outdated && !context.membership().isVoter()) {
            return Next.STAY;
        }
        Vote offered = new Vote(message.currentEpoch(), message.lastZxid(), from.peer());
        Vote choice = ownBallot == null ? null : choice(ownBallot.viable(), ownBallot.heard());
        boolean best = !isBehind(offered) && (choice == null || offered.compareTo(choice) >= 0);
        return message.active() || best ? new Next.Follow(from) : evaluate();
    }

    /** If so, no election can replace this leader. */
    private boolean hasKeptQuorum(Link leader) {
        return context.configuration()
                .isQuorum((id, incarnation) -> (id == leader.peer() || loyalPeers.contains(id))
                        && context.links().get(id, incarnation) != null);
    }

    /**
     * An activated leader needs no vote and no promise. If it began with this member's history, as after a hand-over,
     * this member's clients need not wait for a slow disk.
     */
    private boolean mayJoinWhileFlushing(Link leader, Message.Lead announcement) {
        return flushesOnlyAppends
                && announcement.active()
                && announcement.epoch() > context.epochs().accepted()
                && !context.epochs().isSuperseded()
                && leader.initialHistoryZxid(announcement.epoch())
                        .equals(OptionalLong.of(context.history().lastZxid()));
    }

    /** Returns whether a candidate has an older history or recovery generation than this member, ignoring ids. */
    private boolean isBehind(Vote candidate) {
        if (candidate.recoveryGeneration() < context.epochs().latestGeneration()) {
            return true;
        }
        Vote mine = context.epochs().ownVote();
        return candidate.compareRecency(mine.currentEpoch(), mine.lastZxid()) < 0;
    }

    /** Returns the best viable candidate among the peers heard and this member, or null if there is none. */
    private @Nullable Vote choice(boolean viable, List<Integer> heard) {
        Vote best = viable ? context.epochs().ownVote() : null;
        for (int id : heard) {
            Message.Ballot ballot = ballots.get(id);
            if (ballot != null && ballot.viable() && !context.candidacy().isShunned(id)) {
                Vote vote = new Vote(ballot.currentEpoch(), ballot.lastZxid(), id);
                if (!isBehind(vote) && (best == null || vote.compareTo(best) > 0)) {
                    best = vote;
                }
            }
        }
        return best;
    }

    private Next evaluate() {
        if (!fenced || awaitsSuccessor()) {
            return Next.STAY;
        }
        List<Integer> heard = heard();
        NavigableMap<Integer, Message.Ballot> mutual = mutual(heard);
        int me = context.id();
        boolean quorum = context.membership().mayLead() && isQuorum(id -> mayFollow(mutual.get(id)));
        boolean fit =
                context.candidacy().mayBeCandidate() && (context.candidacy().hasUsableTree() || blocksElection(mutual));
        ownBallot = updateBallot(heard, quorum && fit && context.nowMs() >= viableFromMs);
        IntPredicate supports = id -> votesFor(me, mutual.get(id));
        if (ownBallot.vote() != me || !isQuorum(supports)) {
            agreedSinceMs = NEVER;
            return Next.STAY;
        }
        if (agreedSinceMs == NEVER) {
            agreedSinceMs = context.nowMs();
        }
        boolean all = heard.stream()
                .filter(id -> isVoter(id) && !context.candidacy().isShunned(id))
                .allMatch(supports::test);
        boolean waited = context.nowMs() - agreedSinceMs >= context.settings().electionWaitMs();
        return all || waited ? new Next.Lead() : Next.STAY;
    }

    /** Returns whether a voter's history is older than this member's, and no candidate can get this member's vote. */
    private boolean blocksElection(NavigableMap<Integer, Message.Ballot> mutual) {
        boolean aheadOfAVoter = false;
        for (Map.Entry<Integer, Message.Ballot> peer : mutual.entrySet()) {
            Message.Ballot ballot = peer.getValue();
            if (isBehind(new Vote(ballot.currentEpoch(), ballot.lastZxid(), peer.getKey()))) {
                aheadOfAVoter |= isVoter(peer.getKey());
            } else if (ballot.viable()) {
                return false;
            }
        }
        return aheadOfAVoter;
    }

    /** Returns whether this member and the connected voters that meet a condition form a quorum. */
    private boolean isQuorum(IntPredicate holds) {
        return context.configuration()
                .isQuorum((id, incarnation) -> context.isSelf(id, incarnation)
                        || (context.links().get(id, incarnation) != null && holds.test(id)));
    }

    private boolean isVoter(int id) {
        Link link = context.links().get(id);
        return link != null && context.membership().isVoter(link);
    }

    /** Returns the connected peers that have not timed out. The timeout starts no earlier than this election. */
    private List<Integer> heard() {
        List<Integer> heard = new ArrayList<>();
        for (Link link : context.links().all()) {
            long silentSinceMs = Math.max(link.heardMs(), startedMs);
            if (context.nowMs() - silentSinceMs <= context.patienceMs()) {
                heard.add(link.peer());
            }
        }
        return heard;
    }

    /** A peer with a newer history never votes for this member. Counting on it would block other candidates. */
    private boolean mayFollow(Message.@Nullable Ballot ballot) {
        return ballot != null
                && context.epochs().ownVote().compareRecency(ballot.currentEpoch(), ballot.lastZxid()) >= 0;
    }

    private static boolean votesFor(int candidate, Message.@Nullable Ballot ballot) {
        return ballot != null && ballot.vote() == candidate;
    }

    /** Returns the ballots of the peers that have two-way connectivity to this member. */
    private NavigableMap<Integer, Message.Ballot> mutual(List<Integer> heard) {
        TreeMap<Integer, Message.Ballot> mutual = new TreeMap<>();
        for (int id : heard) {
            Message.Ballot ballot = ballots.get(id);
            if (ballot != null && ballot.heard().contains(context.id())) {
                mutual.put(id, ballot);
            }
        }
        return mutual;
    }

    /** Computes this member's ballot, and broadcasts it if it has changed. */
    private Message.Ballot updateBallot(List<Integer> heard, boolean viable) {
        Vote mine = context.epochs().ownVote();
        Message.Ballot before = ownBallot;
        Vote best = choice(viable, heard);
        int vote = best == null ? 0 : best.id();
        Message.Ballot ballot = new Message.Ballot(mine.currentEpoch(), mine.lastZxid(), viable, vote, heard);
        if (!ballot.equals(before)) {
            broadcast(ballot);
        }
        return ballot;
    }

    private void broadcast(Message.Ballot ballot) {
        nextBallotMs = context.nowMs() + context.settings().heartbeatMs();
        for (Link link : context.links().all()) {
            context.send(link, ballot);
        }
    }
}
