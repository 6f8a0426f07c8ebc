package dev.quorate.ensemble.member.session;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.PriorityQueue;
import java.util.function.LongUnaryOperator;

/**
 * Tracks session deadlines on the leader's monotonic clock. A session expires no earlier than its full timeout after
 * its last known touch, and later if its member does not confirm the silence.
 */
final class SessionExpiryTracker {
    /** When to check a session next. It is at most one timeout ahead, so no touch moves a deadline before it. */
    private record Check(long atMs, long sessionId) {}

    /** Tells whether a session's member has confirmed that the client, last known to be active then, has given up. */
    interface Confirmation {
        boolean isGiven(long sessionId, long activeMs);
    }

    private static final class Deadline {
        long atMs;
        /** At least one timeout before {@link #atMs}, which a new leader may have had to put off. */
        long silentSinceMs;

        final int timeoutMs;
        /** The session has timed out and has not been touched since. */
        boolean overdue;
        /** The session expires so much later, unless its client is heard from. */
        long graceMs;

        Deadline(int timeoutMs, long nowMs) {
            this.timeoutMs = timeoutMs;
            restart(nowMs);
        }

        void restart(long nowMs) {
            silentSinceMs = nowMs;
            atMs = nowMs + timeoutMs;
            overdue = false;
        }

        long expiryMs() {
            return atMs + graceMs;
        }

        long unconfirmedExpiryMs() {
            return silentSinceMs + SessionTimes.unconfirmedTimeoutMs(timeoutMs);
        }
    }

    private final Map<Long, Deadline> deadlines = new HashMap<>();
    private final PriorityQueue<Check> checks =
            new PriorityQueue<>(Comparator.comparingLong(Check::atMs).thenComparingLong(Check::sessionId));

    private final Confirmation confirmation;
    private final long recheckMs;

    /** @param recheckMs the interval at which a missing confirmation may arrive */
    SessionExpiryTracker(Confirmation confirmation, long recheckMs) {
        this.confirmation = confirmation;
        this.recheckMs = recheckMs;
    }

    /** Starts tracking a session and gives it its full timeout. */
    void add(long sessionId, int timeoutMs, long nowMs) {
        Deadline deadline = new Deadline(timeoutMs, nowMs);
        if (deadlines.put(sessionId, deadline) == null) {
            checks.add(new Check(deadline.atMs, sessionId));
        }
    }

    /** Postpones the expiry of a session until its client is heard from, but at most by this time. */
    void grantGrace(long sessionId, long graceMs) {
        Deadline deadline = deadlines.get(sessionId);
        if (deadline != null) {
            deadline.graceMs = graceMs;
        }
    }

    void remove(long sessionId) {
        deadlines.remove(sessionId);
    }

    void touch(long sessionId, long nowMs) {
        Deadline deadline = deadlines.get(sessionId);
        if (deadline != null) {
            deadline.graceMs = 0;
            deadline.restart(Math.max(deadline.silentSinceMs, nowMs));
        }
    }

    /**
     * Makes up for a time in which the leader could not receive touches. A client needs a third of its timeout to
     * reconnect, so postponing a later expiry would only keep a dead client's locks.
     */
    void postponeNearExpiries(long byMs, long nowMs) {
        for (Deadline deadline : deadlines.values()) {
            if (deadline.atMs - nowMs <= SessionTimes.reconnectMs(deadline.timeoutMs)) {
                deadline.atMs = Math.min(deadline.atMs + byMs, nowMs + deadline.timeoutMs);
                deadline.silentSinceMs = Math.min(deadline.silentSinceMs + byMs, nowMs);
            }
            deadline.overdue = false;
        }
    }

    void renewAll(long nowMs) {
        for (Deadline deadline : deadlines.values()) {
            deadline.restart(nowMs);
        }
    }

    /** Brings each expiry forward to one timeout after the session's silence began, but not before {@code earliestMs}. */
    void deductSilence(LongUnaryOperator silentMsOfSession, long earliestMs, long nowMs) {
        checks.clear();
        deadlines.forEach((sessionId, deadline) -> {
            long dueMs = nowMs + deadline.timeoutMs - silentMsOfSession.applyAsLong(sessionId);
            if (!deadline.overdue) {
                deadline.silentSinceMs = Math.min(deadline.silentSinceMs, dueMs - deadline.timeoutMs);
                deadline.atMs = Math.min(deadline.atMs, Math.max(dueMs, earliestMs - deadline.graceMs));
            }
            checks.add(new Check(deadline.atMs, sessionId));
        });
    }

    /** Returns the sessions that have timed out. A session is returned again only after another full timeout. */
    List<Long> pollExpired(long nowMs) {
        List<Long> expired = new ArrayList<>();
        for (Check check = checks.peek(); check != null && check.atMs() <= nowMs; check = checks.peek()) {
            checks.poll();
            Deadline deadline = deadlines.get(check.sessionId());
            if (deadline == null) {
                continue;
            }
            if (deadline.expiryMs() <= nowMs) {
                if (nowMs < deadline.unconfirmedExpiryMs()
                        && !confirmation.isGiven(check.sessionId(), deadline.silentSinceMs)) {
                    checks.add(
                            new Check(Math.min(nowMs + recheckMs, deadline.unconfirmedExpiryMs()), check.sessionId()));
                    continue;
                }
                expired.add(check.sessionId());
                deadline.restart(nowMs);
                deadline.graceMs = 0;
                deadline.overdue = true;
            }
            checks.add(new Check(Math.min(deadline.expiryMs(), nowMs + deadline.timeoutMs), check.sessionId()));
        }
        return expired;
    }

    /** Returns when {@link #pollExpired} may next find a session. */
    long nextCheckMs() {
        Check next = checks.peek();
        return next == null ? Long.MAX_VALUE : next.atMs();
    }

    /** Whether the session has timed out and has not been touched since. */
    boolean isOverdue(long sessionId) {
        Deadline deadline = deadlines.get(sessionId);
        return deadline != null && deadline.overdue;
    }

    /** Returns the session's timeout, or 0 if the session is unknown. */
    int timeoutMs(long sessionId) {
        Deadline deadline = deadlines.get(sessionId);
        return deadline == null ? 0 : deadline.timeoutMs;
    }

    OptionalLong deadlineMs(long sessionId) {
        Deadline deadline = deadlines.get(sessionId);
        return deadline == null ? OptionalLong.empty() : OptionalLong.of(deadline.expiryMs());
    }
}
