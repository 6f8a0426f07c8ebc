package dev.quorate.ensemble.storage.io;

import java.io.IOException;

/**
 * The room that is left for a member's data. Below the reserve it is short: what is left is for what makes room again.
 * It is enough again only well above the reserve, so that it does not change to and fro.
 */
public final class FreeSpace {
    /** A look costs a system call: after so many parts of the reserve were written one is worth it. */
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

    /** Asks the disk. */
    public void refresh() throws IOException {
        usableBytes = Math.min(disk.usableBytes(settings.dataDir()), disk.usableBytes(settings.dataLogDir()));
        bytesSinceRefresh = 0;
        isLow = usableBytes < (isLow ? reserveBytes + reserveBytes / 4 : reserveBytes);
    }

    /** So much was written; whether it was so much that it is time to {@link #refresh}. */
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
     * Whether a snapshot may take so much more: the last quarter of the reserve is left to the log. Where that has a disk
     * of its own it does not matter how full that is; a snapshot is what makes room there.
     */
    public boolean canWriteSnapshotBytes(long bytes) throws IOException {
        refresh();
        return disk.usableBytes(settings.dataDir()) - bytes >= reserveBytes / 4;
    }
}
