package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.member.port.QuarantinedData;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.meta.EpochFile;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileSystemException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An open data directory: {@link #open} locks it and runs {@link DataDirRecovery}. Closing it releases the locks.
 *
 * @param identity the disk's identity and recovered state
 * @param quarantined describes the quarantined data; null if there is none
 */
record RecoveredDataDir(
        Storage.DiskIdentity identity,
        HistoryStore store,
        List<Closeable> locks,
        @Nullable QuarantinedData quarantined) implements Closeable {

    /** Selects what happens to the existing data. */
    interface Opening {
        RecoveredDataDir run(DataDirRecovery recovery) throws IOException;
    }

    static RecoveredDataDir open(Disk disk, StorageSettings settings, ReadWindow window, Opening opening)
            throws IOException {
        DataDirLayout layout = new DataDirLayout(disk, settings);
        List<Closeable> locks = new ArrayList<>();
        boolean done = false;
        try {
            for (String root : layout.roots()) {
                disk.createDirs(root);
                locks.add(lock(disk, root));
            }
            DataDirRecovery recovery = new DataDirRecovery(disk, settings, window, layout, locks);
            RecoveredDataDir opened = opening.run(recovery);
            done = true;
            return opened;
        } catch (FileSystemException failure) {
            throw UnusableDataDirException.ifMisconfigured(failure);
        } finally {
            if (!done) {
                for (Closeable each : locks) {
                    each.close();
                }
            }
        }
    }

    /** Restores the quarantined history for the next start. Fails if the directory is in use. */
    static void restoreQuarantined(Disk disk, StorageSettings settings) throws IOException {
        DataDirLayout layout = new DataDirLayout(disk, settings);
        List<Closeable> locks = new ArrayList<>();
        try (EpochFile epochFile = new EpochFile(disk, settings.dataDir())) {
            for (String root : layout.roots()) {
                locks.add(lock(disk, root));
            }
            new QuarantinedHistory(disk, layout).restore(epochFile);
        } finally {
            for (Closeable each : locks) {
                each.close();
            }
        }
    }

    private static Closeable lock(Disk disk, String dir) throws IOException {
        Closeable lock = disk.lock(dir + "/lock");
        if (lock == null) {
            throw new UnusableDataDirException("Another process is using " + dir
                    + ". Stop it, or give this member its own dataDir and dataLogDir.");
        }
        return lock;
    }

    @Override
    public void close() {
        try {
            store.close();
            for (Closeable each : locks) {
                each.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
