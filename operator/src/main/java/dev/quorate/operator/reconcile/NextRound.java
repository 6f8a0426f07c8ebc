package dev.quorate.operator.reconcile;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * When an Ensemble is reconciled again if no event comes first.
 *
 * @param pollAfter when its members get an additional poll, or null for none
 */
record NextRound(Duration delay, @Nullable Duration pollAfter) {
    /** The delay that gives the caches time to catch up. */
    static final Duration CACHE_DELAY = Duration.ofMillis(100);

    /** The delay while a new operator waits for its first polls. A report ends it, but a failure does not. */
    static final Duration FIRST_REPORTS_DELAY = Duration.ofMillis(500);

    /** The delay before a failed role label is retried. */
    private static final Duration LABEL_RETRY = Duration.ofSeconds(1);

    /** The delay that gives the members time to answer a poll. */
    private static final Duration POLL_DELAY = Duration.ofSeconds(1);

    /** The longest delay while a rollout updates or checks the ensemble. */
    private static final Duration WATCHED_DELAY = Duration.ofSeconds(2);

    /**
     * @param afterStep the delay that the step's outcome asks for
     * @param labeled whether all role labels were written
     * @param watched whether a rollout updates or checks the ensemble
     * @param agingReport whether a member's report was too old for some steps
     * @param written false if the status must be written again
     */
    static NextRound of(Duration afterStep, boolean labeled, boolean watched, boolean agingReport, boolean written) {
        Duration delay = labeled ? afterStep : min(afterStep, LABEL_RETRY);
        if (watched) {
            delay = min(delay, WATCHED_DELAY);
        }
        Duration pollAfter = null;
        if (agingReport) {
            pollAfter = Duration.ZERO;
            delay = min(delay, POLL_DELAY);
        } else if (delay.compareTo(WATCHED_DELAY) > 0) {
            // Otherwise the next reconciliation would often find aging reports, and have to be repeated.
            pollAfter = delay.minus(POLL_DELAY);
        }
        return new NextRound(written ? delay : min(delay, CACHE_DELAY), pollAfter);
    }

    /** Returns the delay, or the time that the caches need if that is longer. */
    static Duration afterCaches(Duration delay) {
        return delay.compareTo(CACHE_DELAY) > 0 ? delay : CACHE_DELAY;
    }

    private static Duration min(Duration one, Duration other) {
        return one.compareTo(other) < 0 ? one : other;
    }
}
