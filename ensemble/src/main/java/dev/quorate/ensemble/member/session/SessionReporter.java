package dev.quorate.ensemble.member.session;

import dev.quorate.ensemble.member.health.DiskPressure;
import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.port.Transport;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.MemberMessage;
import dev.quorate.ensemble.zab.Peer;
import dev.quorate.ensemble.zab.PeerView;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.LongConsumer;
import java.util.function.LongPredicate;

/**
 * A member's side of the session protocol. It reports the active sessions to the leader, and renews the {@link Lease}
 * with the acknowledgments. It records the activity that the leader relays in {@link SessionSilence}, and reports that
 * record to each new leader. {@link SessionExpiry} is the leader's side.
 *
 * <p>Invariant: a connected session's activity is confirmed, or in a report in flight, or listed for the next report.
 */
public final class SessionReporter {
    /** A session that is or was connected to this member. */
    public interface LocalSession {
        long sessionId();

        SessionLease lease();

        /** A read-only session is unknown to the leader. */
        boolean isReadOnly();
    }

    private final MemberSettings settings;
    private final Clock clock;
    private final DiskPressure diskPressure;
    private final QuorumContact contact;
    private final Collection<? extends LocalSession> connected;
    private final Lease lease;
    private final SessionSilence silence;
    /** The sessions for the next report, each listed once. */
    private final List<LocalSession> touched = new ArrayList<>();

    private long nextReportMs;
    /**
     * Whether an idle client's ping was answered since the last report. If this member failed before reporting it, the
     * client would wait for further answers until its session has expired.
     */
    private boolean reportUrgent;
    /** The last report that was acknowledged during a join. The tree may then still have a session that has expired. */
    private long roundAckedWhileJoining;
    /** How long the leader took to acknowledge the last report. Its link may be this member's only slow one. */
    private long reportDelayMs;

    private int lastJoinedLeader;
    private long lastJoinedEpoch;

    /** @param connected a live view */
    public SessionReporter(
            MemberSettings settings,
            Clock clock,
            Replica replica,
            DiskPressure diskPressure,
            QuorumContact contact,
            Collection<? extends LocalSession> connected) {
        this.settings = settings;
        this.clock = clock;
        this.diskPressure = diskPressure;
        this.contact = contact;
        this.connected = connected;
        this.silence = new SessionSilence(settings, replica, clock.monotonicMs());
        this.lease = new Lease(clock.monotonicMs());
    }

    public Lease lease() {
        return lease;
    }

    public SessionSilence silence() {
        return silence;
    }

    // Events of clients.

    /** Records that the session is active now. */
    public void touch(LocalSession session) {
        session.lease().recordActivity(clock.monotonicMs());
        addToReport(session);
    }

    public void onPingAnswered(SessionLease session) {
        reportUrgent |= clock.monotonicMs() - session.confirmedMs() > session.timeoutMs() / 4;
    }

    /**
     * The client may not learn of the close, and a lost report of it is not repeated. So this member must not confirm
     * to a leader that the session was silent before now.
     */
    public void onClosed(LocalSession session) {
        if (session.lease().hasUnconfirmedActivity()) {
            silence.onActive(session.sessionId(), clock.monotonicMs());
        }
    }

    // Reports.

    /**
     * Reports once per heartbeat. A report may leave a little early, so that the tick of a heartbeat sends it even if
     * that heartbeat is early.
     *
     * @param report takes the report and sends it, if this member's role allows that
     */
    public void tick(long nowMs, PeerView view, Peer peer, LongConsumer report) {
        if (nowMs + settings.heartbeatMs() / 10 >= nextReportMs || reportUrgent) {
            nextReportMs = nowMs + settings.heartbeatMs();
            report.accept(nowMs);
        }
        long delayMs = Math.max(peer.patienceMs(), view.leaderLink() == 0 ? 0 : reportDelayMs);
        lease.setExtraDelayMs(delayMs - settings.peerTimeoutMs());
        silence.tick(nowMs);
    }

    public long nextTickMs() {
        // A report without sessions waits until the heartbeat of an idle leader is overdue.
        boolean waits = settings.savesWakeUps() && touched.isEmpty();
        long reportMs = nextReportMs + (waits ? settings.heartbeatMs() * 5L / 4 : 0);
        return Deadline.earliest(reportMs, Deadline.nowIf(reportUrgent));
    }

    /** Whether the next report should not wait for the heartbeat. */
    public boolean isReportUrgent() {
        return reportUrgent;
    }

    /** Builds the report for a remote leader. The sessions are confirmed when the leader acknowledges it. */
    public MemberMessage.Touch takeReport(long nowMs) {
        List<SessionLease> sessions = touched.stream().map(LocalSession::lease).toList();
        return new MemberMessage.Touch(lease.addReport(nowMs, sessions), diskPressure.isLow(), takeSessionIds());
    }

    /** Returns the active sessions on the leader itself. Its next heartbeat confirms them unless they are expiring. */
    public long[] takeLocalReport(long nowMs, LongPredicate isExpiring) {
        lease.addReport(
                nowMs,
                touched.stream()
                        .filter(session -> !isExpiring.test(session.sessionId()))
                        .map(LocalSession::lease)
                        .toList());
        return takeSessionIds();
    }

    /** Lists every session with unconfirmed activity for the next report. */
    public void reportAllUnconfirmed() {
        for (LocalSession session : connected) {
            if (session.lease().hasUnconfirmedActivity()) {
                addToReport(session);
            }
        }
    }

    private void addToReport(LocalSession session) {
        if (!session.isReadOnly() && session.lease().markAwaitingReport()) {
            touched.add(session);
        }
    }

    private long[] takeSessionIds() {
        long[] sessionIds = new long[touched.size()];
        for (int i = 0; i < sessionIds.length; i++) {
            touched.get(i).lease().markReported();
            sessionIds[i] = touched.get(i).sessionId();
        }
        touched.clear();
        reportUrgent = false;
        return sessionIds;
    }

    // Messages of the leader.

    public void onTouchAck(MemberMessage.TouchAck ack, PeerView view, Peer peer) {
        if (view.joined() || peer.hasCaughtUp()) {
            lease.onAcknowledged(ack.round());
            reportDelayMs = lease.ageMs(clock.monotonicMs());
        }
        if (!view.joined()) {
            roundAckedWhileJoining = ack.round();
            contact.onQuorumHeard(clock.monotonicMs()); // only a leader with a quorum acknowledges
        }
        diskPressure.setRejectingWrites(ack.refusing());
    }

    public void onActiveSessions(MemberMessage.ActiveSessions active) {
        long nowMs = clock.monotonicMs();
        active.sessions().forEach(sessionId -> silence.onActive(sessionId, nowMs));
    }

    public void forgetSilence() {
        silence.forget(clock.monotonicMs());
    }

    // Changes of the role.

    public void onRoleChanged(PeerView next) {
        lease.setHasNewLeader(
                next.leader() != 0 && (next.leader() != lastJoinedLeader || next.epoch() != lastJoinedEpoch));
        silence.setInSync(next.inSync(), clock.monotonicMs());
        if (next.joined()) {
            lastJoinedLeader = next.leader();
            lastJoinedEpoch = next.epoch();
            nextReportMs = Long.MIN_VALUE; // the leader learns from the first report that this member has a tree
        }
    }

    /** Follows {@link #onRoleChanged} if the leader, its link or its epoch has changed, or a join has begun or ended. */
    public void onPathToLeaderChanged(PeerView previous, PeerView next, Transport transport) {
        if (previous.joined() || next.leaderLink() == 0 || next.leaderLink() != previous.leaderLink()) {
            onLeaderLinkChanged();
        } else {
            if (next.joined()) {
                lease.onAcknowledged(roundAckedWhileJoining);
            }
            reportAllUnconfirmed();
        }
        if (next.isSyncedLearner()) {
            transport.send(
                    next.leader(), next.leaderLink(), new MemberMessage.SilentSessions(next.epoch(), silence.report()));
        }
    }

    /** The reports in flight are lost, so the next one repeats them. */
    public void onLeaderLinkChanged() {
        lease.discardReports();
        reportAllUnconfirmed();
    }

    /** Returns the state that a change of the role shows, for {@link QuorumContact#update}. */
    public QuorumContact.State contactOf(PeerView previous, PeerView next, Peer peer) {
        if (next.joined()) {
            return next.inSync() ? QuorumContact.State.IN_SYNC : QuorumContact.State.SUSPECTING;
        }
        boolean led = previous.role() == PeerView.RoleName.LEADING;
        boolean leads = next.role() == PeerView.RoleName.LEADING;
        boolean isElected = leads && !led;
        boolean hasHandedOver = led && !leads && previous.inSync();
        boolean isNetworkSlow = peer.patienceMs() > settings.peerTimeoutMs();
        return next.leaderLink() != 0 || isElected || hasHandedOver || isNetworkSlow
                ? QuorumContact.State.JOINING
                : QuorumContact.State.CUT_OFF;
    }
}
