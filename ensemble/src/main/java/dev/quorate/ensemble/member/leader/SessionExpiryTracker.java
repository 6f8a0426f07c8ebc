package dev.quorate.ensemble.member.leader;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;

/**
 * The leader's knowledge of when sessions may expire, by its own monotonic time. A session expires no earlier than its
 * full timeout after the last touch that is known here, or after this leader's own start or pause.
 */
final class SessionExpiryTracker {
    /** When to look at a session next; its true deadline may have moved on since. */
    private record Check(long atMs, long sessionId) {}

    private static final class Deadline {
        long atMs;
        final int timeoutMs;
        /** Nothing was heard since its time was over. */
        boolean overdue;

        Deadline(long atMs, int timeoutMs) {
            this.atMs = atMs;
            this.timeoutMs = timeoutMs;
        }
    }

    private final Map<Long, Deadline> deadlines = new HashMap<>();
    private final PriorityQueue<Check> checks = new PriorityQueue<>(
            Comparator.comparingLong(Check::atMs).thenComparingLong(Check::sessionId));

    /** A session exists, with its full timeout ahead of it. */
    void add(long sessionId, int timeoutMs, long nowMs) {
        Deadline deadline = new Deadline(nowMs + timeoutMs, timeoutMs);
        if (deadlines.put(sessionId, deadline) == null) {
            checks.add(new Check(deadline.atMs, sessionId));
        }
    }

    void remove(long sessionId) {
        deadlines.remove(sessionId);
    }

    void touch(long sessionId, long nowMs) {
        Deadline deadline = deadlines.get(sessionId);
        if (deadline != null) {
            touch(deadline, nowMs);
        }
    }

    private static void touch(Deadline deadline, long nowMs) {
        deadline.atMs = Math.max(deadline.atMs, nowMs + deadline.timeoutMs);
        deadline.overdue = false;
    }

    /** This leader was deaf for a while: every session has its full timeout ahead of it again. */
    void touchAll(long nowMs) {
        deadlines.values().forEach(deadline -> touch(deadline, nowMs));
    }

    /** The sessions whose time is over. Each is returned again only after another full timeout. */
    List<Long> pollExpired(long nowMs) {
        List<Long> expired = new ArrayList<>();
        for (Check check = checks.peek(); check != null && check.atMs() <= nowMs; check = checks.peek()) {
            checks.poll();
            Deadline deadline = deadlines.get(check.sessionId());
            if (deadline == null) {
                continue;
            }
            if (deadline.atMs <= nowMs) {
                expired.add(check.sessionId());
                deadline.atMs = nowMs + deadline.timeoutMs;
                deadline.overdue = true;
            }
            checks.add(new Check(deadline.atMs, check.sessionId()));
        }
        return expired;
    }

    /** Whether a session whose time is over has not been heard since. */
    boolean isOverdue(long sessionId) {
        Deadline deadline = deadlines.get(sessionId);
        return deadline != null && deadline.overdue;
    }

    /** Returns the session's timeout, or 0 if the session is unknown. */
    int timeoutMs(long sessionId) {
        Deadline deadline = deadlines.get(sessionId);
        return deadline == null ? 0 : deadline.timeoutMs;
    }
}
