package dev.quorate.ensemble.metrics;

import java.util.Arrays;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicLongArray;

/**
 * A distribution of durations in nanoseconds. Recording takes no lock and allocates nothing, and any thread may record
 * and read.
 *
 * <p>Each power of two has four buckets, so a quantile is at most 25% too high. A bucket that contains one of
 * {@link #BOUNDS_NS} is split there into two slots, so the counts for those bounds are exact. HdrHistogram's are
 * up to 5% off at this size, which counts because each tenant has one.
 */
public final class Histogram {
    /** The upper bounds of {@link #cumulativeCounts}, from 100 microseconds to 60 seconds. No two share a bucket. */
    public static final List<Long> BOUNDS_NS = List.of(
            100_000L,
            250_000L,
            500_000L,
            1_000_000L,
            2_500_000L,
            5_000_000L,
            10_000_000L,
            25_000_000L,
            50_000_000L,
            100_000_000L,
            250_000_000L,
            500_000_000L,
            1_000_000_000L,
            2_500_000_000L,
            5_000_000_000L,
            10_000_000_000L,
            30_000_000_000L,
            60_000_000_000L);

    private static final int STEPS_BITS = 2;
    private static final int STEPS = 1 << STEPS_BITS;
    private static final int BUCKETS = 64 * STEPS;
    private static final int SLOTS = 2 * BUCKETS;

    /** For each bucket, the largest value that its lower slot counts. */
    private static final long[] SPLIT_NS = new long[BUCKETS];

    static {
        Arrays.fill(SPLIT_NS, Long.MAX_VALUE);
        for (long boundNs : BOUNDS_NS) {
            SPLIT_NS[bucket(boundNs)] = boundNs;
        }
    }

    private final AtomicLongArray slots = new AtomicLongArray(SLOTS);
    private final AtomicLong sum = new AtomicLong();
    private final AtomicLong max = new AtomicLong();
    private final AtomicLong min = new AtomicLong(Long.MAX_VALUE);

    /** Records one duration. A negative duration counts as 0. */
    public void record(long ns) {
        record(ns, 1);
    }

    /** Records the same duration several times. */
    public void record(long ns, int times) {
        long value = Math.max(0, ns);
        slots.getAndAdd(slot(value), times);
        sum.getAndAdd(value * times);
        if (value > max.get()) {
            max.accumulateAndGet(value, Math::max);
        }
        if (value < min.get()) {
            min.accumulateAndGet(value, Math::min);
        }
    }

    /** Returns the number of recorded durations. */
    public long count() {
        long count = 0;
        for (int slot = 0; slot < SLOTS; slot++) {
            count += slots.get(slot);
        }
        return count;
    }

    /**
     * Returns the number of durations at or below each of {@link #BOUNDS_NS}, followed by the total. The counts never
     * decrease along the array, even while other threads record.
     */
    public long[] cumulativeCounts() {
        var counts = new long[BOUNDS_NS.size() + 1];
        long count = 0;
        int slot = 0;
        for (int i = 0; i < counts.length; i++) {
            int lastSlot = i < BOUNDS_NS.size() ? slot(BOUNDS_NS.get(i)) : SLOTS - 1;
            while (slot <= lastSlot) {
                count += slots.get(slot++);
            }
            counts[i] = count;
        }
        return counts;
    }

    /** Returns the sum of all durations. */
    public long sum() {
        return sum.get();
    }

    /** Returns the longest duration, or 0 if the histogram is empty. */
    public long max() {
        return max.get();
    }

    /** Returns the shortest duration, or 0 if the histogram is empty. */
    public long min() {
        long smallest = min.get();
        return smallest == Long.MAX_VALUE ? 0 : smallest;
    }

    /**
     * Returns the upper bound of the bucket that holds a quantile, capped at {@link #max}.
     *
     * @param fraction between 0 and 1
     */
    public long quantile(double fraction) {
        long rank = (long) Math.ceil(fraction * count());
        long count = 0;
        for (int slot = 0; slot < SLOTS; slot++) {
            count += slots.get(slot);
            if (count >= rank && count > 0) {
                return Math.min(max(), upperBound(slot / 2));
            }
        }
        return max();
    }

    private static int slot(long value) {
        int bucket = bucket(value);
        return 2 * bucket + (value > SPLIT_NS[bucket] ? 1 : 0);
    }

    private static int bucket(long value) {
        if (value < STEPS) {
            return (int) value;
        }
        int exponent = 63 - Long.numberOfLeadingZeros(value);
        int step = (int) (value >>> (exponent - STEPS_BITS)) & (STEPS - 1);
        return ((exponent - STEPS_BITS + 1) << STEPS_BITS) + step;
    }

    private static long upperBound(int bucket) {
        if (bucket < STEPS) {
            return bucket;
        }
        int shift = (bucket >>> STEPS_BITS) - 1;
        return ((long) (STEPS + (bucket & (STEPS - 1)) + 1) << shift) - 1;
    }
}
