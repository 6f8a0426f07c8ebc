package dev.quorate.ensemble.net.peer;

/**
 * Decides from when a link's silence justifies a {@link LinkReplacement}. A peer that lacks CPU time is silent again and
 * again, and each connection beside the link would slow it down further.
 *
 * <p>Invariant: a link that has just ended a silence by itself may be silent for twice as long. It counts in peer timeouts.
 */
final class SilenceTolerance {
    private final long memoryMs;
    private int periods;
    private int toleratedPeriods;
    private long endedMs;

    /** @param memoryMs for how long a silence counts as recent */
    SilenceTolerance(long memoryMs) {
        this.memoryMs = memoryMs;
    }

    /** Counts a further period of the silence, and returns whether that is too long. */
    boolean onSilence(long nowMs) {
        if (periods == 0 && nowMs - endedMs > memoryMs) {
            toleratedPeriods = 0;
        }
        return ++periods > toleratedPeriods;
    }

    void onSilenceEnded(long nowMs) {
        toleratedPeriods = 2 * periods;
        periods = 0;
        endedMs = nowMs;
    }
}
