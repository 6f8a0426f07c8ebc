package dev.quorate.ensemble.metrics;

import java.util.concurrent.atomic.AtomicLong;

/** The last, lowest and highest of a series of values that are not negative. Any thread may record and read. */
public final class Range {
    /** Reported while the series is empty, as in ZooKeeper. */
    public static final long NONE = -1;

    private final AtomicLong last = new AtomicLong(NONE);
    private final AtomicLong min = new AtomicLong(Long.MAX_VALUE);
    private final AtomicLong max = new AtomicLong(NONE);

    public void record(long value) {
        last.setOpaque(value);
        if (value > max.get()) {
            max.accumulateAndGet(value, Math::max);
        }
        if (value < min.get()) {
            min.accumulateAndGet(value, Math::min);
        }
    }

    public void reset() {
        last.set(NONE);
        min.set(Long.MAX_VALUE);
        max.set(NONE);
    }

    public long last() {
        return last.get();
    }

    public long min() {
        long lowest = min.get();
        return lowest == Long.MAX_VALUE ? NONE : lowest;
    }

    public long max() {
        return max.get();
    }
}
