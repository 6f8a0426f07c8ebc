package dev.quorate.ensemble.zab;

import java.util.List;
import org.jspecify.annotations.Nullable;

/** The role of a follower or an observer. It is bound to one link to the leader, and ends when that link closes. */
final class Following implements Role {
    /** This learner's progress in synchronizing with the leader. */
    private enum Phase {
        /** It has reported its accepted epoch, and has not yet acknowledged the leader's. */
        JOINING,
        /** It has acknowledged the epoch and waits for DIFF, TRUNC or SNAP. */
        ACCEPTED,
        TRUNCATING,
        STAGING,
        /** Its history, or the staged one, is a prefix of the leader's, and log entries are arriving. */
        STREAMING,
        /** It has received NEWLEADER. It makes the history durable first, and then the epoch. */
        SAVING_HISTORY,
        SAVING_EPOCH,
        /** It has acknowledged NEWLEADER. */
        SYNCED
    }

    /** The fewest peer timeouts to wait for the epoch. The leader first waits for a quorum and then for its own disk. */
    private static final int JOIN_TIMEOUTS = 4;

    private final Context context;
    private final Link leader;
    private final LeaderSuspicion suspicion;
    private final long startedMs;
    private long lastAnswerMs;
    private Phase phase = Phase.JOINING;
    private long epoch;
    /** The writes of the epoch file in progress, and a truncation that precedes the acknowledgment of the epoch. */
    private int pendingSaves;
    /** It has joined before the writes of its former role were durable. They are once its first save completes. */
    private boolean flushing;

    private @Nullable History staged;
    /** The zxid last reported to the leader, after which its DIFF must start. */
    private long syncFromZxid;

    private long newLeaderZxid;
    private long commitTarget;
    /** The zxid of the last {@link Message.LeaderAck}. It holds only for this role's history and promise. */
    private long leaderAckZxid;

    private boolean upToDate;
    /** The tree may contain uncommitted transactions up to here, because it was loaded from disk. */
    private long servesFromZxid;

    Following(Context context, Next.Follow follow) {
        this.context = context;
        this.leader = follow.leader();
        this.epoch = follow.activatedEpoch();
        this.flushing = epoch != 0;
        this.suspicion = new LeaderSuspicion(context, leader);
        this.startedMs = context.nowMs();
        this.lastAnswerMs = startedMs;
    }

    @Override
    public PeerView.RoleName name() {
        return context.membership().isVoter() ? PeerView.RoleName.FOLLOWING : PeerView.RoleName.OBSERVING;
    }

    @Override
    public int leader() {
        return leader.peer();
    }

    @Override
    public long leaderLink() {
        return leader.id();
    }

    /** The member is in sync only once everything in its tree is committed, so clients read no uncommitted data. */
    @Override
    public boolean isInSync() {
        return upToDate && context.log().hasTree() && context.history().committedZxid() >= servesFromZxid;
    }

    @Override
    public boolean hasCaughtUp() {
        return phase.compareTo(Phase.SAVING_HISTORY) >= 0
                && staged == null
                && context.log().hasTree();
    }

    @Override
    public boolean isSynchronizingWith(int peer) {
        return peer == leader.peer() && phase != Phase.SYNCED;
    }

    @Override
    public boolean isOutOfContact() {
        return context.isSilent(leader);
    }

    /** A quorum rarely has what is neither on the leader's disk nor on this one. */
    @Override
    public long maybeCommittedZxid() {
        return isInSync() ? Math.max(leaderAckZxid, context.history().durableZxid()) : Zxid.NONE;
    }

    @Override
    public Next start() {
        context.send(leader, new Message.LearnerInfo(context.epochs().accepted()));
        if (flushing) {
            // Storage writes in order, so the epoch is durable before any of its log entries.
            pendingSaves++;
            context.epochs().save(epoch, context.epochs().current());
            return accept(epoch, false);
        }
        return Next.STAY;
    }

    @Override
    public void end() {
        context.send(leader, new Message.Resigned());
    }

    @Override
    public Next onTick() {
        long timeoutMs = context.settings().peerTimeoutMs();
        if (context.hasTimedOut(leader)) {
            return disconnectLeader("leader " + MemberIds.number(leader.peer()) + " timed out");
        }
        long joinTimeoutMs =
                Math.max(JOIN_TIMEOUTS * timeoutMs, context.settings().linkTimeoutMs());
        if (phase == Phase.JOINING && pendingSaves == 0 && context.nowMs() - startedMs > joinTimeoutMs) {
            return disconnectLeader("leader " + MemberIds.number(leader.peer()) + " did not send its epoch in time");
        }
        if (context.nowMs() - lastAnswerMs > timeoutMs / 4) {
            // Heartbeats can queue behind catch-up data. Answer unprompted so that the leader does not time out.
            sendHeartbeatAck(0);
        }
        return leaveIfReplaceable(false);
    }

    /** @param electionHasBegun whether a voter is looking, which may reach voters that this member does not */
    private Next leaveIfReplaceable(boolean electionHasBegun) {
        suspicion.update(context.isSilent(leader) && !isTransferWorthAwaiting(), epoch);
        return suspicion.isSuspected() && (electionHasBegun || suspicion.couldElect())
                ? leaveSilentLeader()
                : Next.STAY;
    }

    /** Leaving discards a staged history, so waiting is cheaper until it has taken as long as the transfer. */
    private boolean isTransferWorthAwaiting() {
        return (phase == Phase.STAGING || staged != null)
                && context.nowMs() - leader.heardMs() < leader.heardMs() - startedMs;
    }

    /**
     * A leader that is only slow rejoins sooner over its old link. Before the synchronization, that link may still carry
     * an announcement, and behind it messages that belong to this role.
     */
    private Next leaveSilentLeader() {
        if (phase != Phase.SYNCED) {
            context.links()
                    .disconnect(
                            leader,
                            "leader " + MemberIds.number(leader.peer()) + " timed out, and other members replace it",
                            false);
        }
        context.candidacy().shun(leader.peer());
        return new Next.Look(false);
    }

    @Override
    public long nextTickMs() {
        long timeoutMs = context.settings().peerTimeoutMs();
        return isInSync() && !suspicion.isSuspected()
                ? Math.min(leader.heardMs() + timeoutMs, lastAnswerMs + timeoutMs / 4) + 1
                : Deadline.NOW;
    }

    private void sendHeartbeatAck(long round) {
        lastAnswerMs = context.nowMs();
        context.send(leader, new Message.HeartbeatAck(phase == Phase.JOINING ? 0 : epoch, round));
        if (phase == Phase.SYNCED && isElectable()) {
            context.send(leader, new Message.Electable(epoch));
        }
    }

    /** Returns whether this member could be elected by the voters that have no leader. */
    private boolean isElectable() {

        return context.membership().isVoter()
                && context.candidacy().hasUsableTree()
                && context.candidacy().mayBeCandidate()
                && suspicion.couldElect();
    }

    private Next disconnectLeader(String reason) {
        context.links().disconnect(leader, reason, false);
        return new Next.Look(false);
    }

    private Next rejectLeader(String violation) {
        context.links().disconnect(leader, violation, true);
        return new Next.Look(false);
    }

    @Override
    public Next onLinkDown(Link link) {
        return link == leader ? new Next.Look(false) : Next.STAY;
    }

    @Override
    public Next onResigned(Link from) {
        return from == leader ? new Next.Look(false) : Next.STAY;
    }

    @Override
    public Next onHandOverRequested(List<Integer> exceptTo) {
        context.candidacy().declineLeadership();
        return Next.STAY;
    }

    /** The leader is superseded too, and would have stepped down if it knew. */
    @Override
    public Next onSuperseded() {
        return new Next.Look(false);
    }

    /** A learner with a live leader stays with it. A ballot from the leader itself shows that it has stepped down. */
    @Override
    public Next onBallot(Link from, Message.Ballot message) {
        if (from == leader) {
            return new Next.Look(false);
        }
        boolean mutual = message.heard().contains(context.id());
        if (mutual) {
            suspicion.onPeerWithoutLeader(from);
        }
        suspicion.announceTo(from, epoch);
        return leaveIfReplaceable(mutual && context.membership().isVoter(from));
    }

    @Override
    public Next onHasLeader(Link from, Message.HasLeader message) {
        if (message.leader() == 0) {
            suspicion.onPeerWithoutLeader(from);
        } else {
            suspicion.onPeerWithLeader(from);
        }
        return leaveIfReplaceable(false);
    }

    @Override
    public Next onLead(Link from, Message.Lead other) {
        if (from == leader
                && phase == Phase.JOINING
                && other.epoch() > Math.max(epoch, context.epochs().accepted())) {
            return onNewEpoch(other.epoch()); // saves a round trip on a slow link
        }
        // A leader in discovery has no epoch yet, and may need this member for its quorum.
        return context.isSilent(leader) && other.epoch() > epoch
                ? leaveSilentLeader()
                : leaveIfReplaceable(other.epoch() == 0);
    }

    @Override
    public Next onLeaderMessage(Link from, Message.ToLearner message) {
        if (from != leader) {
            return Next.STAY;
        }
        if (flushing && (message instanceof Message.Trunc || message instanceof Message.Snap)) {
            return disconnectLeader("this member must flush its log before its history is replaced");
        }
        return switch (message) {
            case Message.NewEpoch m -> onNewEpoch(m.epoch());
            case Message.Heartbeat m -> onHeartbeat(m);
            case Message.Diff m -> expectsSyncMessage(m.epoch()) ? onDiff(m.afterZxid()) : rejectUnexpected("Diff");
            case Message.Trunc m -> expectsSyncMessage(m.epoch()) ? onTrunc(m.zxid()) : rejectUnexpected("Trunc");
            case Message.Snap m -> expectsSyncMessage(m.epoch()) ? onSnap() : rejectUnexpected("Snap");
            case Message.Propose m ->
                expectsBroadcastMessage(m.epoch()) ? onPropose(m.entries()) : rejectUnexpected("Propose");
            case Message.NewLeader m ->
                expectsSyncMessage(m.epoch()) ? onNewLeader(m.zxid()) : rejectUnexpected("NewLeader");
            case Message.UpToDate m ->
                expectsBroadcastMessage(m.epoch()) ? onUpToDate(m.committedZxid()) : rejectUnexpected("UpToDate");
            case Message.HandOver m ->
                expectsBroadcastMessage(m.epoch())
                        ? Next.Look.handedOverTo(m.successor())
                        : rejectUnexpected("HandOver");
            case Message.LeaderAck m -> countsIn(m.epoch()) ? onLeaderAck(m.zxid()) : rejectUnexpected("LeaderAck");
            case Message.Commit m ->
                expectsBroadcastMessage(m.epoch()) ? onCommit(m.zxid()) : rejectUnexpected("Commit");
        };
    }

    /** Returns whether a synchronization message of this epoch is valid now. */
    private boolean expectsSyncMessage(long messageEpoch) {
        return messageEpoch == epoch
                && (pendingSaves == 0 || flushing)
                && phase != Phase.JOINING
                && phase != Phase.SYNCED;
    }

    private boolean expectsBroadcastMessage(long messageEpoch) {
        return messageEpoch == epoch
                && (phase == Phase.STREAMING
                        || phase == Phase.SAVING_HISTORY
                        || phase == Phase.SAVING_EPOCH
                        || phase == Phase.SYNCED);
    }

    /** Returns whether this member has the history and the epoch on disk, and has promised no later epoch. */
    private boolean countsIn(long messageEpoch) {
        return messageEpoch == epoch
                && phase == Phase.SYNCED
                && context.epochs().accepted() == epoch;
    }

    private Next rejectUnexpected(String message) {
        return rejectLeader(
                "leader " + MemberIds.number(leader.peer()) + " sent an unexpected " + message + " in phase " + phase);
    }

    private Next onHeartbeat(Message.Heartbeat message) {
        sendHeartbeatAck(message.round());
        return Next.STAY;
    }

    /**
     * Makes the promise durable before answering. Observers do so too, because the leader's configuration may already
     * list them as voters. A member that has promised a later epoch may still replicate in this one. Its
     * acknowledgments do not count, which the leader knows from {@link Message.LearnerInfo}.
     */
    private Next onNewEpoch(long newEpoch) {
        if (phase != Phase.JOINING && phase != Phase.ACCEPTED) {
            return rejectUnexpected("NewEpoch");
        }
        if (newEpoch == epoch) {
            // This member knows it from an announcement, or had joined over the same link in an earlier role. It
            // answers only once, either already or when the promise is durable.
            return Next.STAY;
        }
        if (newEpoch < context.epochs().established()) {
            return disconnectLeader("the leader's epoch is outdated");
        }
        if (newEpoch <= context.epochs().accepted()) {
            return accept(newEpoch, false);
        }
        phase = Phase.JOINING;
        epoch = newEpoch;
        pendingSaves++;
        context.epochs().save(newEpoch, context.epochs().current());
        return Next.STAY;
    }

    private Next accept(long newEpoch, boolean promised) {
        phase = Phase.ACCEPTED;
        epoch = newEpoch;
        History history = context.history();
        syncFromZxid = history.lastZxid();
        context.send(
                leader,
                new Message.AckEpoch(
                        newEpoch, promised, context.epochs().current(), history.reportedZxid(), history.lastZxid()));
        return Next.STAY;
    }

    @Override
    public Next onEpochsSaved() {
        pendingSaves--;
        if (flushing) {
            flushing = false;
            context.history().markDurable(syncFromZxid);
            saveEpochOnceDurable();
        }
        if (pendingSaves > 0) {
            return Next.STAY;
        }
        if (phase == Phase.JOINING) {
            return truncateToInitialHistory() ? Next.STAY : accept(epoch, true);
        }
        if (phase == Phase.SAVING_EPOCH) {
            context.log().completeInstall();
            staged = null;
            phase = Phase.SYNCED;
            servesFromZxid = context.history().lastZxid();
            context.send(leader, new Message.AckNewLeader(epoch, newLeaderZxid));
            ackDurable();
            advanceCommit();
        }
        return Next.STAY;
    }

    /**
     * Begins the truncation that the leader would request, if its announcement has shown it. That saves a replaced leader
     * a round trip on its slow link. Returns false if there is none.
     */
    private boolean truncateToInitialHistory() {
        History history = context.history();
        long end = leader.initialHistoryZxid(epoch).orElse(history.lastZxid());
        boolean truncates = end < history.lastZxid()
                && end >= history.committedZxid()
                && history.lastAtOrBefore(end) == end
                && context.membership().isVoter()
                && !history.isDamaged()
                && !context.epochs().isSuperseded();
        if (truncates) {
            pendingSaves++;
            context.emit(new Effect.Truncate(context.generation(), end));
        }
        return truncates;
    }

    /** Returns the history that the leader's log entries are appended to. */
    private History target() {
        return staged != null ? staged : context.history();
    }

    private Next onDiff(long afterZxid) {
        if (phase != Phase.ACCEPTED || afterZxid != syncFromZxid) {
            return rejectUnexpected("Diff after " + Zxid.text(afterZxid));
        }
        if (staged == null && context.history().isDamaged()) {
            staged = context.history().stageResyncAfter(context.settings(), afterZxid);
            context.emit(new Effect.BeginResync(context.generation(), afterZxid));
        }
        phase = Phase.STREAMING;
        return Next.STAY;
    }

    private Next onTrunc(long zxid) {
        if (phase != Phase.ACCEPTED) {
            return rejectUnexpected("Trunc");
        }
        long end = context.history().lastAtOrBefore(zxid);
        // A superseded member requests a snapshot instead of truncating. Its clients have seen those transactions
        // committed, so the whole tree must be replaced. Its log may also no longer reach back that far.
        if (staged != null || end == History.BELOW_FLOOR || context.epochs().isSuperseded()) {
            context.send(leader, new Message.SyncFrom(epoch, target().lastZxid(), true));
            return Next.STAY;
        }
        if (context.history().isDamaged()) {
            // Do not truncate yet. If this leader fails, the readable log entries after the damage are still needed.
            return requestSyncFrom(end);
        }
        Invariants.check(
                end >= context.history().committedZxid(),
                "The leader requested the truncation of committed log entries");
        phase = Phase.TRUNCATING;
        context.emit(new Effect.Truncate(context.generation(), end));
        return Next.STAY;
    }

    @Override
    public Next onTruncated(long zxid) {
        if (phase == Phase.TRUNCATING) {
            context.history().truncate(zxid);
            return requestSyncFrom(zxid);
        }
        if (phase == Phase.JOINING) {
            context.history().truncate(zxid);
            return onEpochsSaved();
        }
        return Next.STAY;
    }

    @Override
    public Next onTreeLoaded(long zxid) {
        servesFromZxid = Math.max(servesFromZxid, zxid);
        return Next.STAY;
    }

    private Next requestSyncFrom(long zxid) {
        phase = Phase.ACCEPTED;
        syncFromZxid = zxid;
        context.send(leader, new Message.SyncFrom(epoch, zxid, false));
        return Next.STAY;
    }

    private Next onSnap() {
        if (phase != Phase.ACCEPTED && phase != Phase.STREAMING) {
            return rejectUnexpected("Snap");
        }
        staged = null;
        phase = Phase.STAGING;
        context.emit(new Effect.StageSnapshot(context.generation()));
        return Next.STAY;
    }

    @Override
    public Next onSnapshotStaged(Event.SnapshotStaged snapshot) {
        if (phase == Phase.STAGING) {
            staged = History.ofSnapshot(
                    context.settings(),
                    snapshot.zxid(),
                    snapshot.lastTimeMs(),
                    snapshot.configuration(),
                    context.history().committedZxid());
            return requestSyncFrom(snapshot.zxid());
        }
        return Next.STAY;
    }

    private Next onPropose(List<Entry> entries) {
        if (!target().isContinuedBy(entries)) {
            return rejectLeader("log entries from leader " + MemberIds.number(leader.peer()) + " do not follow "
                    + Zxid.text(target().lastZxid()));
        }
        target().append(entries);
        context.emit(new Effect.Append(context.generation(), entries));
        advanceCommit();
        return Next.STAY;
    }

    private Next onNewLeader(long zxid) {
        if (phase != Phase.STREAMING || zxid != target().lastZxid()) {
            return rejectUnexpected("NewLeader at " + Zxid.text(zxid));
        }
        newLeaderZxid = zxid;
        phase = Phase.SAVING_HISTORY;
        saveEpochOnceDurable();
        return Next.STAY;
    }

    /**
     * Saves the epoch only after the history. In the reverse order, a crash in between loses committed transactions.
     */
    private void saveEpochOnceDurable() {
        if (phase == Phase.SAVING_HISTORY && target().durableZxid() >= newLeaderZxid) {
            phase = Phase.SAVING_EPOCH;
            pendingSaves++;
            context.epochs().save(Math.max(epoch, context.epochs().accepted()), epoch);
            if (staged != null) {
                context.log().beginInstall(staged);
            }
        }
    }

    @Override
    public Next onAppended(long zxid) {
        target().markDurable(zxid);
        saveEpochOnceDurable();
        if (phase == Phase.SYNCED) {
            ackDurable();
            advanceCommit();
        }
        return Next.STAY;
    }

    private void ackDurable() {
        long durable = context.history().durableZxid();
        if (durable > newLeaderZxid) {
            context.send(leader, new Message.Ack(epoch, durable));
        }
    }

    private Next onUpToDate(long committedZxid) {
        if (phase != Phase.SYNCED) {
            return rejectUnexpected("UpToDate");
        }
        upToDate = true;
        context.candidacy().onJoinedQuorum();
        return onCommit(committedZxid);
    }

    private Next onLeaderAck(long zxid) {
        leaderAckZxid = zxid;
        advanceCommit();
        return Next.STAY;
    }

    private Next onCommit(long zxid) {
        commitTarget = Math.max(commitTarget, zxid);
        advanceCommit();
        return Next.STAY;
    }

    /**
     * Commits what the leader has committed, and what both this disk and the leader's hold. A commit may arrive before
     * its log entries, and then waits for them. Nothing is committed while a history is staged.
     */
    private void advanceCommit() {
        if (staged == null) {
            History history = context.history();
            long onBothDisks = Math.min(leaderAckZxid, history.durableZxid());
            context.log().commit(epoch, Math.max(onBothDisks, Math.min(commitTarget, history.lastZxid())));
        }
    }
}
