package dev.quorate.ensemble.member.session;

import java.util.ArrayDeque;
import java.util.List;

/**
 * Bounds how long this member may answer pings without hearing from the leader. An answer tells a client that its
 * session is alive, so it must never be sent after the leader has expired the session.
 *
 * <p>The member reports its active sessions to the leader, which acknowledges each report. The leader cannot expire a
 * session until the session timeout has passed since this member <em>sent</em> the last acknowledged report of it.
 * Pings are answered for two thirds of that timeout. Later pings wait for the next acknowledgment, and so does all
 * other output if this member may be cut off.
 *
 * <p>A member without acknowledgments cannot tell an election from being cut off. It closes each connection while the
 * client still has time to resume its session on another member: see {@link #mustDisconnect}.
 */
public final class Lease {
    private record Report(long round, long sentAtMs, List<SessionLease> sessions) {}

    /** Reports that the leader has not acknowledged yet, oldest first. */
    private final ArrayDeque<Report> reports = new ArrayDeque<>();

    private long lastRound;
    /** The send time of the last report, or on a leader the last heartbeat, that was acknowledged. */
    private long renewedMs;

    /** True from when this member finds another leader until that leader acknowledges a report. */
    private boolean hasNewLeader;

    private long extraDelayMs;

    public Lease(long nowMs) {
        this.renewedMs = nowMs;
    }

    /** Records that a report of these sessions is sent now, and returns its round number. */
    public long addReport(long nowMs, List<SessionLease> sessions) {
        reports.add(new Report(++lastRound, nowMs, sessions));
        return lastRound;
    }

    /** The leader acknowledged all reports up to this round. */
    public void onAcknowledged(long ackedRound) {
        for (Report report = reports.peek(); report != null && report.round() <= ackedRound; report = reports.peek()) {
            confirm(reports.remove());
        }
    }

    private void confirm(Report report) {
        extendTo(report.sentAtMs());
        report.sessions().forEach(session -> session.confirm(report.sentAtMs()));
    }

    /** Discards the reports in flight. They will not be acknowledged after the link to the leader has changed. */
    public void discardReports() {
        reports.clear();
    }

    /** Renews the lease on a leader whose heartbeat, sent at {@code sentAtMs}, was answered by a quorum. */
    public void renew(long sentAtMs) {
        while (!reports.isEmpty() && reports.element().sentAtMs() < sentAtMs) {
            confirm(reports.remove());
        }
        extendTo(sentAtMs);
    }

    private void extendTo(long sentAtMs) {
        renewedMs = Math.max(renewedMs, sentAtMs);
        hasNewLeader = false;
    }

    /** Sets whether this member has found a leader other than the one with which it was last in sync. */
    public void setHasNewLeader(boolean found) {
        hasNewLeader = found;
    }

    /** Sets by how much a slow network delays acknowledgments and elections. It never prolongs the answers to pings. */
    public void setExtraDelayMs(long delayMs) {
        extraDelayMs = delayMs;
    }

    /** Returns how long ago the last acknowledged report was sent. */
    public long ageMs(long nowMs) {
        return nowMs - renewedMs;
    }

    /** Whether this member has been without a leader for longer than an election takes. */
    public boolean isCutOff(long nowMs) {
        return !hasNewLeader && nowMs - renewedMs > SessionTimes.ELECTION_MS + extraDelayMs;
    }

    /** Whether acknowledgments are so late that a session with this timeout may have to be disconnected. */
    public boolean isLate(int timeoutMs, long nowMs) {
        return nowMs >= lateFromMs(timeoutMs);
    }

    public long lateFromMs(int timeoutMs) {
        return renewedMs + SessionTimes.lateMs(timeoutMs) + 1;
    }

    /**
     * Whether the client must look for another member. The leader counts from the session's own confirmed activity,
     * which for an idle client is up to a ping interval older than the last acknowledgment.
     */
    public boolean mustDisconnect(SessionLease session, long nowMs) {
        int timeoutMs = session.timeoutMs();
        long unacknowledgedMs = nowMs - Math.max(renewedMs, session.connectedMs());
        if (!hasNewLeader && unacknowledgedMs > SessionTimes.keepMs(timeoutMs, extraDelayMs)) {
            return true;
        }
        // What is left of an idle client's lease may be shorter than an election. A new leader does not count that.
        long neededMs = Math.max(
                extraDelayMs,
                SessionTimes.ELECTION_MS + SessionTimes.pingIntervalMs(timeoutMs) - SessionTimes.leaseMs(timeoutMs));
        long limitMs = hasNewLeader ? timeoutMs : SessionTimes.keepMs(timeoutMs, neededMs);
        return isLate(timeoutMs, nowMs) && nowMs - session.confirmedMs() > limitMs;
    }

    /**
     * Whether nothing may be sent to the session, because any packet restarts its client's timer. A member that gets
     * acknowledgments holds nothing: there, a lease lapses only if the client has missed a ping.
     */
    public boolean forbidsOutput(SessionLease session, long nowMs) {
        return session.hasLapsed(nowMs) && isLate(session.timeoutMs(), nowMs);
    }

    /** A handshake may outlast an election. A session that is being resumed is already running out of time. */
    public boolean isHandshakeOverdue(SessionLease session, boolean resumes, long nowMs) {
        long waitedMs = nowMs - session.connectedMs();
        return resumes
                ? waitedMs > SessionTimes.pingIntervalMs(session.timeoutMs()) || isCutOff(nowMs)
                : waitedMs > SessionTimes.readTimeoutMs(session.timeoutMs());
    }
}
