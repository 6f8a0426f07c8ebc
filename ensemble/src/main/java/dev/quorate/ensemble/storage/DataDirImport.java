package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.log.LogPoint;
import dev.quorate.ensemble.storage.log.TxnLog;
import dev.quorate.ensemble.storage.meta.DiskState;
import dev.quorate.ensemble.storage.meta.EpochFile;
import dev.quorate.ensemble.storage.snapshot.SnapshotStore;
import dev.quorate.ensemble.storage.snapshot.SnapshotWriter;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Zxid;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Fills an empty data directory with a snapshot, so that a member starts with a given tree.
 *
 * <p>The file {@value #MARKER} exists from before the first write until all data is durable. A member refuses a
 * directory that has it, and the next import deletes what an interrupted one left. No other data is ever deleted.
 */
public final class DataDirImport implements Closeable {
    public static final String MARKER = "restore-in-progress";

    private static final long HISTORY = 1;

    private final Disk disk;
    private final StorageSettings settings;
    private final DataDirLayout layout;
    private final List<Closeable> locks = new ArrayList<>();
    private @Nullable SnapshotWriter snapshot;
    private boolean isMarked;

    /** Writes the content of a snapshot. */
    public interface Content {
        void writeTo(Sink sink) throws IOException;
    }

    /** Receives the content of a snapshot in parts of any size. */
    public interface Sink {
        void write(byte[] bytes) throws IOException;
    }

    private DataDirImport(Disk disk, StorageSettings settings) {
        this.disk = disk;
        this.settings = settings;
        layout = new DataDirLayout(disk, settings);
    }

    /**
     * Creates and locks the directories.
     *
     * @throws UnusableDataDirException if they hold data or are in use
     */
    public static DataDirImport begin(Disk disk, StorageSettings settings) throws IOException {
        var started = new DataDirImport(disk, settings);
        try {
            started.prepare();
            return started;
        } catch (IOException | RuntimeException failure) {
            try (started) {
                throw failure;
            }
        }
    }

    private void prepare() throws IOException {
        checkEmpty(); // before a lock file appears in a directory that is refused
        for (String root : layout.roots()) {
            disk.createDirs(root);
            Closeable lock = disk.lock(root + "/lock");
            if (lock == null) {
                throw new UnusableDataDirException("Another process is using " + root + ". Stop it first.");
            }
            locks.add(lock);
        }
        checkEmpty();
        if (wasInterrupted()) {
            deleteData();
        } else {
            disk.create(markerPath()).close();
        }
        isMarked = true;
        disk.syncDir(settings.dataDir());
    }

    private boolean wasInterrupted() throws IOException {
        return disk.list(settings.dataDir()).contains(MARKER);
    }

    private void checkEmpty() throws IOException {
        boolean interrupted = wasInterrupted();
        for (String root : layout.roots()) {
            // The marker vouches for a separate log directory only if the import had got as far as to name it.
            boolean own = interrupted
                    && (root.equals(settings.dataDir())
                            || disk.list(layout.snapshotDir(HISTORY)).contains(DataDirLayout.SEPARATE_LOG_MARKER));
            for (String name : disk.list(root)) {
                boolean isData = name.startsWith("epoch.")
                        || ((name.startsWith("history-") || name.equals("version-2"))
                                && !disk.list(root + "/" + name).isEmpty());
                if (isData && !own) {
                    throw new UnusableDataDirException(root + " already holds data (" + name
                            + "), which is never overwritten. Move the data away, or choose an empty directory.");
                }
            }
        }
    }

    /**
     * Writes the data and makes it durable. The directory is usable once this returns.
     *
     * @param zxid the zxid of the snapshot; its epoch becomes the member's
     * @param timeMs the time of that transaction
     * @param incarnation the id of this disk
     * @param voters the voters of the snapshot's configuration
     */
    public void complete(long zxid, long timeMs, long incarnation, List<InitialMember> voters, Content content)
            throws IOException {
        layout.create(HISTORY);
        var writer = new SnapshotWriter(disk, layout.snapshotDir(HISTORY), zxid);
        snapshot = writer;
        content.writeTo(bytes -> writer.write(new Payload(bytes)));
        writer.finish(timeMs);
        if (new SnapshotStore(disk, layout.snapshotDir(HISTORY)).newestIntact() == null) {
            throw new IOException("The snapshot in " + layout.snapshotDir(HISTORY) + " cannot be read back");
        }
        var start = new LogPoint(zxid, timeMs, 0);
        try (var log = new TxnLog(disk, layout.logDir(HISTORY), settings, List.of(), start);
                var epochFile = new EpochFile(disk, settings.dataDir())) {
            log.beginSegment(0);
            var owner = new DiskState.Owner(
                    settings.clusterId(), voters, settings.memberId(), incarnation, settings.pvcUid(), null);
            long epoch = Zxid.epoch(zxid);
            epochFile.write(new DiskState(
                    owner, 0, epoch, epoch, HISTORY, log.newestHeader(), start, DiskState.Comparison.NONE));
        }
        removeMarker();
    }

    private void removeMarker() throws IOException {
        disk.delete(markerPath());
        isMarked = false;
        disk.syncDir(settings.dataDir());
    }

    private String markerPath() {
        return settings.dataDir() + "/" + MARKER;
    }

    private void deleteData() throws IOException {
        try (var epochFile = new EpochFile(disk, settings.dataDir())) {
            epochFile.delete();
        }
        // The log goes first, while the snapshot directory still shows that it belongs to this import.
        new DataDirLayout(disk, settings.dataLogDir(), settings.dataLogDir()).delete(HISTORY);
        layout.delete(HISTORY);
    }

    /** Unlocks the directories. An import that is not complete is deleted. */
    @Override
    public void close() throws IOException {
        try {
            if (snapshot != null) {
                snapshot.close();
            }
            if (isMarked) {
                deleteData();
                removeMarker();
            }
        } finally {
            for (Closeable lock : locks) {
                lock.close();
            }
        }
    }
}
