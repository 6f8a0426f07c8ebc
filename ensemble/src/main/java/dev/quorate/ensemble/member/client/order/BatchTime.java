package dev.quorate.ensemble.member.client.order;

/**
 * The time that requests use. Reading the clock would be a noticeable part of a read's cost, so the loop sets this value
 * at each tick and whenever requests arrive.
 */
public final class BatchTime {
    private long nowMs;

    public long nowMs() {
        return nowMs;
    }

    /** Returns its argument. */
    public long set(long monotonicMs) {
        nowMs = monotonicMs;
        return nowMs;
    }
}
