package dev.quorate.ensemble.metrics;

/**
 * Summarizes a series of counts by their number, sum, minimum and maximum. {@link #addToLatest} increases the last
 * count, for a caller that learns it piece by piece. Any thread may record and read.
 */
public final class Tally {
    private long samples;
    private long sum;
    private long latest;
    private long minBeforeLatest = Long.MAX_VALUE;
    private long max;

    /** All values are 0 while the series is empty. */
    public record Values(long samples, long sum, long min, long max) {}

    public synchronized void record(long count) {
        if (samples > 0) {
            minBeforeLatest = Math.min(minBeforeLatest, latest);
        }
        samples++;
        latest = 0;
        addToLatest(count);
    }

    public synchronized void addToLatest(long count) {
        latest += count;
        sum += count;
        max = Math.max(max, latest);
    }

    public synchronized Values values() {
        return new Values(samples, sum, Math.min(minBeforeLatest, latest), max);
    }
}
