package dev.quorate.ensemble.member.client;

import java.util.ArrayDeque;
import java.util.List;

/**
 * Bounds how long this member may answer pings without hearing from the leader. An answer tells a client that its
 * session is alive, so it must never be sent after the leader has expired the session.
 *
 * <p>The member reports its active sessions to the leader, which acknowledges each report. The leader cannot expire a
 * session until the session timeout has passed since this member <em>sent</em> the last acknowledged report of it.
 * Pings are answered for two thirds of that timeout. Later pings wait for the next acknowledgment. If no leader has
 * acknowledged any report for that long, the connection is closed.
 */
public final class Lease {
    private record Report(long round, long sentAtMs, List<SessionLease> sessions) {}

    /** Reports that the leader has not acknowledged yet, oldest first. */
    private final ArrayDeque<Report> reports = new ArrayDeque<>();

    private long lastRound;
    /** The send time of the last report, or on a leader the last heartbeat, that was acknowledged. */
    private long renewedMs;

    Lease(long nowMs) {
        this.renewedMs = nowMs;
    }

    /** Records that a report of these sessions is sent now, and returns its round number. */
    long addReport(long nowMs, List<SessionLease> sessions) {
        reports.add(new Report(++lastRound, nowMs, sessions));
        return lastRound;
    }

    /** The leader acknowledged all reports up to this round. */
    public void onAcknowledged(long ackedRound) {
        for (Report report = reports.peek(); report != null && report.round() <= ackedRound; report = reports.peek()) {
            reports.poll();
            long sentAtMs = report.sentAtMs();
            renewedMs = Math.max(renewedMs, sentAtMs);
            report.sessions().forEach(session -> session.confirm(sentAtMs));
        }
    }

    /** Discards the reports in flight. They will not be acknowledged after the link to the leader has changed. */
    void discardReports() {
        reports.clear();
    }

    /** Revokes what this member confirmed as leader after it lost its quorum, because a new leader does not know it. */
    void revokeUnconfirmed(SessionLease session) {
        session.revokeAfter(renewedMs);
    }

    /** Renews the lease on a leader whose heartbeat, sent at {@code sentAtMs}, was answered by a quorum. */
    public void renew(long sentAtMs) {
        renewedMs = Math.max(renewedMs, sentAtMs);
    }

    /** Whether leader contact is so old that any session with this connect time and timeout may have expired. */
    boolean hasLapsed(long connectedMs, int timeoutMs, long nowMs) {
        return isTooOld(Math.max(renewedMs, connectedMs), timeoutMs, nowMs);
    }

    /** Whether this session may have expired without this member's knowledge. */
    boolean hasLapsed(SessionLease session, int timeoutMs, long nowMs) {
        return isTooOld(Math.max(Math.min(renewedMs, session.confirmedMs()), session.connectedMs()), timeoutMs, nowMs);
    }

    private static boolean isTooOld(long confirmedMs, int timeoutMs, long nowMs) {
        return nowMs - confirmedMs > timeoutMs * 2L / 3;
    }
}
