package dev.quorate.ensemble.zab;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The role of the leader. It tracks the learners and the heartbeat rounds, and moves through the phases that
 * {@link LeaderPhase} lists. The leader's own disk counts toward a quorum like that of any other voter.
 */
final class Leading implements Role {
    private final Context context;
    private final Learners learners;
    private final QuorumRounds rounds;
    private final LeaderProgressTimeout progressTimeout;
    private LeaderPhase phase;
    private long roundBegunMs;
    /** The end of the log when the last round began. */
    private long roundZxid;

    private boolean successorAnnounced;
    /** It is activated without a usable tree. It then proposes nothing, serves no client and hands over at once. */
    private boolean interim;

    Leading(Context context) {
        this.context = context;
        this.learners = new Learners(context);
        this.rounds = new QuorumRounds(context);
        this.progressTimeout = new LeaderProgressTimeout(context, learners);
        this.phase = new Discovery(context, learners);
    }

    @Override
    public PeerView.RoleName name() {
        return PeerView.RoleName.LEADING;
    }

    @Override
    public int leader() {
        return context.id();
    }

    @Override
    public boolean isInSync() {
        return isActivated()
                && !interim
                && (rounds.isFresh() || (rounds.isConfirmed() && learners.areQuorum(phase.epoch())));
    }

    @Override
    public boolean isSynchronizingWith(int peer) {
        Learner learner = learners.get(peer);
        return learner != null && !learner.isSynced();
    }

    @Override
    public boolean isOutOfContact() {
        return phase instanceof LeaderPhase.Established && !rounds.isFresh() && !learners.areHeardQuorum(phase.epoch());
    }

    @Override
    public long quorumHeardMs() {
        return rounds.freshFromMs();
    }

    @Override
    public long maybeCommittedZxid() {
        return phase instanceof Broadcast broadcast ? broadcast.leaderAckZxid() : Zxid.NONE;
    }

    @Override
    public List<PeerView.LearnerView> learners() {
        return learners.views(phase.epoch());
    }

    private boolean isActivated() {
        return phase instanceof Broadcast;
    }

    /** Returns the epoch that a quorum has promised, or 0 during discovery. */
    private long establishedEpoch() {
        return phase instanceof LeaderPhase.Established ? phase.epoch() : 0;
    }

    @Override
    public Next start() {
        Invariants.check(
                context.history().durableZxid() == context.history().lastZxid(),
                "A new leader's history must be durable");
        announceToAll();
        beginRound();
        if (phase instanceof Discovery discovery) {
            discovery.propose();
        }
        return Next.STAY;
    }

    /** Resigns toward every learner that was not sent the hand-over. */
    @Override
    public void end() {
        context.history().keepLongTail(false);
        learners.send(learner -> !successorAnnounced || !learner.receivesCommits(), new Message.Resigned());
    }

    // Time.

    @Override
    public void onResume() {
        rounds.onResume();
        progressTimeout.reset();
        beginRound();
    }

    @Override
    public Next onTick() {
        learners.timedOut()
                .forEach(learner ->
                        disconnect(learner, "learner " + MemberIds.number(learner.id()) + " timed out", false));
        context.history().keepLongTail(learners.isAnyCatchingUp());
        if (hasFailed()) {
            return new Next.Look(!isActivated());
        }
        if (phase instanceof Broadcast broadcast) {
            Next next = stepDownIfDue(broadcast);
            if (!(next instanceof Next.Stay)) {
                return next;
            }
        }
        if (phase instanceof LeaderPhase.Established established) {
            established.sync().beginAccepted(learners);
        }
        if (context.nowMs() >= nextRoundMs()) {
            announceToAll();
            beginRound();
        }
        return Next.STAY;
    }

    @Override
    public long nextTickMs() {
        if (!isIdle()) {
            return Deadline.NOW;
        }
        // A round is fresh for as long as a learner may be silent.
        long oldestMs = rounds.freshFromMs();
        for (Learner learner : learners.all()) {
            if (!learner.isSynced()) {
                return Deadline.NOW;
            }
            oldestMs = Math.min(oldestMs, learner.link().heardMs());
        }
        return Math.min(nextRoundMs(), oldestMs + context.settings().peerTimeoutMs() + 1);
    }

    private boolean isIdle() {
        return isInSync()
                && phase instanceof Broadcast broadcast
                && broadcast.handOver() == null
                && context.history().committedZxid() == context.history().lastZxid()
                && !context.membership().isRetired();
    }

    private boolean hasFailed() {
        return switch (phase) {
            case Discovery discovery -> progressTimeout.hasExpiredInDiscovery(discovery.epoch());
            case Synchronization syncing ->
                hasLostQuorum()
                        || progressTimeout.hasExpiredInSynchronization(syncing.epoch(), syncing.isOwnEpochSaved());
            case Broadcast unused -> hasLostQuorum();
        };
    }

    /** Unanswered rounds alone do not count, because heartbeats can queue behind a large log entry. */
    private boolean hasLostQuorum() {
        return rounds.isLost() && !learners.areQuorum(phase.epoch());
    }

    // Other leaders and candidates.

    private void announceToAll() {
        for (Link link : context.links().all()) {
            announceTo(link);
        }
    }

    /** Invites a peer to join, unless it is a learner already. */
    private void announceTo(Link link) {
        if (learners.get(link.peer()) == null && !successorAnnounced) {
            Vote vote = context.epochs().ownVote();
            context.send(
                    link, new Message.Lead(establishedEpoch(), isActivated(), vote.currentEpoch(), vote.lastZxid()));
        }
    }

    @Override
    public Next onLinkUp(Link link) {
        announceTo(link);
        return Next.STAY;
    }

    @Override
    public Next onSuperseded() {
        return new Next.Look(false);
    }

    /**
     * A ballot from a later epoch proves that a quorum has followed another leader. This leader steps down immediately,
     * because its announcements would disrupt the election until it timed out.
     */
    @Override
    public Next onBallot(Link from, Message.Ballot message) {
        if (phase instanceof LeaderPhase.Established && message.currentEpoch() > phase.epoch()) {
            context.epochs().observeEpoch(message.currentEpoch());
            return new Next.Look(false);
        }
        remove(from);
        if (phase instanceof Discovery && message.vote() == context.id()) {
            progressTimeout.reset();
        }
        boolean ahead = learners.recordIfAhead(from, message.currentEpoch(), message.lastZxid());
        if (phase instanceof Discovery && ahead && !learners.mayBecomeQuorum()) {
            return new Next.Look(true);
        }
        announceTo(from);
        return Next.STAY;
    }

    /** When two leaders meet, one yields so that they do not wait for each other's voters. */
    @Override
    public Next onLead(Link from, Message.Lead other) {
        context.epochs().observeEpoch(other.epoch());
        if (phase instanceof LeaderPhase.Established) {
            return other.epoch() > phase.epoch() ? Next.Look.yieldedTo(from.peer()) : Next.STAY;
        }
        if (context.candidacy().isShunned(from.peer())) {
            return Next.STAY;
        }
        Vote theirs = new Vote(other.currentEpoch(), other.lastZxid(), from.peer());
        boolean better = theirs.compareTo(context.epochs().ownVote()) > 0;
        // Do not wait for an outdated leader. It must receive this member's ballot to learn of the later epoch.
        boolean worthAwaiting = better || other.epoch() >= context.epochs().current();
        return better || other.epoch() > 0 ? Next.Look.yieldedTo(worthAwaiting ? from.peer() : 0) : Next.STAY;
    }

    // Learners joining and leaving.

    @Override
    public Next onLearnerMessage(Link from, Message.ToLeader message) {
        Learner learner = learners.get(from.peer());
        if (learner == null) {
            return message instanceof Message.LearnerInfo info ? onLearnerInfo(from, info) : Next.STAY;
        }
        long epoch = phase.epoch();
        return switch (message) {
            case Message.LearnerInfo info -> onLearnerInfo(from, info);
            case Message.AckEpoch m -> m.epoch() == epoch ? onAckEpoch(learner, m) : Next.STAY;
            case Message.SyncFrom m -> m.epoch() == epoch ? onSyncFrom(learner, m) : Next.STAY;
            case Message.AckNewLeader m -> m.epoch() == epoch ? onAckNewLeader(learner, m.zxid()) : Next.STAY;
            case Message.Ack m -> m.epoch() == epoch ? onAck(learner, m.zxid()) : Next.STAY;
            case Message.HeartbeatAck m -> m.epoch() == epoch ? onHeartbeatAck(learner, m.round()) : Next.STAY;
            case Message.Electable m -> m.epoch() == epoch ? onElectable(learner) : Next.STAY;
        };
    }

    private Next onLearnerInfo(Link from, Message.LearnerInfo info) {
        learners.add(new Learner(from, info.acceptedEpoch()));
        context.epochs().observeEpoch(info.acceptedEpoch());
        if (phase instanceof Discovery discovery) {
            discovery.onLearnerJoined(from, info.acceptedEpoch());
            return Next.STAY;
        }
        if (context.membership().isVoter(from) && info.acceptedEpoch() > phase.epoch()) {
            return phase instanceof Broadcast broadcast ? beginNewEpoch(broadcast) : new Next.Look(false);
        }
        context.send(from, new Message.NewEpoch(phase.epoch()));
        return Next.STAY;
    }

    @Override
    public Next onLinkDown(Link link) {
        remove(link);
        return Next.STAY;
    }

    @Override
    public Next onResigned(Link from) {
        remove(from);
        return Next.STAY;
    }

    private Next rejectLearner(Learner learner, String violation) {
        disconnect(learner, "learner " + MemberIds.number(learner.id()) + " broke the protocol: " + violation, true);
        return Next.STAY;
    }

    private void disconnect(Learner learner, String reason, boolean isViolation) {
        context.links().disconnect(learner.link(), reason, isViolation);
        remove(learner.link());
    }

    private void remove(Link link) {
        if (learners.remove(link) && phase instanceof Discovery discovery) {
            discovery.onLearnerLeft(link.peer());
        }
    }

    // Discovery and synchronization.

    @Override
    public Next onEpochsSaved() {
        switch (phase) {
            case Discovery discovery -> {
                discovery.onEpochsSaved();
                synchronizeIfPromised(discovery);
            }
            case Synchronization syncing -> {
                syncing.onEpochsSaved();
                return activateIfSynchronized(syncing);
            }
            case Broadcast unused -> {
                // The other voters activated the epoch before this disk had saved it.
            }
        }
        return Next.STAY;
    }

    private Next onAckEpoch(Learner learner, Message.AckEpoch ack) {
        boolean ahead = learners.recordIfAhead(learner.link(), ack.currentEpoch(), ack.lastZxid());
        learner.onEpochAccepted(ack.intactZxid());
        if (phase instanceof LeaderPhase.Established established) {
            established.sync().beginAccepted(learners);
        } else if (phase instanceof Discovery discovery && context.membership().isVoter(learner.link())) {
            if (ahead) {
                return learners.mayBecomeQuorum() ? Next.STAY : new Next.Look(true);
            }
            if (ack.promised()) {
                discovery.onPromise(learner.id());
            }
            synchronizeIfPromised(discovery);
        }
        return Next.STAY;
    }

    private void synchronizeIfPromised(Discovery discovery) {
        if (discovery.isComplete()) {
            Synchronization syncing = new Synchronization(context, learners, discovery.epoch());
            phase = syncing;
            progressTimeout.reset();
            syncing.start();
            announceToAll();
            beginRound();
        }
    }

    private Next onSyncFrom(Learner learner, Message.SyncFrom message) {
        if (!(phase instanceof LeaderPhase.Established established)
                || learner.state() != Learner.State.AWAITING_TRUNC_OR_SNAP) {
            return rejectLearner(learner, "it sent SyncFrom without a preceding Trunc or Snap");
        }
        if (message.snapshotNeeded()) {
            established.sync().sendSnapshot(learner);
        } else {
            established.sync().begin(learner, message.lastZxid());
        }
        return Next.STAY;
    }

    @Override
    public Next onHistorySent(Link link, long zxid) {
        Learner learner = learnerCatchingUp(link);
        if (learner != null && phase instanceof LeaderPhase.Established established) {
            learner.markSentUpTo(zxid);
            established.sync().catchUp(learner);
        }
        return Next.STAY;
    }

    @Override
    public Next onHistoryGone(Link link, long zxid) {
        Learner learner = learnerCatchingUp(link);
        if (learner != null && phase instanceof LeaderPhase.Established established) {
            established.sync().onLogPurged(learner, zxid);
        }
        return Next.STAY;
    }

    private @Nullable Learner learnerCatchingUp(Link link) {
        Learner learner = learners.get(link.peer());
        return learner != null && learner.state() == Learner.State.CATCHING_UP ? learner : null;
    }

    private Next onAckNewLeader(Learner learner, long zxid) {
        if (learner.state() != Learner.State.STREAMING || !learner.recordAck(zxid)) {
            return rejectLearner(learner, "it acknowledged a NEWLEADER that was not sent");
        }
        learner.markSynced(context.nowMs());
        if (phase instanceof Synchronization syncing) {
            return activateIfSynchronized(syncing);
        }
        if (isActivated()) {
            context.send(
                    learner.link(),
                    new Message.UpToDate(phase.epoch(), context.history().committedZxid()));
            advanceCommit();
        }
        return Next.STAY;
    }

    /** Activation commits the leader's whole history. */
    private Next activateIfSynchronized(Synchronization syncing) {
        if (!syncing.isComplete()) {
            return Next.STAY;
        }
        long epoch = syncing.epoch();
        Broadcast broadcast = new Broadcast(context, learners, syncing.sync(), epoch);
        phase = broadcast;
        progressTimeout.reset();
        context.candidacy().onJoinedQuorum();
        long lastZxid = context.history().lastZxid();
        context.log().commit(epoch, lastZxid);
        learners.send(Learner::isSynced, new Message.UpToDate(epoch, lastZxid));
        beginRound();
        if (!context.candidacy().hasUsableTree()) {
            return becomeInterim(broadcast);
        }
        context.effects().emitLast(new Effect.Activated(epoch, lastZxid == Zxid.NONE));
        return Next.STAY;
    }

    // Broadcast.

    /** Payloads that cannot be proposed are dropped. The members that received the writes submit them again. */
    @Override
    public Next onSubmitted(List<Payload> payloads, long timeMs) {
        if (!(phase instanceof Broadcast broadcast) || broadcast.handOver() != null || payloads.isEmpty()) {
            return Next.STAY;
        }
        return broadcast.propose(payloads, timeMs) ? Next.STAY : beginNewEpoch(broadcast);
    }

    @Override
    public Next onAppended(long zxid) {
        context.history().markDurable(zxid);
        advanceCommit();
        return completeHandOverIfReady();
    }

    private Next onAck(Learner learner, long zxid) {
        if (!learner.isSynced() || !learner.recordAck(zxid)) {
            return rejectLearner(learner, "it acknowledged a log entry before NEWLEADER, or one that was not sent");
        }
        advanceCommit();
        return completeHandOverIfReady();
    }

    /** Commits what a quorum has acknowledged, and answers the syncs that no longer have to wait. */
    private void advanceCommit() {
        if (phase instanceof Broadcast broadcast) {
            broadcast.advanceCommit();
            broadcast.acknowledgeOwnLog();
        }
        long committedZxid = context.history().committedZxid();
        for (long token : rounds.takeReady(committedZxid)) {
            context.emit(new Effect.SyncReady(token, committedZxid));
        }
    }

    // Hand-over.

    @Override
    public Next onHandOverRequested(List<Integer> exceptTo) {
        if (phase instanceof Broadcast broadcast) {
            return broadcast.beginHandOver(exceptTo) ? completeHandOverIfReady() : Next.STAY;
        }
        return stepDown(null, 0);
    }

    @Override
    public Next onOutvoted() {
        return phase instanceof Broadcast broadcast ? becomeInterim(broadcast) : Next.STAY;
    }

    private Next becomeInterim(Broadcast broadcast) {
        interim = true;
        return broadcast.beginHandOver(List.of()) ? completeHandOverIfReady() : stepDown(null, 0);
    }

    @Override
    public Next onLearnerHasTree(int peer) {
        Learner learner = learners.get(peer);
        if (learner != null && learner.isSynced()) {
            learner.markTreeLoaded();
        }
        return completeHandOverIfReady();
    }

    /** Requested when a learner that has promised a later epoch is about to become a voter, and by an import. */
    @Override
    public Next onNewEpochWanted(long floorEpoch) {
        context.epochs().observeEpoch(floorEpoch);
        return phase instanceof Broadcast broadcast ? beginNewEpoch(broadcast) : Next.STAY;
    }

    /** The leader hands over to itself, so the new epoch needs no election. */
    private Next beginNewEpoch(Broadcast broadcast) {
        broadcast.beginHandOverToSelf();
        return completeHandOverIfReady();
    }

    private Next stepDownIfDue(Broadcast broadcast) {
        HandOver handOver = broadcast.handOver();
        if (handOver != null) {
            int successor = successorAnnounced || rounds.areSlow() ? handOver.earlySuccessor() : 0;
            if (successor != 0) {
                announceSuccessor(successor);
                return Next.STAY; // to commit what the acknowledgments in transit cover
            }
            if (successorAnnounced) {
                return stepDown(handOver, 0);
            }
            return handOver.isOverdue() ? stepDown(handOver, handOver.successor()) : Next.STAY;
        }
        if (progressTimeout.hasExpiredInBroadcast() || (rounds.isLost() && learners.haveSuccessor())) {
            return stepDown(null, 0);
        }
        return context.membership().isRetired() ? onHandOverRequested(List.of()) : Next.STAY;
    }

    private Next completeHandOverIfReady() {
        HandOver handOver = phase instanceof Broadcast broadcast ? broadcast.handOver() : null;
        int successor = handOver == null ? 0 : handOver.successor();
        return successor == 0 ? Next.STAY : stepDown(handOver, successor);
    }

    /**
     * Ends this role voluntarily.
     *
     * @param handOver the hand-over in progress, if any
     * @param successor the id of the next leader, or 0 to leave the choice to an election
     */
    private Next stepDown(@Nullable HandOver handOver, int successor) {
        if (successor != 0) {
            announceSuccessor(successor);
        }
        if (handOver == null || !handOver.isToItself()) {
            context.candidacy().suspend();
        }
        return Next.Look.handedOverTo(successor);
    }

    private void announceSuccessor(int successor) {
        if (!successorAnnounced) {
            learners.send(Learner::receivesCommits, new Message.HandOver(phase.epoch(), successor));
            successorAnnounced = true;
        }
    }

    // Heartbeat rounds and syncs.

    /** A follower may already have shown its clients everything that this leader has acknowledged to it. */
    @Override
    public Next onSyncRequested(long token) {
        if (rounds.await(token, maybeCommittedZxid()) && isActivated()) {
            beginRound();
        }
        return Next.STAY;
    }

    private long nextRoundMs() {
        boolean quiet = isIdle() && context.history().lastZxid() == roundZxid;
        for (Learner learner : learners.all()) {
            quiet &= learner.isSynced() && learner.answeredRound() == rounds.current();
        }
        PeerSettings settings = context.settings();
        return roundBegunMs + (quiet ? settings.idleHeartbeatMs() : settings.heartbeatMs());
    }

    private void beginRound() {
        roundBegunMs = context.nowMs();
        roundZxid = context.history().lastZxid();
        long round = rounds.begin();
        // Heartbeats of a leader that hears no quorum would keep its learners from replacing it.
        if (!isOutOfContact()) {
            learners.send(learner -> true, new Message.Heartbeat(establishedEpoch(), round));
        }
        countAnswers();
    }

    private Next onHeartbeatAck(Learner learner, long round) {
        learner.recordAnswer(Math.min(round, rounds.current()));
        countAnswers();
        return completeHandOverIfReady();
    }

    private Next onElectable(Learner learner) {
        learner.markElectable(context.nowMs());
        return Next.STAY;
    }

    private void countAnswers() {
        if (phase instanceof Discovery) {
            return;
        }
        rounds.onQuorumAnswered(context.configuration().quorumValue(this::answeredBy));
        advanceCommit();
        if (isActivated() && rounds.shouldBegin()) {
            beginRound();
        }
    }

    private long answeredBy(int voter, long incarnation) {
        return context.isSelf(voter, incarnation)
                ? rounds.current()
                : learners.answeredBy(voter, incarnation, phase.epoch());
    }
}
