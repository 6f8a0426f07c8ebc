package dev.quorate.ensemble.storage.io;

import java.util.function.LongSupplier;

/**
 * The settings with which a member opens its data directory.
 *
 * @param dataDir the directory for the epoch file and the snapshots
 * @param dataLogDir the directory for the log; may equal {@code dataDir}
 * @param memberId this member's id, positive
 * @param clusterId the configured cluster id; empty if it is derived from the initial members
 * @param pvcUid the UID of the PVC that holds the data; empty if there is none
 * @param ensembleBootstrapped true if the ensemble is known to exist, so that an empty disk must not bootstrap a new
 *     one
 * @param random the source of incarnations and segment salts
 */
public record StorageSettings(
        String dataDir,
        String dataLogDir,
        int memberId,
        String clusterId,
        String pvcUid,
        boolean ensembleBootstrapped,
        Limits limits,
        LongSupplier random) {

    /**
     * Sizes and retention limits. All of them may change between restarts.
     *
     * @param segmentBytes the size at which a new log segment is started
     * @param allocateBytes the step in which a segment is preallocated; a multiple of the sector size
     * @param sectorBytes the disk's atomic write unit, to which batches are aligned; a power of two, at least 512
     * @param batchBytes the approximate maximum number of log bytes per fsync
     * @param snapshotsKept the number of snapshots to retain, at least 1
     * @param logKeptBytes the minimum amount of log to retain, so that a returning learner can catch up without a
     *     snapshot
     * @param reserveBytes the free space below which the disk counts as low on space; 0 for no reserve
     * @param logRetentionMs the period for which the tree can be rebuilt from the retained files; 0 for no minimum
     */
    public record Limits(
            long segmentBytes,
            int allocateBytes,
            int sectorBytes,
            int batchBytes,
            int snapshotsKept,
            long logKeptBytes,
            long reserveBytes,
            long logRetentionMs) {
        public static final Limits DEFAULT = new Limits(64 << 20, 1 << 20, 4096, 2 << 20, 3, 64 << 20, 64 << 20);

        /** Creates limits without a retention period. */
        public Limits(
                long segmentBytes,
                int allocateBytes,
                int sectorBytes,
                int batchBytes,
                int snapshotsKept,
                long logKeptBytes,
                long reserveBytes) {
            this(segmentBytes, allocateBytes, sectorBytes, batchBytes, snapshotsKept, logKeptBytes, reserveBytes, 0);
        }

        public Limits {
            if (Integer.bitCount(sectorBytes) != 1
                    || sectorBytes < 512
                    || allocateBytes % sectorBytes != 0
                    || segmentBytes < sectorBytes
                    || batchBytes < 1
                    || snapshotsKept < 1
                    || reserveBytes < 0) {
                throw new IllegalArgumentException("Invalid storage limits: segmentBytes=" + segmentBytes
                        + ", allocateBytes=" + allocateBytes + ", sectorBytes=" + sectorBytes + ", batchBytes="
                        + batchBytes + ", snapshotsKept=" + snapshotsKept + ", reserveBytes=" + reserveBytes);
            }
        }
    }
}
