package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.ReadOnlyDisk;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.log.LogRecovery;
import dev.quorate.ensemble.storage.log.LogRun;
import dev.quorate.ensemble.storage.log.TxnLog;
import dev.quorate.ensemble.storage.meta.DiskState;
import dev.quorate.ensemble.storage.meta.EpochFile;
import dev.quorate.ensemble.storage.snapshot.SnapshotStore;
import dev.quorate.ensemble.wire.history.HistoryRange;
import dev.quorate.ensemble.wire.history.HistorySource;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Verifies and reads a data directory without locking or changing it, by the rules of a member's start-up. */
public final class OfflineDataDir {
    private static final Disk DISK = new ReadOnlyDisk();

    private final DiskState state;
    private final StoredHistory history;
    private final List<Snapshot> snapshots = new ArrayList<>();
    private final List<String> damage = new ArrayList<>();
    private final boolean isComplete;
    private final boolean hasTornTail;

    /** @param timeMs the time of its last transaction; 0 if it is damaged */
    public record Snapshot(long zxid, long timeMs, boolean intact) {}

    /** Returns the content of the epoch file, or null if there is none or a restore into the directory is unfinished. */
    public static @Nullable DiskState readState(String dataDir) throws IOException {
        return DISK.list(dataDir).contains(DataDirImport.MARKER) ? null : new EpochFile(DISK, dataDir).peek();
    }

    /**
     * Scans the log and all snapshots.
     *
     * @throws UnusableDataDirException if this is not a member's data directory
     */
    public OfflineDataDir(String dataDir, String dataLogDir) throws IOException {
        DiskState found = readState(dataDir);
        if (found == null) {
            throw new UnusableDataDirException(explainMissingState(dataDir));
        }
        state = found;
        var layout = new DataDirLayout(DISK, dataDir, dataLogDir);
        if (state.newest() != null && !layout.isLogInPlace(state.history())) {
            throw new UnusableDataDirException("The log of " + dataDir + " is not in " + layout.logDir(state.history())
                    + ". Name the member's dataLogDir.");
        }
        var store = new SnapshotStore(DISK, layout.snapshotDir(state.history()));
        String logDir = layout.logDir(state.history());
        LogRecovery.Result scan = new LogRecovery(
                        DISK, logDir, new ReadWindow(), state.newest(), state.mark(), store.highestZxid())
                .run();
        RecoveredLog recovered = RecoveredLog.of(scan, store, state.mark());
        verifySnapshots(store);
        describeDamage(scan, recovered);
        isComplete = recovered.isComplete() && !scan.endIsLost();
        hasTornTail = scan.hasTornTail();
        var settings = new StorageSettings(
                dataDir, dataLogDir, state.owner().memberId(), "", "", false, StorageSettings.Limits.DEFAULT, () -> 0);
        LogRun intact = recovered.intact();
        history = new StoredHistory(
                state.history(), new TxnLog(DISK, logDir, settings, intact.segments(), intact.end()), store);
    }

    private static String explainMissingState(String dataDir) throws IOException {
        List<String> names = DISK.list(dataDir);
        if (names.contains(DataDirImport.MARKER)) {
            return "A restore into " + dataDir + " is running or was interrupted.";
        }
        if (names.contains("epoch.0") || names.contains("epoch.1")) {
            return "Both copies of the epoch file in " + dataDir + " are damaged.";
        }
        return names.contains("version-2")
                ? dataDir + " holds the data of an Apache ZooKeeper server, not of a Quorate member."
                : dataDir + " is not a member's data directory: it has no epoch file.";
    }

    private void verifySnapshots(SnapshotStore store) throws IOException {
        for (long zxid : store.zxids()) {
            boolean intact = store.newestIntact(zxid, zxid) != null;
            snapshots.add(new Snapshot(zxid, intact ? store.timeMs(zxid) : 0, intact));
            if (!intact) {
                damage.add("The snapshot at zxid " + Zxid.text(zxid) + " is damaged");
            }
        }
    }

    private void describeDamage(LogRecovery.Result scan, RecoveredLog recovered) {
        if (!recovered.earlier().isEmpty()) {
            damage.add("The log is damaged at or before zxid "
                    + Zxid.text(recovered.intact().base().zxid()) + "; a snapshot covers the missing transactions");
        }
        for (Hole hole : recovered.holes()) {
            damage.add("The log lacks the transactions after zxid " + Zxid.text(hole.afterZxid()) + " up to "
                    + Zxid.text(hole.toZxid()));
        }
        if (scan.endIsLost()) {
            damage.add("The log has lost an unknown number of acknowledged transactions at its end");
        }
    }

    public DiskState state() {
        return state;
    }

    /** Returns all snapshots, oldest first. */
    public List<Snapshot> snapshots() {
        return snapshots;
    }

    /** Returns the part of the log that continues from the newest intact snapshot without a gap. */
    public LogRun log() {
        return new LogRun(history.log().segments(), history.log().end(), List.of());
    }

    /** Returns a sentence for each damaged part. */
    public List<String> damage() {
        return damage;
    }

    /** Returns whether {@link #log} reaches the last transaction that the member is known to have acknowledged. */
    public boolean isComplete() {
        return isComplete;
    }

    /** Returns whether an unfinished write, which was never acknowledged, follows the log. */
    public boolean hasTornTail() {
        return hasTornTail;
    }

    /** Opens a range. The last transactions of the log may never have been committed. */
    public HistorySource export(HistoryRange range) throws IOException {
        return new HistoryExport(DISK, new ReadWindow(), () -> history, range);
    }
}
