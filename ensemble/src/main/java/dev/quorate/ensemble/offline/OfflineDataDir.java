package dev.quorate.ensemble.offline;

import dev.quorate.admin.HistoryRequest;
import dev.quorate.ensemble.member.port.DataLoss;
import dev.quorate.ensemble.storage.DataDirImport;
import dev.quorate.ensemble.storage.DataDirLayout;
import dev.quorate.ensemble.storage.HistoryExport;
import dev.quorate.ensemble.storage.RecoveredLog;
import dev.quorate.ensemble.storage.StoredHistory;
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
import dev.quorate.ensemble.wire.history.HistoryUnavailableException;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongConsumer;
import org.jspecify.annotations.Nullable;

/** Verifies and reads a data directory without locking or changing it, by the rules of a member's start-up. */
public final class OfflineDataDir {
    private static final Disk DISK = new ReadOnlyDisk();

    private final String dataDir;
    private final DiskState state;
    private final StoredHistory history;
    private final List<Snapshot> snapshots = new ArrayList<>();
    private final List<String> damage = new ArrayList<>();
    private final Log log;

    /** @param timeMs the time of its last transaction; 0 if it is damaged */
    public record Snapshot(long zxid, long timeMs, boolean intact) {}

    /**
     * The content of the epoch file.
     *
     * @param number the N of the member's {@code server.N} line
     * @param earlierLoss describes the data loss that the member has recorded; null if there was none
     */
    public record Owner(
            String clusterId,
            int number,
            long incarnation,
            long acceptedEpoch,
            long currentEpoch,
            @Nullable String earlierLoss) {}

    /**
     * The part of the log that continues from the newest intact snapshot without a gap.
     *
     * @param isComplete it reaches the last transaction that the member may have acknowledged
     * @param hasTornTail an unfinished write, which was never acknowledged, follows it
     */
    public record Log(long afterZxid, long lastZxid, int segments, boolean isComplete, boolean hasTornTail) {}

    /** Whether the member knew that the members' trees differ. */
    public boolean hasAlarm() {
        return !state.comparison().verdict().differing().isEmpty();
    }

    /** Returns the content of the epoch file, or null if there is none or a restore into the directory is unfinished. */
    static @Nullable DiskState readState(String dataDir) throws IOException {
        return DISK.list(dataDir).contains(DataDirImport.MARKER) ? null : new EpochFile(DISK, dataDir).peek();
    }

    /**
     * Scans the log and all snapshots.
     *
     * @param logRoot the member's dataLogDir; null if it has none
     * @throws DamagedDataException if this is not a member's data directory
     */
    public OfflineDataDir(Path root, @Nullable Path logRoot) throws IOException {
        dataDir = root.toString();
        String dataLogDir = logRoot == null || Files.isSameFile(root, logRoot) ? dataDir : logRoot.toString();
        DiskState found = readState(dataDir);
        if (found == null) {
            throw new DamagedDataException(explainMissingState(dataDir));
        }
        state = found;
        var layout = new DataDirLayout(DISK, dataDir, dataLogDir);
        if (state.newest() != null && !layout.isLogInPlace(state.history())) {
            throw new DamagedDataException("The log of " + dataDir + " is not in " + layout.logDir(state.history())
                    + ". Name the member's dataLogDir.");
        }
        var store = new SnapshotStore(DISK, layout.snapshotDir(state.history()));
        String logDir = layout.logDir(state.history());
        LogRecovery.Result scan = new LogRecovery(
                        DISK,
                        logDir,
                        new ReadWindow(),
                        state.newest(),
                        state.mark(),
                        store.highestZxid(),
                        state.currentEpoch())
                .run();
        RecoveredLog recovered = RecoveredLog.of(scan, store, state.mark());
        verifySnapshots(store);
        describeDamage(scan, recovered);
        var settings = new StorageSettings(
                dataDir, dataLogDir, state.owner().memberId(), "", "", false, StorageSettings.Limits.DEFAULT, () -> 0);
        LogRun intact = recovered.intact();
        boolean isComplete = recovered.isComplete() && !scan.endIsLost();
        log = new Log(
                intact.base().zxid(), intact.end().zxid(), intact.segments().size(), isComplete, scan.hasTornTail());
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
            String after = "after zxid " + Zxid.text(hole.afterZxid());
            damage.add(
                    hole.isLastWrite()
                            ? "The last write, " + after + ", is damaged. It may have been acknowledged"
                            : "The log lacks the transactions " + after + " up to " + Zxid.text(hole.toZxid()));
        }
        if (scan.endIsLost()) {
            damage.add("The log has lost an unknown number of acknowledged transactions at its end");
        }
    }

    public Owner owner() {
        DiskState.Owner owner = state.owner();
        return new Owner(
                owner.clusterId(),
                MemberIds.number(owner.memberId()),
                owner.incarnation(),
                state.acceptedEpoch(),
                state.currentEpoch(),
                owner.lossReason() == null ? null : DataLoss.describe(owner.lossReason()));
    }

    /** Returns all snapshots, oldest first. */
    public List<Snapshot> snapshots() {
        return snapshots;
    }

    public Log log() {
        return log;
    }

    /** Returns a sentence for each damaged part. */
    public List<String> damage() {
        return damage;
    }

    /**
     * Builds the tree that a running member would send for this request. The last transactions of the log may never
     * have been committed.
     *
     * @param onBytes receives the size of each part that is read
     */
    public OfflineTree replay(HistoryRequest request, LongConsumer onBytes, HistoryReplay.Listener listener)
            throws IOException, DataConflictException {
        var range = new HistoryRange(
                Objects.requireNonNullElse(request.toZxid(), HistoryRange.NO_LIMIT),
                Objects.requireNonNullElse(request.toTimeMs(), HistoryRange.NO_LIMIT),
                Objects.requireNonNullElse(request.fromTimeMs(), HistoryRange.NO_LIMIT));
        try (var source = HistoryExport.open(DISK, history, range)) {
            return new HistoryReplay(source::next, onBytes).run(dataDir, listener);
        } catch (HistoryUnavailableException e) {
            throw new DataConflictException(dataDir + " does not cover that point. " + e.getMessage());
        }
    }
}
