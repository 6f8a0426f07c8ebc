package dev.quorate.ensemble.offline;

import dev.quorate.ensemble.zab.Zxid;

/** Chooses the epoch in which a restored ensemble starts. */
final class RestoreEpoch {
    /** A recovery generation is the part of an epoch above these bits. */
    private static final int GENERATION_BITS = 24;
    /** Each forced recovery of the original ensemble since the backup has used one generation. */
    private static final long SKIPPED_GENERATIONS = 4;
    /** Clients compare zxids as signed numbers, so epochs stay below 2³¹. */
    private static final long EPOCH_LIMIT = 1L << 31;

    private RestoreEpoch() {}

    /**
     * Returns an epoch that the original ensemble cannot have reached, so that its clients are admitted. It lies in the
     * first half of its generation, which leaves the rest for elections.
     *
     * @param random makes it unlikely that two restores use the same zxids
     */
    static long after(long epoch, long random) throws DataConflictException {
        long generation = (epoch >>> GENERATION_BITS) + SKIPPED_GENERATIONS;
        long first = Math.min(generation << GENERATION_BITS, (epoch + 1 + EPOCH_LIMIT) / 2);
        long span = Math.min(1L << (GENERATION_BITS - 1), (EPOCH_LIMIT - first) / 2);
        if (span < 1) {
            throw new DataConflictException("No zxids are left after epoch " + Zxid.text(epoch));
        }
        return first + Math.floorMod(random, span);
    }
}
