package dev.quorate.ensemble.zab;

/** The time of the current step, as supplied by the caller of {@link Peer#step}. It never decreases. */
final class StepTime {
    private long nowMs;

    long nowMs() {
        return nowMs;
    }

    void startAt(long startMs) {
        nowMs = startMs;
    }

    /** Advances to the time of a new step, and returns the milliseconds since the previous step. */
    long advanceTo(long stepMs) {
        long elapsedMs = Math.max(0, stepMs - nowMs);
        nowMs += elapsedMs;
        return elapsedMs;
    }
}
