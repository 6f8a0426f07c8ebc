package dev.quorate.ensemble.member.session;

/**
 * Records when one session was last active on this member, and up to what time the leader knows of its activity.
 * The latter decides whether the session's pings may be answered.
 */
public final class SessionLease {
    /** When the client connected. The handshake reaches the leader later, and it touches the session. */
    private final long connectedMs;

    private int timeoutMs;
    private long lastActiveMs;
    /** The leader knows of all activity up to this time. Never less than {@link #connectedMs}. */
    private long confirmedMs;
    /** Whether the session is listed for the next report to the leader. */
    private boolean awaitingReport;

    public SessionLease(long connectedMs) {
        this.connectedMs = connectedMs;
        this.confirmedMs = connectedMs;
    }

    public long connectedMs() {
        return connectedMs;
    }

    public long lastActiveMs() {
        return lastActiveMs;
    }

    public long confirmedMs() {
        return confirmedMs;
    }

    public int timeoutMs() {
        return timeoutMs;
    }

    public void setTimeoutMs(int timeoutMs) {
        this.timeoutMs = timeoutMs;
    }

    public void recordActivity(long nowMs) {
        lastActiveMs = nowMs;
    }

    /** Whether the session may soon expire without this member's knowledge. */
    public boolean hasLapsed(long nowMs) {
        return nowMs - confirmedMs > SessionTimes.leaseMs(timeoutMs);
    }

    public boolean hasTimedOut(long nowMs) {
        return nowMs - lastActiveMs > timeoutMs;
    }

    public boolean hasUnconfirmedActivity() {
        return lastActiveMs >= confirmedMs;
    }

    /** Records that the leader knows of the session's activity up to the given time. */
    void confirm(long upToMs) {
        confirmedMs = Math.max(confirmedMs, upToMs);
    }

    /** Returns false if the session is already listed for the next report. */
    public boolean markAwaitingReport() {
        boolean added = !awaitingReport;
        awaitingReport = true;
        return added;
    }

    public void markReported() {
        awaitingReport = false;
    }
}
