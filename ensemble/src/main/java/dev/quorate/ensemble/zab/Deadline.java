package dev.quorate.ensemble.zab;

/**
 * The times that a {@code nextTickMs} method returns, on the monotonic clock. A class with work on a tick has such a
 * method beside it, which says when that work is next due if no input arrives. A time that is too early only costs CPU.
 */
public final class Deadline {
    /** Work is in progress, and needs every tick. */
    public static final long NOW = Long.MIN_VALUE;

    public static final long NEVER = Long.MAX_VALUE;

    private Deadline() {}

    public static long nowIf(boolean inProgress) {
        return inProgress ? NOW : NEVER;
    }

    public static long earliest(long... deadlinesMs) {
        long earliestMs = NEVER;
        for (long deadlineMs : deadlinesMs) {
            earliestMs = Math.min(earliestMs, deadlineMs);
        }
        return earliestMs;
    }
}
