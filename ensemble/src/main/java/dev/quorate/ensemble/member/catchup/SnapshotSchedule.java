package dev.quorate.ensemble.member.catchup;

import dev.quorate.ensemble.zab.Entry;
import java.util.List;
import java.util.function.IntSupplier;

/**
 * When the next snapshot is due: often enough that a start is short and the log small, and seldom enough that a large
 * tree is not written again for a few changes.
 */
final class SnapshotSchedule {
    /** Where room is little, or entries are large, the log is purged up to so many times as often. */
    private static final int LOW_SPACE_FACTOR = 16;
    /** So many znodes are written to a snapshot for one entry, at most, where there is room for the log. */
    private static final int ZNODES_PER_ENTRY = 2;
    /** The log since the last snapshot takes no more than this part of the room that is left; some such logs are kept. */
    private static final int FREE_SPACE_DIVISOR = 16;
    /** What a batch of the log takes besides its entries, at most: the rest of a sector, and a mark. */
    private static final int BATCH_OVERHEAD_BYTES = 8 << 10;

    private final IntSupplier snapCount;
    private long entries;
    private long bytes;
    private long usableBytes = Long.MAX_VALUE;
    private boolean requested;
    private boolean diskLow;

    /**
     * Members that apply the same entries take their snapshots at different ones: while one of them is slower for it, a
     * quorum of others is not.
     *
     * @param random any number, another one for each member
     * @param snapCount least number of entries between two snapshots while there is much room, asked each time
     */
    SnapshotSchedule(long random, IntSupplier snapCount) {
        this.snapCount = snapCount;
        this.entries = Math.floorMod(random, snapCount.getAsInt());
    }

    void onApplied(List<Entry> batch) {
        entries += batch.size();
        bytes += BATCH_OVERHEAD_BYTES;
        for (int i = 0; i < batch.size(); i++) {
            bytes += batch.get(i).payload().size();
        }
    }

    /** The next one is due at once. */
    void request() {
        requested = true;
    }

    /**
     * How much room is left on the disk.
     *
     * @return whether it is short of room now, and was not before
     */
    boolean onFreeSpace(long usable, boolean isLow) {
        boolean becameLow = isLow && !diskLow;
        usableBytes = usable;
        diskLow = isLow;
        return becameLow;
    }

    boolean isDue(int znodes) {
        if (requested) {
            return true;
        }
        int minEntries = snapCount.getAsInt();
        boolean lowOnSpace = diskLow || bytes >= usableBytes / FREE_SPACE_DIVISOR;
        return lowOnSpace
                ? entries >= Math.max(1, minEntries / LOW_SPACE_FACTOR)
                : entries >= minEntries && entries * ZNODES_PER_ENTRY >= znodes;
    }

    /** One is being taken: the count begins anew. */
    void onSnapshotStarted() {
        entries = 0;
        bytes = 0;
        requested = false;
    }
}
