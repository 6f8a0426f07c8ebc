package dev.quorate.ensemble.zab;

/**
 * How recent a member's history is. The order decides elections: by era, then by epoch, by the last zxid, and by id.
 *
 * @param currentEpoch the epoch whose history it holds
 * @param lastZxid the end of that history
 * @param id the member
 */
record Vote(long currentEpoch, long lastZxid, int id) implements Comparable<Vote> {
    @Override
    public int compareTo(Vote other) {
        int recency = compareRecency(other.currentEpoch, other.lastZxid);
        return recency != 0 ? recency : Integer.compare(id, other.id);
    }

    /** Of the history: its entries may have begun an era before any epoch of that was established. */
    long era() {
        return era(currentEpoch, lastZxid);
    }

    private static long era(long epoch, long zxid) {
        return RecoveryGeneration.of(Math.max(epoch, Zxid.epoch(zxid)));
    }

    /** Compares the histories alone. */
    int compareRecency(long otherEpoch, long otherLastZxid) {
        long otherEra = era(otherEpoch, otherLastZxid);
        if (era() != otherEra) {
            return Long.compare(era(), otherEra);
        }
        return currentEpoch != otherEpoch
                ? Long.compare(currentEpoch, otherEpoch)
                : Long.compare(lastZxid, otherLastZxid);
    }
}
