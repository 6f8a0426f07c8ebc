package dev.quorate.ensemble.member.leader;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the sessions that clients are resuming: the leader has ordered their {@code AttachSession} transaction but not
 * yet applied it. Such a session must not expire, because its close would directly follow the transaction that tells
 * the client that the session is alive.
 */
final class PendingAttachments {
    private record Ordered(long number, long sessionId) {}

    private final ArrayDeque<Ordered> inFlight = new ArrayDeque<>();
    private final Map<Long, Integer> counts = new HashMap<>();
    private long ordered;
    private long applied;

    /**
     * Called for every ordered transaction.
     *
     * @param sessionId the session that it attaches, or 0
     */
    void onOrdered(long sessionId) {
        ordered++;
        if (sessionId != 0) {
            inFlight.add(new Ordered(ordered, sessionId));
            counts.merge(sessionId, 1, Integer::sum);
        }
    }

    /** Called for every applied transaction, in the same order. */
    void onApplied() {
        applied++;
        for (Ordered next = inFlight.peek(); next != null && next.number() <= applied; next = inFlight.peek()) {
            inFlight.poll();
            counts.computeIfPresent(next.sessionId(), (session, count) -> count == 1 ? null : count - 1);
        }
    }

    boolean contains(long sessionId) {
        return counts.containsKey(sessionId);
    }
}
