package dev.quorate.ensemble.zab;

/**
 * A candidate's rank in an election. Votes are ordered by recovery generation, then epoch, then last zxid, then id.
 *
 * @param currentEpoch the epoch whose history the candidate holds
 * @param lastZxid the end of that history
 * @param id the candidate's id
 */
record Vote(long currentEpoch, long lastZxid, int id) implements Comparable<Vote> {
    @Override
    public int compareTo(Vote other) {
        int recency = compareRecency(other.currentEpoch, other.lastZxid);
        return recency != 0 ? recency : Integer.compare(id, other.id);
    }

    /** Considers the last zxid too, because a recovery log entry precedes the first epoch of its generation. */
    long recoveryGeneration() {
        return recoveryGeneration(currentEpoch, lastZxid);
    }

    private static long recoveryGeneration(long epoch, long zxid) {
        return RecoveryGeneration.of(Math.max(epoch, Zxid.epoch(zxid)));
    }

    /** Compares only the histories, ignoring ids. */
    int compareRecency(long otherEpoch, long otherLastZxid) {
        long otherGeneration = recoveryGeneration(otherEpoch, otherLastZxid);
        if (recoveryGeneration() != otherGeneration) {
            return Long.compare(recoveryGeneration(), otherGeneration);
        }
        return currentEpoch != otherEpoch
                ? Long.compare(currentEpoch, otherEpoch)
                : Long.compare(lastZxid, otherLastZxid);
    }
}
