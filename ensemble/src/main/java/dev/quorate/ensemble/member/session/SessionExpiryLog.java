package dev.quorate.ensemble.member.session;

import dev.quorate.ensemble.zab.Deadline;
import org.slf4j.Logger;

/** Logs the sessions that the leader expires. When many expire at once, it names the first few and counts the rest. */
public final class SessionExpiryLog {
    static final int MAX_LINES_PER_WINDOW = 10;
    static final long WINDOW_MS = 10_000;

    private final Logger log;
    private long windowStartedMs;
    /** The number of sessions expired in the current window; 0 if no window is open. */
    private long expired;

    public SessionExpiryLog(Logger log) {
        this.log = log;
    }

    void onExpiring(long sessionId, int timeoutMs, long nowMs) {
        tick(nowMs);
        if (expired == 0) {
            windowStartedMs = nowMs;
        }
        expired++;
        if (expired <= MAX_LINES_PER_WINDOW) {
            log.info("Expiring session 0x{}: timeout of {} ms exceeded", Long.toHexString(sessionId), timeoutMs);
        }
    }

    /** Closes the window when its time is up, and logs the summary if there is one. */
    public void tick(long nowMs) {
        if (expired == 0 || nowMs - windowStartedMs < WINDOW_MS) {
            return;
        }
        if (expired > MAX_LINES_PER_WINDOW) {
            log.info(
                    "Expired {} more sessions in the last {} ms",
                    expired - MAX_LINES_PER_WINDOW,
                    nowMs - windowStartedMs);
        }
        expired = 0;
    }

    public long nextTickMs() {
        return expired == 0 ? Deadline.NEVER : windowStartedMs + WINDOW_MS;
    }
}
