package dev.quorate.ensemble.member.session;

import java.util.HashMap;
import java.util.Map;

/**
 * Tracks for which time a leader has all session reports of each learner, on the leader's clock.
 *
 * <p>A report may have been stuck in the network, so its arrival proves nothing. But links keep their order: a report
 * that follows the answer to a heartbeat was sent after that heartbeat.
 */
final class ReportCoverage {
    static final long NEVER = Long.MIN_VALUE / 2;

    private static final class OfLink {
        final long link;
        /** The heartbeat whose answer is awaited, or 0. */
        long round;

        long roundSentMs;
        long answeredMs = NEVER;
        long reportedMs = NEVER;

        OfLink(long link) {
            this.link = link;
        }
    }

    private final Map<Integer, OfLink> learners = new HashMap<>();

    void onHeartbeat(int learner, long link, long round, long nowMs) {
        OfLink known = of(learner, link);
        if (known.round == 0) {
            known.round = round;
            known.roundSentMs = nowMs;
        }
    }

    void onAnswer(int learner, long link, long round) {
        OfLink known = of(learner, link);
        if (known.round != 0 && round >= known.round) {
            known.round = 0;
            known.answeredMs = known.roundSentMs;
        }
    }

    void onReport(int learner, long link) {
        OfLink known = of(learner, link);
        known.reportedMs = known.answeredMs;
    }

    /** Returns the time up to which the learner has reported all activity on this link, or {@link #NEVER}. */
    long reportedUntilMs(int learner, long link) {
        OfLink known = learners.get(learner);
        return known == null || known.link != link ? NEVER : known.reportedMs;
    }

    private OfLink of(int learner, long link) {
        OfLink known = learners.get(learner);
        if (known == null || known.link != link) {
            known = new OfLink(link);
            learners.put(learner, known);
        }
        return known;
    }
}
