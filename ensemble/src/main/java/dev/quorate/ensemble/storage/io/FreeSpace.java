package dev.quorate.ensemble.storage.io;

import java.io.IOException;

/**
 * Tracks the free space of the data and log directories. Space is low when it falls below the reserve, which is kept
 * for the work that frees space again. To avoid flapping, it stays low until it reaches 1.25 times the reserve.
 */
public final class FreeSpace {
    /** A refresh costs a system call, so one is due only after this fraction of the reserve has been written. */
    private static final int REFRESHES_PER_RESERVE = 16;

    private final Disk disk;
    private final StorageSettings settings;
    private final long reserveBytes;
    private long usableBytes = Long.MAX_VALUE;
    private long bytesSinceRefresh;
    private boolean isLow;

    public FreeSpace(Disk disk, StorageSettings settings) {
        this.disk = disk;
        this.settings = settings;
        reserveBytes = settings.limits().reserveBytes();
    }

    /** Queries the disk. */
    public void refresh() throws IOException {
        usableBytes = Math.min(disk.usableBytes(settings.dataDir()), disk.usableBytes(settings.dataLogDir()));
        bytesSinceRefresh = 0;
        isLow = usableBytes < (isLow ? reserveBytes + reserveBytes / 4 : reserveBytes);
    }

    /** Records a write, and returns true if a {@link #refresh} is due. */
    public boolean recordWrite(long bytes) {
        bytesSinceRefresh += bytes;
        return reserveBytes > 0 && bytesSinceRefresh > reserveBytes / REFRESHES_PER_RESERVE;
    }

    public long usableBytes() {
        return usableBytes;
    }

    public boolean isLow() {
        return isLow;
    }

    /**
     * Returns true if a snapshot may grow by {@code bytes}. The last quarter of the reserve is left for the log. A
     * separate log disk is ignored, because only a snapshot can free space there.
     */
    public boolean canWriteSnapshotBytes(long bytes) throws IOException {
        refresh();
        return disk.usableBytes(settings.dataDir()) - bytes >= reserveBytes / 4;
    }
}
