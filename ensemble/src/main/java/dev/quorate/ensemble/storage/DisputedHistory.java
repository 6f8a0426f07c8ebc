package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.log.LogPoint;
import dev.quorate.ensemble.storage.meta.DiskState;
import dev.quorate.ensemble.storage.meta.EpochFile;
import java.io.IOException;

/**
 * Keeps a history that a verdict disputes when the leader's replaces it. The history moves into the folder {@code
 * disputed}, which the offline tools read as a data directory. No release looks for histories to delete there.
 *
 * <p>The folder's epoch file is written before the member switches its history, and names the one to move. A restart can
 * therefore complete the move.
 */
final class DisputedHistory {
    private static final String FOLDER = "/disputed";

    private final Disk disk;
    private final DataDirLayout live;
    private final DataDirLayout kept;

    DisputedHistory(DataDirLayout live) {
        this.disk = live.disk();
        this.live = live;
        kept = new DataDirLayout(disk, live.dataDir() + FOLDER, live.dataLogDir() + FOLDER);
    }

    boolean exists() throws IOException {
        return !kept.histories().isEmpty();
    }

    /** Durably records that the history of {@code state} is to be kept. */
    void announce(DiskState state) throws IOException {
        disk.createDirs(kept.dataDir());
        disk.syncDir(live.dataDir());
        try (EpochFile file = new EpochFile(disk, kept.dataDir())) {
            file.read();
            file.write(state);
        }
    }

    /** Announces the history that a member had before its data loss, if any of it is left. */
    void announceLost(DiskState afterLoss) throws IOException {
        DiskState saved = new QuarantinedHistory(disk, live).saved();
        if (saved != null) {
            announce(saved);
            return;
        }
        for (long older : live.histories().headSet(afterLoss.history())) {
            if (live.hasFiles(older)) {
                announce(afterLoss.withLog(older, null, LogPoint.START));
                return;
            }
        }
    }

    /** Moves the announced history, or withdraws the announcement if it is still the current one. */
    void completeMove(long current) throws IOException {
        if (disk.list(kept.dataDir()).isEmpty()) {
            return;
        }
        try (EpochFile file = new EpochFile(disk, kept.dataDir())) {
            DiskState announced = file.peek();
            if (announced != null && announced.history() != current) {
                long history = announced.history();
                move(live.snapshotDir(history), kept.snapshotDir(history), live.dataDir());
                move(live.logDir(history), kept.logDir(history), live.dataLogDir());
            }
            if (!exists()) {
                file.delete();
            }
        }
    }

    private void move(String from, String to, String root) throws IOException {
        if (!disk.list(from).isEmpty() && disk.list(to).isEmpty()) {
            disk.createDirs(root + FOLDER);
            disk.rename(from, to);
            disk.syncDir(root + FOLDER);
            disk.syncDir(root);
        }
    }

    @Override
    public String toString() {
        return String.join(" and ", kept.roots());
    }
}
