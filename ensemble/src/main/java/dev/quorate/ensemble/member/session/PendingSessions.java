package dev.quorate.ensemble.member.session;

import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.Map;

/**
 * Tracks the sessions for which the leader has ordered a transaction of one kind, and has not yet applied it.
 */
final class PendingSessions {
    private record Ordered(long number, long sessionId) {}

    private final ArrayDeque<Ordered> inFlight = new ArrayDeque<>();
    private final Map<Long, Integer> counts = new HashMap<>();
    private long ordered;
    private long applied;

    /**
     * Called for every ordered transaction.
     *
     * @param sessionId its session if it is of that kind, otherwise 0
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

    boolean isEmpty() {
        return counts.isEmpty();
    }

    boolean contains(long sessionId) {
        return counts.containsKey(sessionId);
    }
}
