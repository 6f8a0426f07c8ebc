package dev.quorate.ensemble.member.session;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * Selects the active sessions that a leader names to a learner before a heartbeat.
 *
 * <p>Invariant: once a quorum has answered a heartbeat, a quorum knows of all earlier activity, to within {@link
 * SessionTimes#RELAY_INTERVAL_MS}.
 */
final class ActivityRelay {
    private record Activity(long number, long atMs, long sessionId) {}

    private record Sent(long link, long number) {}

    private final ArrayDeque<Activity> unconfirmed = new ArrayDeque<>();
    private final Map<Integer, Sent> sent = new HashMap<>();
    private final Set<Long> namedInInterval = new HashSet<>();
    private long intervalEndMs = Long.MIN_VALUE;
    private long lastNumber;

    void onActive(long sessionId, long nowMs) {
        if (nowMs >= intervalEndMs) {
            intervalEndMs = nowMs + SessionTimes.RELAY_INTERVAL_MS;
            namedInInterval.clear();
        }
        if (namedInInterval.add(sessionId)) {
            unconfirmed.add(new Activity(++lastNumber, nowMs, sessionId));
        }
    }

    /** A quorum has answered the heartbeat that was sent at this time. */
    void onConfirmed(long quorumHeardMs) {
        while (!unconfirmed.isEmpty() && unconfirmed.element().atMs() < quorumHeardMs) {
            unconfirmed.remove();
        }
    }

    /** Returns the unconfirmed activity that was not sent on this link yet. */
    List<Long> takeUnsent(int learner, long link) {
        Sent before = sent.put(learner, new Sent(link, lastNumber));
        long sentNumber = before != null && before.link() == link ? before.number() : 0;
        List<Long> sessions = new ArrayList<>();
        for (Activity activity : unconfirmed.reversed()) {
            if (activity.number() <= sentNumber) {
                break;
            }
            sessions.add(activity.sessionId());
        }
        return sessions;
    }
}
