package dev.quorate.ensemble.member.leader;

import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.OriginSeq;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The state of an activated leader for one epoch. It orders writes for proposal, expires sessions, deletes empty
 * containers and advances reconfigs.
 */
public final class Leadership {
    /** The origin of the leader's own commands. They are never resent, so they are not deduplicated. */
    public static final Origin LEADER = new Origin(0, 0, 0);

    /** The size limit of one proposal batch, because heartbeats and acknowledgments wait behind it. */
    private static final long MAX_BATCH_BYTES = 1 << 20;

    /**
     * After a live migration, kazoo waits a whole session timeout at each old address that drops its packets, before it
     * resolves the names again. This many are left of five servers.
     */
    private static final int DEAD_ADDRESSES = 4;

    /** Linux gives up a connection attempt after about this time. */
    private static final long MAX_CONNECT_WAIT_MS = 130_000;

    private final MemberSettings settings;
    private final Replica replica;
    private final SessionExpiryLog expiryLog;
    private final OriginSequencer orderer;
    private final SessionSilence silence;
    private final SilenceReports silenceReports;
    private final ActivityRelay relay = new ActivityRelay();
    private SessionExpiryTracker sessions = new SessionExpiryTracker();
    /** These sessions must not expire: the close would directly follow the attach that tells a client otherwise. */
    private final PendingSessions pendingAttachments = new PendingSessions();
    /** These sessions must not be confirmed: another member may commit the expiry without this leader's knowledge. */
    private final PendingSessions pendingExpiries = new PendingSessions();

    private final SortedMap<Long, SyncRoute> syncs = new TreeMap<>();
    private List<Payload> submissions = new ArrayList<>();
    /** Sessions that have timed out. They are closed with the next submission unless they are touched first. */
    private final Set<Long> expiredSessions = new LinkedHashSet<>();

    /** A migration has closed the ensemble to clients, so nothing expires. */
    private boolean closed;

    private long lastSyncToken;
    /** A longer gap between two ticks counts as a process pause, after which touches may still be queued. */
    private final long pauseMs;

    private long lastTickMs;
    /** The last tick at which the leader heard a quorum. */
    private long lastFreshMs;

    private final ContainerReaper containers;
    private long nextMembershipCheckMs;
    private final ReconfigDriver reconfig;

    /** Session reports that are not acknowledged yet, in arrival order. */
    private final ArrayDeque<Report> reports = new ArrayDeque<>();

    private record Report(int peer, long link, MemberMessage.Touch touch, long arrivedMs) {
        /** A heartbeat of the same millisecond may have left before the report's sessions could be relayed. */
        boolean precedes(long heartbeatMs) {
            return touch.sessions().length == 0 ? arrivedMs <= heartbeatMs : arrivedMs < heartbeatMs;
        }
    }

    /** Sends the acknowledgment of a session report. */
    public interface ReportAcknowledger {
        void send(int peer, long link, long round);
    }

    /** The source of a sync request. Link 0 means this member. */
    public record SyncRoute(int peer, long link, long token) {}

    public Leadership(
            MemberSettings settings,
            long incarnation,
            Replica replica,
            SessionSilence silence,
            SessionExpiryLog expiryLog,
            long nowMs) {
        this.reconfig =
                new ReconfigDriver(settings.id(), incarnation, settings.levels().highest(), settings.peerTimeoutMs());
        this.settings = settings;
        this.replica = replica;
        this.expiryLog = expiryLog;
        this.silence = silence;
        this.silenceReports = new SilenceReports(settings.id(), silence);
        this.orderer = new OriginSequencer(this::lastApplied);
        this.pauseMs = Math.min(settings.peerTimeoutMs(), settings.minSessionTimeoutMs() / 3);
        this.lastTickMs = nowMs;
        this.lastFreshMs = nowMs;
        this.containers = new ContainerReaper(settings, nowMs);
        this.closed = replica.tree().migration().isClosed();
        trackAllSessions(nowMs);
    }

    /** Gives every session of the tree its full timeout, and more to a migrated one that has not been resumed yet. */
    private void trackAllSessions(long nowMs) {
        sessions = new SessionExpiryTracker();
        boolean migrated = replica.tree().migration().isAdopted();
        for (Session session : replica.tree().sessions()) {
            sessions.add(session.id(), session.timeoutMs(), nowMs);
            if (migrated && session.owner() == 0) {
                sessions.grantGrace(session.id(), DEAD_ADDRESSES * Math.min(session.timeoutMs(), MAX_CONNECT_WAIT_MS));
            }
        }
    }

    private OriginSequencer.Last lastApplied(int originId) {
        OriginSeq last = replica.tree().origin(originId);
        if (last == null) {
            return OriginSequencer.Last.NONE;
        }
        return new OriginSequencer.Last(
                last.origin().incarnation(), last.origin().boot(), last.seq());
    }

    /** Queues writes from {@code member}, which may be the leader itself. Drops duplicate and out-of-order writes. */
    public void order(int member, List<Payload> payloads) {
        for (int i = 0; i < payloads.size(); i++) {
            Payload payload = payloads.get(i);
            Origin origin = TxnCodec.origin(payload);
            boolean next = origin.id() == member
                    && orderer.admit(member, origin.incarnation(), origin.boot(), TxnCodec.seq(payload));
            if (next) {
                submissions.add(payload);
                pendingAttachments.onOrdered(TxnCodec.attachedSession(payload));
                pendingExpiries.onOrdered(0);
            }
        }
    }

    /**
     * Queues the first transaction of the ensemble.
     *
     * @param level the initial feature level
     * @param members the initial voters and observers
     */
    public void bootstrap(int level, String clusterId, byte[] clusterKey, List<ConfigMember> members) {
        order(new Command.Bootstrap(level, clusterId, new Bytes(clusterKey), members));
    }

    // Reconfig.

    /**
     * Queues the next step of a reconfig, if there is one.
     *
     * @return whether the reconfig needs a new epoch
     */
    public boolean reconfigure(PeerView view, long nowMs) {
        Membership membership = replica.tree().membership();
        nextMembershipCheckMs = nowMs + settings.heartbeatMs();
        if (membership == null) {
            return false;
        }
        Command command = reconfig.next(membership, view, nowMs);
        if (command != null) {
            order(command);
        }
        return reconfig.needsNewEpoch(membership, view);
    }

    /** Whether it is time to call {@link #reconfigure}. */
    public boolean mayReconfigure(long nowMs) {
        Membership membership = replica.tree().membership();
        return membership != null && (membership.isChanging() || nowMs >= nextMembershipCheckMs);
    }

    private void order(Command command) {
        pendingAttachments.onOrdered(0);
        pendingExpiries.onOrdered(command instanceof Command.CloseSession close ? close.sessionId() : 0);
        submissions.add(TxnCodec.encode(new Txn(LEADER, 0, Caller.ENSEMBLE, command)));
    }

    /** Removes and returns the next batch to propose, which may be empty. */
    public List<Payload> takeSubmissions() {
        closeExpiredSessions();
        int count = 0;
        for (long bytes = 0; count < submissions.size(); count++) {
            bytes += submissions.get(count).size();
            if (bytes > MAX_BATCH_BYTES && count > 0) {
                break;
            }
        }
        List<Payload> taken = submissions;
        submissions = new ArrayList<>(taken.subList(count, taken.size()));
        return count == taken.size() ? taken : List.copyOf(taken.subList(0, count));
    }

    // Sessions.

    public void onApplied(Outcome outcome, long nowMs) {
        pendingAttachments.onApplied();
        pendingExpiries.onApplied();
        reconfig.onApplied(outcome);
        switch (outcome) {
            case Outcome.SessionCreated created -> sessions.add(created.sessionId(), created.timeoutMs(), nowMs);
            case Outcome.SessionAttached attached -> sessions.touch(attached.sessionId(), nowMs);
            case Outcome.SessionClosed ended -> sessions.remove(ended.sessionId());
            case Outcome.Migrated migrated -> onMigrated(migrated.report().migration(), nowMs);
            default -> {
                // Other outcomes do not affect sessions.
            }
        }
    }

    private void onMigrated(Migration migration, long nowMs) {
        if (closed != migration.isClosed()) {
            closed = migration.isClosed();
            expiredSessions.clear();
            trackAllSessions(nowMs);
        }
    }

    /** Returns the last epoch of the ZooKeeper that is being imported, or 0. The leader must move above it. */
    public long importedEpoch() {
        Migration migration = replica.tree().migration();
        return migration.phase() == Migration.Phase.IMPORTING ? Zxid.epoch(migration.sourceZxid()) : 0;
    }

    public void touch(long[] sessionIds, long nowMs) {
        for (long sessionId : sessionIds) {
            sessions.touch(sessionId, nowMs);
            silence.onActive(sessionId, nowMs);
            relay.onActive(sessionId, nowMs);
        }
    }

    /** Returns the active sessions that must precede the next heartbeat on this link. */
    public List<Long> takeActiveSessions(int learner, long link) {
        return relay.takeUnsent(learner, link);
    }

    /** Continues the count of earlier leaders, as far as a quorum has seen the sessions' silence. */
    public void onSilentSessions(
            int learner,
            long incarnation,
            List<MemberMessage.Silence> silent,
            Configuration configuration,
            long nowMs) {
        silenceReports.add(learner, incarnation, silent);
        sessions.deductSilence(
                sessionId -> {
                    Session session = replica.tree().session(sessionId);
                    return session == null ? 0 : silenceReports.silentMs(session, configuration);
                },
                nowMs + 2L * settings.peerTimeoutMs(),
                nowMs);
    }

    /** Whether the session's expiry is ordered and not applied yet. A touch no longer saves such a session. */
    public boolean isExpiring(long sessionId) {
        return pendingExpiries.contains(sessionId);
    }

    /** Handles a learner's report of its active sessions. */
    public void onTouch(int peer, long link, MemberMessage.Touch report, long nowMs) {
        touch(report.sessions(), nowMs);
        reports.add(new Report(peer, link, report, nowMs));
    }

    /**
     * Acknowledges the reports that arrived before the last heartbeat that a quorum has answered. No later leader
     * existed at that time, and any later leader learns of the report from a quorum. Without this wait, a partitioned
     * leader would let a learner answer the pings of sessions that a new leader has expired.
     *
     * <p>A report that names an expiring session waits until the expiry is applied, so the learner gets the commit
     * first. That learner's later reports wait too, because an acknowledgment is cumulative.
     */
    public void acknowledge(long quorumHeardMs, ReportAcknowledger to) {
        relay.onConfirmed(quorumHeardMs);
        Set<Integer> waitingPeers = new HashSet<>();
        for (Iterator<Report> pending = reports.iterator(); pending.hasNext(); ) {
            Report report = pending.next();
            if (!report.precedes(quorumHeardMs)) {
                return;
            }
            if (waitingPeers.contains(report.peer()) || namesExpiringSession(report.touch())) {
                waitingPeers.add(report.peer());
            } else {
                pending.remove();
                to.send(report.peer(), report.link(), report.touch().round());
            }
        }
    }

    private boolean namesExpiringSession(MemberMessage.Touch report) {
        return !pendingExpiries.isEmpty() && Arrays.stream(report.sessions()).anyMatch(this::isExpiring);
    }

    /**
     * Finds expired sessions, empty containers and expired TTL znodes.
     *
     * @param freshQuorum whether a quorum has answered recently; nothing expires otherwise
     */
    public void tick(boolean freshQuorum, long nowMs, long wallMs) {
        boolean interrupted = nowMs - lastTickMs > pauseMs || lastFreshMs != lastTickMs;
        lastTickMs = nowMs;
        if (!freshQuorum) {
            return;
        }
        if (interrupted) {
            long outageMs = nowMs - lastFreshMs;
            if (outageMs > settings.linkTimeoutMs()) {
                // A long outage disconnects clients, and they need their full timeout to reconnect.
                sessions.renewAll(nowMs);
            } else {
                sessions.postponeNearExpiries(outageMs, nowMs);
            }
        }
        lastFreshMs = nowMs;
        if (closed) {
            return;
        }
        expiredSessions.addAll(sessions.pollExpired(nowMs));
        for (String path : containers.poll(replica.tree(), nowMs, wallMs)) {
            order(new Command.DeleteContainer(path));
        }
    }

    /** Returns when {@link #tick}, {@link #acknowledge} or {@link #reconfigure} next has work, given a fresh quorum. */
    public long nextTickMs(PeerView view, long quorumHeardMs) {
        Membership membership = replica.tree().membership();
        if (membership == null
                || membership.isChanging()
                || !submissions.isEmpty()
                || importedEpoch() >= view.epoch()) {
            return Deadline.NOW;
        }
        return Deadline.earliest(
                lastTickMs + pauseMs / 2, // sleep must not look like a pause
                closed ? Deadline.NEVER : Math.min(sessions.nextCheckMs(), containers.nextCheckMs()),
                nextAcknowledgmentMs(quorumHeardMs),
                reconfig.hasLearnerToAdmit(membership, view) ? nextMembershipCheckMs : Deadline.NEVER);
    }

    /** The acknowledgment of a report without sessions may leave with the next heartbeat, and then wakes no learner. */
    private long nextAcknowledgmentMs(long quorumHeardMs) {
        for (Report report : reports) {
            if (report.precedes(quorumHeardMs) && (report.touch().sessions().length > 0 || !settings.savesWakeUps())) {
                return Deadline.NOW;
            }
        }
        return Deadline.NEVER;
    }

    private void closeExpiredSessions() {
        for (long sessionId : expiredSessions) {
            if (sessions.isOverdue(sessionId) && !pendingAttachments.contains(sessionId)) {
                expiryLog.onExpiring(sessionId, sessions.timeoutMs(sessionId), lastTickMs);
                order(new Command.CloseSession(sessionId, true));
            }
        }
        expiredSessions.clear();
    }

    // Syncs.

    /** Registers a sync request, and returns the token to pass to the protocol. */
    public long registerSync(SyncRoute route) {
        long token = ++lastSyncToken;
        syncs.put(token, route);
        return token;
    }

    /** Removes and returns the source of the sync request with this token. */
    public SyncRoute takeSyncRoute(long token) {
        SyncRoute route = syncs.remove(token);
        if (route == null) {
            throw new IllegalStateException("Unknown sync token " + token);
        }
        return route;
    }

    /** Returns when a session expires unless it is touched, on the monotonic clock. */
    public OptionalLong sessionDeadlineMs(long sessionId) {
        return sessions.deadlineMs(sessionId);
    }
}
