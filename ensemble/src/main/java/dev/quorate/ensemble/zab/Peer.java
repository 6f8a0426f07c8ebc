package dev.quorate.ensemble.zab;

import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * One member's side of the Zab protocol, as a deterministic state machine: {@link #step} takes an {@link Event} and
 * returns {@link Effect}s.
 *
 * <p>It performs no I/O, and the caller supplies time and randomness, so the same inputs produce the same effects.
 * {@link #recordActivity} is the only input that is not an event. {@link Role} lists the roles and their transitions.
 * Not thread-safe.
 */
public final class Peer {
    private final Context context;
    private final @Nullable String dataLoss;
    private Role role;
    private boolean started;
    private long elections;
    private long unplannedElections;
    private Announced announced = new Announced(PeerView.RoleName.STOPPED, 0, 0, false, false, -1, null);
    private @Nullable Configuration announcedConfiguration;
    /** The view as of the last step, computed on first use. */
    private @Nullable PeerView cachedView;

    /** The state whose changes cause an {@link Effect.RoleChanged}. */
    private record Announced(
            PeerView.RoleName role,
            int leader,
            long leaderLink,
            boolean inSync,
            boolean joined,
            long epoch,
            @Nullable Exclusion exclusion) {

        /** Runs after every step. A record's own {@code equals} is slow until it is fully compiled. */
        boolean isSameAs(@Nullable Announced other) {
            return other != null
                    && role == other.role
                    && leader == other.leader
                    && leaderLink == other.leaderLink
                    && inSync == other.inSync
                    && joined == other.joined
                    && epoch == other.epoch
                    && Objects.equals(exclusion, other.exclusion);
        }
    }

    /**
     * Creates a peer that has not started yet.
     *
     * @param configuredMembers the members from the static configuration, which either bootstrap an ensemble or belong
     *     to the ensemble to join; their incarnations are ignored
     * @param recovered the state read from disk
     * @param configurations the configurations in the recovered history, ascending, starting with the snapshot's if
     *     there is one
     * @param random the source of randomness, for election backoff and for the first epoch after a forced recovery
     */
    public Peer(
            PeerSettings settings,
            List<ConfigMember> configuredMembers,
            RecoveredState recovered,
            List<ConfigurationAt> configurations,
            LongSupplier random) {
        this.context = new Context(settings, configuredMembers, recovered, configurations, random);
        this.dataLoss = recovered.dataLoss();
        this.role = new Stopped(context, new Exclusion.NotStarted());
    }

    /** Starts the peer. Call once, before any {@link #step}. Times are milliseconds on a monotonic clock. */
    public List<Effect> start(long nowMs) {
        Invariants.check(!started, "The peer has already started");
        started = true;
        cachedView = null;
        context.time().startAt(nowMs);
        if (!context.membership().isBootstrapped()) {
            context.effects().nextGeneration();
            role = new Bootstrapping(context, dataLoss == null);
            become(role.start());
        } else {
            become(new Next.Look(false));
        }
        return finish();
    }

    /**
     * Handles one event and returns the effects to perform, in order.
     *
     * @throws IllegalStateException if a protocol invariant is violated, in which case the process must exit
     */
    public List<Effect> step(Event event, long nowMs) {
        Invariants.check(started, "The peer has not started");
        cachedView = null;
        if (context.time().advanceTo(nowMs) > context.settings().peerTimeoutMs()) {
            context.links().resetTimeouts(context.nowMs());
            role.onResume();
        }
        become(handle(event));
        return finish();
    }

    private List<Effect> finish() {
        Configuration configuration = context.configuration();
        if (!Objects.equals(configuration, announcedConfiguration)) {
            announcedConfiguration = configuration;
            context.emit(new Effect.ConfigurationChanged(configuration));
        }
        Exclusion exclusion = exclusion();
        boolean joined = hasJoined();
        Announced now = new Announced(
                role.name(),
                role.leader(),
                role.leaderLink(),
                joined && !role.isOutOfContact(),
                joined,
                context.epochs().current(),
                exclusion);
        if (!now.isSameAs(announced)) {
            announced = now;
            context.emit(new Effect.RoleChanged(view()));
        }
        return context.effects().take();
    }

    /** Returns the {@link Deadline} for the next {@link Event.Tick}. Any step may change it. */
    public long nextTickMs() {
        return role.nextTickMs();
    }

    /** Returns the configuration that currently defines quorums. */
    public Configuration configuration() {
        return context.configuration();
    }

    /** Returns how long a peer may be silent now before it is suspected. */
    public long patienceMs() {
        return context.patienceMs();
    }

    /** Returns what a peer has reported on its current link, or null if there is no link. */
    public @Nullable PeerInfo infoOf(int peer) {
        Link link = context.links().get(peer);
        return link == null ? null : link.info();
    }

    /** Returns an immutable view of the current state. */
    public PeerView view() {
        PeerView view = cachedView;
        if (view == null) {
            boolean joined = hasJoined();
            view = new PeerView(
                    role.name(),
                    context.epochs().current(),
                    role.leader(),
                    role.leaderLink(),
                    joined && !role.isOutOfContact(),
                    joined,
                    context.history().reportedZxid(),
                    context.history().committedZxid(),
                    context.history().durableZxid(),
                    role.learners(),
                    elections,
                    unplannedElections,
                    context.configuration(),
                    exclusion());
            cachedView = view;
        }
        return view;
    }

    /** A removed member keeps replicating, which is how it learns of its removal, but it serves no clients. */
    private boolean hasJoined() {
        return role.isInSync() && context.membership().removal() == null && !isOutvoted();
    }

    /** Returns whether this is a learner that applies each commit as it arrives. Its disk may still be joining. */
    public boolean hasCaughtUp() {
        return role.hasCaughtUp();
    }

    /** Returns whether this member is joining that peer as a learner, or that peer is joining this leader. */
    public boolean isSynchronizingWith(int peer) {
        return role.isSynchronizingWith(peer);
    }

    /** Returns whether a majority contradicts this member's tree. */
    public boolean isOutvoted() {
        return context.candidacy().isOutvoted(context.id());
    }

    private @Nullable Exclusion exclusion() {
        Exclusion reason = role.exclusion();
        if (reason == null) {
            reason = context.membership().removal();
        }
        if (reason == null) {
            reason = IncarnationMismatch.detect(context, dataLoss, role.isInSync());
        }
        return reason == null && isOutvoted() ? new Exclusion.TreeDiverged() : reason;
    }

    /** Returns whether this is an activated leader that has heard a quorum within the peer timeout. */
    public boolean hasFreshQuorum() {
        return role.name() == PeerView.RoleName.LEADING && role.isInSync() && !role.isOutOfContact();
    }

    /**
     * Returns when the leader sent the latest heartbeat that a quorum has answered, on the clock of {@link #step}.
     * Meaningful only while {@link #hasFreshQuorum} is true.
     */
    public long quorumHeardMs() {
        return role.quorumHeardMs();
    }

    /**
     * Returns the highest zxid of this member's log that another member may have committed. On an activated leader, no
     * member has committed beyond both this and the leader's own commit. On a learner in sync it is an estimate. In any
     * other role it is {@link Zxid#NONE}.
     */
    public long maybeCommittedZxid() {
        return role.maybeCommittedZxid();
    }

    /** Returns the log entries in ({@code afterZxid}, {@code toZxid}], which must not be committed yet. */
    public List<Entry> uncommittedEntries(long afterZxid, long toZxid) {
        return context.history().tailBetween(afterZxid, toZxid);
    }

    /**
     * Decides whether this member may force a recovery from its own data. Changes no state.
     *
     * @param lost ids of the members that are declared permanently lost
     * @param requestedMs when they were declared lost, on the clock of {@link #step}
     */
    public ForcedRecoveryResult evaluateForcedRecovery(List<Integer> lost, long requestedMs) {
        Configuration present = context.configuration();
        if (!role.isInSync() && isOutvoted()) {
            return new ForcedRecoveryResult.Refused(
                    ForcedRecoveryResult.Reason.DAMAGED,
                    "The tree of this member differs from that of a majority. Stop it, declare it lost and recover"
                            + " another member. To continue with this tree, set quorate.onDivergence=alarm");
        }
        if (!role.isInSync()) {
            return role.name() == PeerView.RoleName.STOPPED || role.name() == PeerView.RoleName.BOOTSTRAPPING
                    ? new ForcedRecoveryResult.Refused(
                            ForcedRecoveryResult.Reason.DAMAGED, "This member has no data to recover from")
                    : role.evaluateForcedRecovery(lost, requestedMs);
        }
        if (role.isOutOfContact()) {
            return new ForcedRecoveryResult.Undecided();
        }
        return !hasJoined() || lost.stream().anyMatch(id -> present.member(id) != null)
                ? new ForcedRecoveryResult.Refused(
                        ForcedRecoveryResult.Reason.QUORUM_LEFT,
                        "Recovery is not needed: a quorum is left, and member " + MemberIds.number(role.leader())
                                + " leads it. Use /v1/reconfig to change the members")
                : new ForcedRecoveryResult.Done(present);
    }

    /**
     * Decides whether a member without data may restore its quarantined data. The restored data gives it no vote, and
     * any peer with data of its own takes precedence.
     */
    ForcedRecoveryResult evaluateRestore() {
        return role.evaluateRestore();
    }

    /**
     * Like {@link #evaluateForcedRecovery}, but for quarantined data. That data must be restored first, even if an
     * interrupted resynchronization has left some log entries. After that, any connected voter with its original disk
     * takes precedence, however old its data is.
     */
    public ForcedRecoveryResult evaluateRecoveryFromQuarantine(List<Integer> lost, long requestedMs) {
        if (context.epochs().current() == 0) {
            return evaluateRestore();
        }
        ForcedRecoveryResult result = evaluateForcedRecovery(lost, requestedMs);
        List<Integer> voters = context.links().all().stream()
                .filter(context.membership()::isVoter)
                .map(Link::peer)
                .toList();
        return result instanceof ForcedRecoveryResult.Possible && !voters.isEmpty()
                ? new ForcedRecoveryResult.Refused(
                        ForcedRecoveryResult.Reason.MEMBER_ALIVE,
                        "Members " + MemberIds.numbers(voters)
                                + " have their own data, and this member has only quarantined data. Send the request to one"
                                + " of them, or stop them and declare them lost")
                : result;
    }

    /** Applies role transitions until a role stays. */
    private void become(Next next) {
        Next pending = next;
        while (!(pending instanceof Next.Stay)) {
            role.end();
            context.effects().nextGeneration();
            role = roleFor(pending);
            pending = role.start();
        }
    }

    private Role roleFor(Next next) {
        return switch (next) {
            case Next.Stay unused -> role;
            case Next.Look look -> {
                elections++;
                if (role.isInSync() && !look.handedOver()) {
                    unplannedElections++;
                }
                if (look.failedToLead()) {
                    context.candidacy().onFailedToLead();
                }
                yield new Looking(context, look, role.isInSync());
            }
            case Next.Lead unused -> new Leading(context);
            case Next.Follow follow -> new Following(context, follow);
            case Next.Stop stop -> new Stopped(context, stop.reason());
        };
    }

    private Next handle(Event event) {
        return switch (event) {
            case Event.Tick unused -> role.onTick();
            case Event.LinkUp e -> onLinkUp(e);
            case Event.LinkDown e -> onLinkDown(context.links().get(e.peer()), e.link());
            case Event.Received e -> onReceived(e);
            case Event.Submitted e -> role.onSubmitted(e.payloads(), e.timeMs());
            case Event.SyncRequested e -> role.onSyncRequested(e.token());
            case Event.HandOver e -> role.onHandOverRequested(e.exceptTo());
            case Event.LearnerHasTree e -> role.onLearnerHasTree(e.peer());
            case Event.Outvoted e -> {
                context.candidacy().setOutvoted(e.members());
                yield isOutvoted() ? role.onOutvoted() : Next.STAY;
            }
            case Event.ListedByPeer e -> {
                context.membership().onListedByPeer(e);
                yield Next.STAY;
            }
            case Event.RoundTripMeasured e -> {
                context.links().setQuorumRoundTripMs(e.roundTripMs());
                yield Next.STAY;
            }
            case Event.HandicapReported e -> {
                Link link = context.links().get(e.peer());
                if (link != null) {
                    link.setHandicap(e.handicap());
                }
                yield Next.STAY;
            }
            case Event.NewEpochWanted e -> role.onNewEpochWanted(e.floorEpoch());
            case Event.Appended e -> isCurrent(e.generation()) ? role.onAppended(e.zxid()) : Next.STAY;
            case Event.EpochsSaved e -> isCurrent(e.generation()) ? role.onEpochsSaved() : Next.STAY;
            case Event.Truncated e -> isCurrent(e.generation()) ? role.onTruncated(e.zxid()) : Next.STAY;
            case Event.Filled e -> isCurrent(e.generation()) ? role.onFilled(e.holes()) : Next.STAY;
            case Event.Repaired e -> onRepaired(e);
            case Event.Fenced e -> isCurrent(e.generation()) ? role.onFenced(e.zxid()) : Next.STAY;
            case Event.SnapshotStaged e -> isCurrent(e.generation()) ? role.onSnapshotStaged(e) : Next.STAY;
            case Event.TreeDropped unused -> {
                Invariants.check(!role.isInSync(), "A member that serves clients has dropped its tree");
                context.log().onTreeDropped();
                yield Next.STAY;
            }
            case Event.TreeLoaded e -> {
                context.log().onTreeLoaded(e.zxid());
                yield role.onTreeLoaded(e.zxid());
            }
            case Event.InitialMembersSaved unused -> onInitialMembersSaved();
            case Event.HistorySent e -> {
                Link link = currentLink(e.peer(), e.link());
                yield link == null ? Next.STAY : role.onHistorySent(link, e.zxid());
            }
            case Event.HistoryGone e -> {
                Link link = currentLink(e.peer(), e.link());
                yield link == null ? Next.STAY : role.onHistoryGone(link, e.zxid());
            }
            case Event.SnapshotSent unused -> Next.STAY;
            case Event.FloorRaised e -> {
                context.history().raiseFloor(e.floorZxid());
                yield Next.STAY;
            }
            case Event.Recover e -> role.onRecover(e.payload(), e.timeMs());
            case Event.DiskFailed e -> new Next.Stop(new Exclusion.DiskFailed(e.operation()));
        };
    }

    private boolean isCurrent(long generation) {
        return generation == context.generation();
    }

    private @Nullable Link currentLink(int peer, long id) {
        Link link = context.links().get(peer);
        return link != null && link.id() == id ? link : null;
    }

    private Next onLinkUp(Event.LinkUp event) {
        Link older = context.links().get(event.peer());
        if (older != null) {
            become(onLinkDown(older, older.id()));
        }
        Link link = new Link(event.peer(), event.link(), event.info(), context.nowMs());
        context.links().add(link);
        if (!event.info().bootstrapped()) {
            sendInitialMembers(link);
        }
        return role.onLinkUp(link);
    }

    private Next onLinkDown(@Nullable Link link, long id) {
        if (link == null || link.id() != id) {
            return Next.STAY;
        }
        context.links().remove(link);
        return role.onLinkDown(link);
    }

    private Next onInitialMembersSaved() {
        Next next = role.onInitialMembersSaved();
        for (Link link : context.links().all()) {
            if (!link.info().bootstrapped()) {
                sendInitialMembers(link);
            }
        }
        return next;
    }

    /** Sends the initial members to a peer that is not bootstrapped, if this member knows them. */
    private void sendInitialMembers(Link link) {
        if (context.membership().isBootstrapped() && role.name() != PeerView.RoleName.STOPPED) {
            context.send(link, new Message.InitialMembers(context.membership().initialMembers()));
        }
    }

    /**
     * Records that a link carried traffic other than protocol messages, so that its peer does not time out. Heartbeats
     * can queue behind a snapshot or a large message for longer than the peer timeout.
     *
     * <p>This is the only input that bypasses {@link #step}. It runs for every forwarded batch, snapshot chunk and
     * partially received message, where a full step would add allocations for nothing. It only updates the link's
     * timestamp, so it causes no effect or transition.
     */
    public void recordActivity(int peer, long linkId, long nowMs) {
        Link link = currentLink(peer, linkId);
        if (link != null) {
            if (context.isSilent(link)) {
                cachedView = null;
            }
            link.markHeard(nowMs);
        }
    }

    private Next onReceived(Event.Received event) {
        Link link = currentLink(event.peer(), event.link());
        if (link == null) {
            return Next.STAY;
        }
        link.markHeard(context.nowMs());
        if (context.epochs().observeGenerationOf(latestEpoch(event.message()))) {
            become(role.onSuperseded());
        }
        return switch (event.message()) {
            case Message.BootstrapProposal m -> {
                sendInitialMembers(link);
                yield role.onBootstrapProposal(link, m);
            }
            case Message.InitialMembers m -> role.onInitialMembers(link, m);
            case Message.Fetch m -> {
                context.emit(new Effect.SendRecords(link.peer(), link.id(), m.afterZxid(), m.toZxid()));
                role.onFetch(link, m);
                yield Next.STAY;
            }
            case Message.Records m -> role.onRecords(link, m);
            case Message.Electing m -> onElectionMessage(link, m);
            case Message.ToLearner m -> role.onLeaderMessage(link, m);
            case Message.ToLeader m -> onLearnerMessage(link, m);
        };
    }

    /** A peer that joins after this member has stepped down missed the resignation, so send it again. */
    private Next onLearnerMessage(Link from, Message.ToLeader message) {
        if (message instanceof Message.LearnerInfo && role.name() != PeerView.RoleName.LEADING) {
            context.send(from, new Message.Resigned());
        }
        return role.onLearnerMessage(from, message);
    }

    /**
     * Installs the repaired history even if the role that requested the repair has ended, since the disk has changed.
     */
    private Next onRepaired(Event.Repaired event) {
        context.log().onRepaired(event.whole(), event.configurations());
        return isCurrent(event.generation()) ? role.onRepaired() : Next.STAY;
    }

    /** Returns the latest epoch that a message reveals, or 0 if it reveals none. */
    public static long latestEpoch(Message.Protocol message) {
        return switch (message) {
            case Message.Ballot m -> Math.max(m.currentEpoch(), Zxid.epoch(m.lastZxid()));
            case Message.Lead m -> Math.max(Math.max(m.epoch(), m.currentEpoch()), Zxid.epoch(m.lastZxid()));
            case Message.LearnerInfo m -> m.acceptedEpoch();
            default -> 0;
        };
    }

    private Next onElectionMessage(Link link, Message.Electing message) {
        if (message instanceof Message.Lead
                && RecoveryGeneration.of(latestEpoch(message))
                        < context.epochs().latestGeneration()) {
            return Next.STAY; // That leader will learn of the current recovery generation and step down.
        }
        return switch (message) {
            case Message.BootstrapProposal unused -> Next.STAY;
            case Message.InitialMembers unused -> Next.STAY;
            case Message.Ballot m -> role.onBallot(link, m);
            case Message.HasLeader m -> role.onHasLeader(link, m);
            case Message.Lead m -> {
                link.onAnnouncement(m);
                yield role.onLead(link, m);
            }
            case Message.Resigned unused -> role.onResigned(link);
        };
    }
}
