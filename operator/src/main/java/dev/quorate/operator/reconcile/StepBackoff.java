package dev.quorate.operator.reconcile;

import dev.quorate.operator.reconcile.StepRunner.Outcome;
import java.time.Duration;

/**
 * Slows down a step that one Ensemble repeats. A step that had an effect is not planned again, so a repetition means that
 * the view is stale. Any event still triggers a reconciliation at once, and another step starts without a delay.
 */
public final class StepBackoff {
    private static final Duration FIRST_DELAY = Duration.ofMillis(100);
    private static final Duration MAX_DELAY = Duration.ofSeconds(10);
    private static final Duration RECHECK = Duration.ofSeconds(1);

    private String lastStep = "";
    private Duration delay = Duration.ZERO;
    private boolean recheck;

    /** Shortens the next long wait. A failed write may have stored a status that the next reconciliation does not see. */
    void recheckAfterNext() {
        recheck = true;
    }

    /** Returns the delay until the next reconciliation. Waits and refusals keep theirs, because no event may end them. */
    Duration next(Outcome outcome) {
        String step = outcome.isIdle() || outcome.problem().isPresent()
                ? ""
                : outcome.decision().rule() + " " + outcome.decision().step().summary();
        delay = step.isEmpty() || !step.equals(lastStep)
                ? Duration.ZERO
                : Duration.ofMillis(Math.clamp(2 * delay.toMillis(), FIRST_DELAY.toMillis(), MAX_DELAY.toMillis()));
        lastStep = step;
        Duration wanted = outcome.next();
        if (recheck && wanted.compareTo(RECHECK) > 0) {
            recheck = false;
            wanted = RECHECK;
        }
        return delay.compareTo(wanted) > 0 ? delay : wanted;
    }
}
