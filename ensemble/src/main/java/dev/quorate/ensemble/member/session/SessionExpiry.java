package dev.quorate.ensemble.member.session;

import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.MemberMessage;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.OptionalLong;
import java.util.Set;
import java.util.function.LongConsumer;

/** A leader's side of session liveness, for one epoch: it acknowledges reports, and decides which sessions expire. */
public final class SessionExpiry {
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
    private final SessionSilence silence;
    private final SilenceReports silenceReports;
    private final ActivityRelay relay = new ActivityRelay();
    private final ReportCoverage coverage = new ReportCoverage();
    private SessionExpiryTracker sessions;
    /** Attached, but not reported by their new member. The client may have abandoned that attempt, and be elsewhere. */
    private final Set<Long> unreportedAttachments = new HashSet<>();
    /** These sessions must not expire: the close would directly follow the attach that tells a client otherwise. */
    private final PendingSessions pendingAttachments = new PendingSessions();
    /** These sessions must not be confirmed: another member may commit the expiry without this leader's knowledge. */
    private final PendingSessions pendingExpiries = new PendingSessions();

    /** Sessions that have timed out. They are closed with the next submission unless they are touched first. */
    private final Set<Long> expiredSessions = new LinkedHashSet<>();

    /** A migration has closed the ensemble to clients, so nothing expires. */
    private boolean closed;

    private final long pauseMs;

    private long lastTickMs;
    /** The last tick at which the leader heard a quorum. */
    private long lastFreshMs;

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

    public SessionExpiry(
            MemberSettings settings, Replica replica, SessionSilence silence, SessionExpiryLog expiryLog, long nowMs) {
        this.settings = settings;
        this.replica = replica;
        this.expiryLog = expiryLog;
        this.silence = silence;
        this.silenceReports = new SilenceReports(settings.id(), silence);
        this.pauseMs = SessionTimes.pauseMs(settings);
        this.lastTickMs = nowMs;
        this.lastFreshMs = nowMs;
        this.closed = replica.tree().migration().isClosed();
        trackAllSessions(nowMs);
    }

    /** Gives every session of the tree its full timeout, and more to a migrated one that has not been resumed yet. */
    private void trackAllSessions(long nowMs) {
        sessions = new SessionExpiryTracker(this::isSilenceConfirmed, Math.max(1, settings.heartbeatMs()));
        boolean migrated = replica.tree().migration().isAdopted();
        for (Session session : replica.tree().sessions()) {
            sessions.add(session.id(), session.timeoutMs(), nowMs);
            if (migrated && session.owner() == 0) {
                sessions.grantGrace(session.id(), DEAD_ADDRESSES * Math.min(session.timeoutMs(), MAX_CONNECT_WAIT_MS));
            }
        }
    }

    /** A leader expires sessions only while it hears a quorum, so it is not cut off from its own. Some have no member. */
    private boolean isSilenceConfirmed(long sessionId, long activeMs) {
        if (unreportedAttachments.contains(sessionId)) {
            return false;
        }
        Session session = replica.tree().session(sessionId);
        return session == null
                || session.owner() == 0
                || session.owner() == settings.id()
                || silenceReports.confirmedSilentMs(session, activeMs, coverage)
                        >= SessionTimes.giveUpMs(session.timeoutMs());
    }

    public void onHeartbeat(int learner, long link, long round, long nowMs) {
        coverage.onHeartbeat(learner, link, round, nowMs);
    }

    public void onHeartbeatAck(int learner, long link, long round) {
        coverage.onAnswer(learner, link, round);
    }

    /** Called for every ordered transaction, with the session that it attaches or expires, and otherwise with 0. */
    public void onOrdered(long attachedSessionId, long expiredSessionId) {
        pendingAttachments.onOrdered(attachedSessionId);
        pendingExpiries.onOrdered(expiredSessionId);
    }

    public void onApplied(Outcome outcome, long nowMs) {
        pendingAttachments.onApplied();
        pendingExpiries.onApplied();
        switch (outcome) {
            case Outcome.SessionCreated created -> sessions.add(created.sessionId(), created.timeoutMs(), nowMs);
            case Outcome.SessionAttached attached -> {
                sessions.touch(attached.sessionId(), nowMs);
                unreportedAttachments.add(attached.sessionId());
            }
            case Outcome.SessionClosed ended -> {
                sessions.remove(ended.sessionId());
                unreportedAttachments.remove(ended.sessionId());
            }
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

    /** Handles the leader's own report of its active sessions. */
    public void touch(long[] sessionIds, long nowMs) {
        touch(settings.id(), sessionIds, nowMs);
    }

    private void touch(int member, long[] sessionIds, long nowMs) {
        for (long sessionId : sessionIds) {
            Session moved =
                    unreportedAttachments.isEmpty() ? null : replica.tree().session(sessionId);
            if (moved != null && moved.owner() == member) {
                unreportedAttachments.remove(sessionId);
            }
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
            long link,
            long incarnation,
            List<MemberMessage.Silence> silent,
            Configuration configuration,
            long nowMs) {
        silenceReports.add(learner, link, incarnation, silent, nowMs);
        sessions.deductSilence(
                sessionId -> {
                    Session session = replica.tree().session(sessionId);
                    return session == null ? 0 : silenceReports.silentMs(session, configuration);
                },
                nowMs + SessionTimes.rejoinMs(settings),
                nowMs);
    }

    /** Whether the session's expiry is ordered and not applied yet. A touch no longer saves such a session. */
    public boolean isExpiring(long sessionId) {
        return pendingExpiries.contains(sessionId);
    }

    /** Handles a learner's report of its active sessions. */
    public void onTouch(int peer, long link, MemberMessage.Touch report, long nowMs) {
        touch(peer, report.sessions(), nowMs);
        silenceReports.addEmptyIfAbsent(peer, link, nowMs);
        coverage.onReport(peer, link);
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

    /** @param freshQuorum whether a quorum has answered recently; nothing expires otherwise */
    public void tick(boolean freshQuorum, long nowMs) {
        boolean interrupted = nowMs - lastTickMs > pauseMs || lastFreshMs != lastTickMs;
        lastTickMs = nowMs;
        if (!freshQuorum) {
            return;
        }
        if (interrupted) {
            long outageMs = nowMs - lastFreshMs;
            if (outageMs > SessionTimes.longOutageMs(settings)) {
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
    }

    /** Returns when {@link #tick} or {@link #acknowledge} next has work, given a fresh quorum. */
    public long nextTickMs(long quorumHeardMs) {
        return Deadline.earliest(
                lastTickMs + pauseMs / 2, // sleep must not look like a pause
                closed ? Deadline.NEVER : sessions.nextCheckMs(),
                nextAcknowledgmentMs(quorumHeardMs));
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

    /** Passes on the sessions whose expiry the caller must order now. */
    public void takeExpired(LongConsumer close) {
        for (long sessionId : expiredSessions) {
            if (sessions.isOverdue(sessionId) && !pendingAttachments.contains(sessionId)) {
                expiryLog.onExpiring(sessionId, sessions.timeoutMs(sessionId), lastTickMs);
                close.accept(sessionId);
            }
        }
        expiredSessions.clear();
    }

    /** Returns when a session expires at the earliest, on the monotonic clock. */
    public OptionalLong deadlineMs(long sessionId) {
        return sessions.deadlineMs(sessionId);
    }
}
