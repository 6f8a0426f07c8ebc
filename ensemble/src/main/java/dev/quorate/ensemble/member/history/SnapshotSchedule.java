package dev.quorate.ensemble.member.history;

import dev.quorate.ensemble.zab.Entry;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * Decides when the next snapshot is due: often enough to keep start-up short and the log small, but rarely enough that
 * a large tree is not rewritten for a few changes.
 */
final class SnapshotSchedule {
    /** When free space is low or the log is large, snapshots are taken up to this many times as often. */
    private static final int LOW_SPACE_FACTOR = 16;
    /** Bounds write amplification: with enough free space, snapshots write at most this many znodes per transaction. */
    private static final int ZNODES_PER_ENTRY = 2;
    /** Limits the log since the last snapshot to a fraction of the free space, because several such logs are kept. */
    private static final int FREE_SPACE_DIVISOR = 16;
    /** A log of this fraction of the free space is due however few its transactions are, or it would fill the disk. */
    private static final int URGENT_DIVISOR = 8;
    /** The most that a batch adds to the log besides its transactions: sector padding and a durability mark. */
    private static final int BATCH_OVERHEAD_BYTES = 8 << 10;

    /** A snapshot costs several fsyncs and a purge, however small the tree is. */
    private static final long MIN_SIZE_LIMIT_BYTES = 4 << 20;

    private final IntSupplier snapCount;
    private final long sizeLimitBytes;

    /** The share of the size limit by which the next snapshot comes early. It is below a half, and 0 after the first. */
    private double headStart;

    /** Unlike {@code bytes}, it excludes the estimated overhead of batches, so small writes do not reach the size limit. */
    private long payloadBytes;

    private long entries;
    private long bytes;
    private long usableBytes = Long.MAX_VALUE;
    private boolean requested;
    private boolean diskLow;

    /**
     * Starts the counts at a random offset, so that members take their snapshots at different times. While a snapshot
     * slows one member down, a quorum of the others is unaffected.
     *
     * @param random a random number
     * @param snapCount supplies the current minimum number of transactions between snapshots, given enough free space
     * @param sizeLimitKb {@code snapSizeLimitInKb}; not positive for no limit
     */
    SnapshotSchedule(long random, IntSupplier snapCount, long sizeLimitKb) {
        this.sizeLimitBytes = sizeLimitKb > 0 ? Math.max(sizeLimitKb << 10, MIN_SIZE_LIMIT_BYTES) : Long.MAX_VALUE;
        this.headStart = Math.floorMod(random, 1024) / 2048.0;
        this.snapCount = snapCount;
        this.entries = Math.floorMod(random, snapCount.getAsInt());
    }

    void onApplied(List<Entry> batch) {
        entries += batch.size();
        bytes += BATCH_OVERHEAD_BYTES;
        for (int i = 0; i < batch.size(); i++) {
            int size = batch.get(i).payload().size();
            bytes += size;
            payloadBytes += size;
        }
    }

    /** Makes the next snapshot due immediately. */
    void request() {
        requested = true;
    }

    /** Records the free space, and returns whether it has just become low. */
    boolean onFreeSpace(long usable, boolean isLow) {
        boolean becameLow = isLow && !diskLow;
        usableBytes = usable;
        diskLow = isLow;
        return becameLow;
    }

    boolean isDue(int znodes, long treeBytes) {
        // Waiting for a log as large as the tree bounds the bytes that snapshots write by those of the log.
        if (payloadBytes >= Math.max(sizeLimitBytes, treeBytes) * (1 - headStart)) {
            return true;
        }
        if (requested || (!diskLow && bytes > usableBytes / URGENT_DIVISOR)) {
            return true;
        }
        int minEntries = snapCount.getAsInt();
        boolean lowOnSpace = diskLow || bytes >= usableBytes / FREE_SPACE_DIVISOR;
        return lowOnSpace
                ? entries >= Math.max(1, minEntries / LOW_SPACE_FACTOR)
                : entries >= minEntries && entries * ZNODES_PER_ENTRY >= znodes;
    }

    void onSnapshotStarted() {
        entries = 0;
        bytes = 0;
        payloadBytes = 0;
        headStart = 0;
        requested = false;
    }
}
