package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.meta.EpochFile;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.member.port.QuarantinedData;
import dev.quorate.ensemble.member.port.Storage;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A data folder that was opened and recovered.
 *
 * @param identity what is on it
 * @param store what can be changed
 * @param locks held until the end
 * @param quarantined what else is there and was set aside; null without it
 */
record RecoveredDataDir(Storage.DiskIdentity identity, HistoryStore store, List<Closeable> locks,
        @Nullable QuarantinedData quarantined)
        implements
            Closeable {

    /** @param quarantineReason null, or why the data that is there is to be set aside */
    static RecoveredDataDir open(Disk disk, StorageSettings settings, ReadWindow window, @Nullable String quarantineReason)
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
            RecoveredDataDir opened = quarantineReason == null ? recovery.run() : recovery.quarantineOutdated(quarantineReason);
            done = true;
            return opened;
        } finally {
            if (!done) {
                for (Closeable each : locks) {
                    each.close();
                }
            }
        }
    }

    /** Puts what was set aside back in its place, for the next start; while nobody uses the folder. */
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
            throw new UnusableDataDirException("Another process uses " + dir
                    + ": end it, or give this member a folder of its own (dataDir, dataLogDir).");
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
