package dev.quorate.ensemble.zab;

/**
 * Operations on zxids. A zxid is a {@code long} with the epoch in the upper 32 bits and a counter in the lower 32.
 * Epochs stay below 2³¹, so zxids can be compared as signed values.
 */
public final class Zxid {
    /** The position before the first log entry. */
    public static final long NONE = 0;

    /** The largest counter within an epoch. */
    public static final long MAX_COUNTER = 0xFFFFFFFFL;

    private Zxid() {}

    public static long of(long epoch, long counter) {
        return (epoch << 32) | counter;
    }

    public static long epoch(long zxid) {
        return zxid >>> 32;
    }

    public static long counter(long zxid) {
        return zxid & MAX_COUNTER;
    }

    /** Returns whether {@code next} can directly follow {@code last}: the next counter, or a later epoch's first. */
    public static boolean follows(long last, long next) {
        return epoch(next) == epoch(last) ? next == last + 1 : epoch(next) > epoch(last) && counter(next) == 1;
    }

    /** Formats a zxid in hexadecimal, such as {@code 0x100000003}. */
    public static String text(long zxid) {
        return "0x" + Long.toHexString(zxid);
    }
}
