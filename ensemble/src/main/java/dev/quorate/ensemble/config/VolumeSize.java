package dev.quorate.ensemble.config;

import dev.quorate.ensemble.storage.io.StorageSettings;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Scales the sizes of the storage down to a small volume, on which the defaults would leave no space for data.
 *
 * @param bytes the size of the smaller one of the member's volumes
 */
record VolumeSize(long bytes) {
    private static final int RESERVE_DIVISOR = 4;
    /** A purge frees only whole segments, so the volume must hold many of them. */
    private static final int SEGMENT_DIVISOR = 16;

    private static final int SEGMENT_STEP_BYTES = 64 << 10;

    static VolumeSize of(Path dataDir, Path dataLogDir) {
        return new VolumeSize(Math.min(totalBytes(dataDir), totalBytes(dataLogDir)));
    }

    /** The directory need not exist yet. A volume that reports no size counts as large. */
    private static long totalBytes(Path dir) {
        Path existing = dir.toAbsolutePath();
        while (!Files.exists(existing) && existing.getParent() != null) {
            existing = existing.getParent();
        }
        long bytes = existing.toFile().getTotalSpace();
        return bytes > 0 ? bytes : Long.MAX_VALUE;
    }

    /** Returns the default of {@code quorate.diskReserveBytes}. */
    long reserveBytes() {
        return Math.min(StorageSettings.Limits.DEFAULT.reserveBytes(), bytes / RESERVE_DIVISOR);
    }

    StorageSettings.Limits limits(int snapshotsKept, long reserveBytes, long logRetentionMs) {
        var defaults = StorageSettings.Limits.DEFAULT;
        long shareBytes = Math.max(1, bytes / SEGMENT_DIVISOR / SEGMENT_STEP_BYTES) * SEGMENT_STEP_BYTES;
        return new StorageSettings.Limits(
                Math.min(defaults.segmentBytes(), shareBytes),
                (int) Math.min(defaults.allocateBytes(), shareBytes),
                defaults.sectorBytes(),
                defaults.batchBytes(),
                snapshotsKept,
                Math.min(defaults.logKeptBytes(), shareBytes),
                reserveBytes,
                logRetentionMs);
    }
}
