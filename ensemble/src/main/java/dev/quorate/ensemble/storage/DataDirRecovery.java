package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.member.port.DataLoss;
import dev.quorate.ensemble.member.port.Storage;
import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.storage.io.FreeSpace;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.log.LogFormat;
import dev.quorate.ensemble.storage.log.LogPoint;
import dev.quorate.ensemble.storage.log.LogRecovery;
import dev.quorate.ensemble.storage.log.LogRun;
import dev.quorate.ensemble.storage.log.Segment;
import dev.quorate.ensemble.storage.log.TxnLog;
import dev.quorate.ensemble.storage.meta.DiskState;
import dev.quorate.ensemble.storage.meta.EpochFile;
import dev.quorate.ensemble.storage.meta.PeerWatermarkFile;
import dev.quorate.ensemble.storage.snapshot.SnapshotFormat;
import dev.quorate.ensemble.storage.snapshot.SnapshotStore;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.Zxid;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Recovers a data directory at startup: checks that it belongs to this member, verifies the log and the snapshots, and
 * prepares the log for appends. Before the ownership check, it writes only to make the two copies of the epoch file
 * equal and durable.
 *
 * <p>A damaged log is left untouched until it is repaired. If the accepted epoch or the last acknowledged zxid is no
 * longer known, the disk is reset: the member starts with a new incarnation and an empty history next to the old data.
 */
final class DataDirRecovery {
    private static final Logger LOG = LoggerFactory.getLogger(DataDirRecovery.class);

    private final Disk disk;
    private final StorageSettings settings;
    private final DataDirLayout layout;
    private final List<Closeable> locks;
    private final EpochFile epochFile;
    private final ReadWindow window;

    DataDirRecovery(
            Disk disk, StorageSettings settings, ReadWindow window, DataDirLayout layout, List<Closeable> locks) {
        this.window = window;
        this.disk = disk;
        this.settings = settings;
        this.layout = layout;
        this.locks = locks;
        epochFile = new EpochFile(disk, settings.dataDir());
    }

    RecoveredDataDir run() throws IOException {
        if (disk.list(settings.dataDir()).contains(DataDirImport.MARKER)) {
            throw new UnusableDataDirException(
                    "A restore into " + settings.dataDir() + " was interrupted. Run the same command again.");
        }
        return switch (epochFile.read()) {
            case EpochFile.ReadResult.State result -> recoverExisting(result.state());
            case EpochFile.ReadResult.Nothing nothing ->
                layout.histories().isEmpty() ? initialize() : resetAfterEpochFileLoss();
            case EpochFile.ReadResult.Lost lost -> resetAfterEpochFileLoss();
        };
    }

    /** Quarantines the data, however intact it is, because other members have seen a later state of this disk. */
    RecoveredDataDir quarantineOutdated(String reason) throws IOException {
        return epochFile.read() instanceof EpochFile.ReadResult.State result
                ? quarantine(result.state(), reason)
                : run();
    }

    /**
     * Replaces the data by an empty disk of another ensemble, in one write of the epoch file. The cluster id keeps the
     * member from rejoining its former ensemble through one of its learners.
     */
    RecoveredDataDir yieldTo(String clusterId) throws IOException {
        epochFile.read();
        new PeerWatermarkFile(disk, settings.dataDir()).delete();
        DiskState empty = DiskState.empty(settings, newIncarnation());
        DiskState state = empty.withOwner(empty.owner().withConfigured(clusterId, ""))
                .withLog(nextHistory(), null, LogPoint.START);
        epochFile.write(state);
        return recover(state);
    }

    private long nextHistory() throws IOException {
        return layout.histories().isEmpty() ? 1 : layout.histories().last() + 1;
    }

    private RecoveredDataDir quarantine(DiskState state, String reason) throws IOException {
        new QuarantinedHistory(disk, layout).quarantine(state);
        return reset(state, reason);
    }

    private RecoveredDataDir initialize() throws IOException {
        checkNoZooKeeperData("dataDir", settings.dataDir());
        checkNoZooKeeperData("dataLogDir", settings.dataLogDir());
        DiskState state = DiskState.empty(settings, newIncarnation());
        if (settings.ensembleBootstrapped()) {
            return resetWipedDisk(state);
        }
        epochFile.write(state);
        return recover(state);
    }

    /** Init scripts and images create {@code version-2} in advance, so only a snapshot or a log counts as data. */
    private void checkNoZooKeeperData(String key, String root) throws IOException {
        if (disk.list(root).contains("version-2")
                && disk.list(root + "/version-2").stream()
                        .anyMatch(name -> name.startsWith("snapshot.") || name.startsWith("log."))) {
            throw new UnusableDataDirException(root + " holds the data of an Apache ZooKeeper server in version-2,"
                    + " which a member cannot read. Set " + key + " to an empty directory. To bring the data along,"
                    + " stop ZooKeeper and run: " + importCommand());
        }
    }

    private String importCommand() {
        String logs = settings.dataLogDir().equals(settings.dataDir())
                ? ""
                : " --from-log " + shellWord(settings.dataLogDir());
        return "quorate import --from " + shellWord(settings.dataDir()) + logs
                + " --zookeeper-config ZOOKEEPERS_ZOO_CFG --config zoo.cfg";
    }

    private static String shellWord(String text) {
        return "'" + text.replace("'", "'\\''") + "'";
    }

    private RecoveredDataDir resetWipedDisk(DiskState state) throws IOException {
        return reset(state, DataLoss.DISK_EMPTIED.encode());
    }

    private RecoveredDataDir resetAfterEpochFileLoss() throws IOException {
        return reset(DiskState.empty(settings, 0), DataLoss.EPOCH_FILE_LOST.encode(settings.dataDir()));
    }

    /**
     * Starts an empty history next to the old data. The new incarnation voids all earlier votes and acknowledgments.
     */
    private RecoveredDataDir reset(DiskState before, String lost) throws IOException {
        // A member without data must not exclude members that have data.
        new PeerWatermarkFile(disk, settings.dataDir()).delete();
        DiskState state = before.reset(newIncarnation(), nextHistory(), settings.pvcUid(), lost);
        epochFile.write(state);
        return recover(state);
    }

    private RecoveredDataDir recoverExisting(DiskState state) throws IOException {
        DiskState.Owner owner = state.owner();
        if (owner.memberId() != settings.memberId()) {
            throw new UnusableDataDirException(
                    settings.dataDir() + " belongs to member " + MemberIds.number(owner.memberId())
                            + ", but this is member " + MemberIds.number(settings.memberId())
                            + ". Correct the member id (myid, QUORATE_ID, ZOO_MY_ID) or dataDir."
                            + (owner.initialMembers().size() == 1
                                    ? " If this server ran alone by mistake, move its data away, so that it can join the others."
                                    : ""));
        }
        String clusterId = settings.clusterId();
        if (!clusterId.isEmpty()
                && !owner.clusterId().isEmpty()
                && !owner.clusterId().equals(clusterId)
                && !state.isUnused()) {
            throw new UnusableDataDirException(settings.dataDir() + " belongs to the ensemble " + owner.clusterId()
                    + ", but this is ensemble " + clusterId + ". Correct clusterId (QUORATE_CLUSTER_ID) or dataDir.");
        }
        boolean otherPvc = !owner.pvcUid().isEmpty()
                && !settings.pvcUid().isEmpty()
                && !owner.pvcUid().equals(settings.pvcUid());
        if (otherPvc) {
            return quarantine(state, DataLoss.VOLUME_COPIED.encode(owner.pvcUid(), settings.pvcUid()));
        }
        if (settings.ensembleBootstrapped() && state.isUnused() && owner.lossReason() == null) {
            return resetWipedDisk(state);
        }
        LogFormat.SegmentHeader newest = state.newest();
        if (newest != null && !layout.isLogInPlace(state.history())) {
            throw new UnusableDataDirException(missingLogMessage(state.history(), newest.number()));
        }
        if (newest != null && layout.hasStaleLog(state.history(), newest.number())) {
            throw new UnusableDataDirException("The log in " + layout.logDir(state.history())
                    + " is stale: the current log is in " + layout.snapshotDir(state.history())
                    + ". Remove the dataLogDir setting, or replace the stale log with the \"" + Segment.PREFIX
                    + "*\" files from there.");
        }
        return recover(state);
    }

    private String missingLogMessage(long history, long newestSegment) throws IOException {
        String logs = layout.logDir(history);
        if (layout.hasStaleLog(history, newestSegment)) {
            return "The log is still in " + layout.snapshotDir(history) + ", not in dataLogDir. Remove the dataLogDir"
                    + " setting, or create " + logs + " and move the \"" + Segment.PREFIX + "*\" files there.";
        }
        return settings.dataDir().equals(settings.dataLogDir())
                ? "The log is not in " + logs + " but in the former dataLogDir. Set dataLogDir again. If you have moved"
                        + " the log here, delete " + logs + "/" + DataDirLayout.SEPARATE_LOG_MARKER + "."
                : "The log directory " + logs + " does not exist. Mount the disk of " + settings.dataLogDir()
                        + " or correct dataLogDir. If the log is permanently lost, create the directory: the member"
                        + " then resynchronizes from the other members.";
    }

    private RecoveredDataDir recover(DiskState state) throws IOException {
        SnapshotStore snapshots = new SnapshotStore(disk, layout.snapshotDir(state.history()));
        String logDir = layout.logDir(state.history());
        LogRecovery.Result result = new LogRecovery(
                        disk,
                        logDir,
                        window,
                        state.newest(),
                        state.mark(),
                        snapshots.highestZxid(),
                        state.currentEpoch())
                .run();
        if (result.endIsLost()) {
            return reset(state, DataLoss.LOG_END_LOST.encode(logDir));
        }
        RecoveredLog recoveredLog = RecoveredLog.of(result, snapshots, state.mark());
        logFindings(logDir, result, recoveredLog);
        LogRun intact = recoveredLog.intact();
        TxnLog log = new TxnLog(disk, logDir, settings, intact.segments(), intact.end());
        StoredHistory history = new StoredHistory(state.history(), log, snapshots);
        FreeSpace freeSpace = new FreeSpace(disk, settings);
        freeSpace.refresh();
        if (freeSpace.isLow()) {
            // Startup itself needs some space.
            snapshots.deleteQuarantined();
            PurgeSummary purged = new PurgeSummary();
            purged.measure(history, snapshots::purgeOlder);
            purged.logAndReset(history);
        }
        DiskState opened = activate(state, result, recoveredLog, log);
        HistoryStore store = new HistoryStore(disk, settings, window, epochFile, opened, history, recoveredLog);
        store.checkDisputedHistory();
        DiskState.Owner owner = opened.owner();
        String lost = owner.lossReason();
        return new RecoveredDataDir(
                new Storage.DiskIdentity(
                        owner.clusterId(),
                        owner.incarnation(),
                        opened.boot(),
                        store.recovered(),
                        opened.comparison().verdict()),
                store,
                locks,
                lost == null ? null : new QuarantinedHistory(disk, layout).describe(lost, store));
    }

    private static void logFindings(String logDir, LogRecovery.Result result, RecoveredLog recoveredLog) {
        if (result.hasTornTail()) {
            LOG.info(
                    "Discarding a torn write at the end of the log in {}, after zxid {}",
                    logDir,
                    Zxid.text(result.runs().getLast().end().zxid()));
        }
        if (!recoveredLog.isComplete()) {
            LOG.warn(
                    "The log in {} is damaged; missing transactions must be fetched from other members: {}",
                    logDir,
                    recoveredLog.holes());
        } else if (!recoveredLog.earlier().isEmpty()) {
            LOG.warn(
                    "The log in {} is damaged at or before zxid {}; a snapshot covers the missing transactions",
                    logDir,
                    Zxid.text(recoveredLog.intact().base().zxid()));
        }
    }

    /** Makes the recovered history durable, deletes the files that are not part of it, and increments the boot number. */
    private DiskState activate(DiskState state, LogRecovery.Result result, RecoveredLog recoveredLog, TxnLog log)
            throws IOException {
        // After a data loss, keep the old histories for the administrator until a leader's history has arrived.
        if (state.owner().lossReason() == null || state.currentEpoch() > 0) {
            new DisputedHistory(layout).completeMove(state.history());
            layout.deleteOthers(state.history());
        }
        layout.create(state.history());
        String snapshotDir = layout.snapshotDir(state.history());
        disk.delete(snapshotDir + "/" + SnapshotFormat.TEMP_FILE_NAME);
        disk.syncDir(snapshotDir);
        LogFormat.SegmentHeader newest = state.newest();
        if (newest != null) {
            makeDurable(log.path(newest.number()), result.newestHeaderIsCorrupt() ? newest : null);
        }
        DiskState opened = state.withOwner(state.owner().withConfigured(settings.clusterId(), settings.pvcUid()))
                .withBoot(state.boot() + 1);
        if (recoveredLog.isComplete()) {
            beginSegment(log, result, recoveredLog, state.mark());
            opened = opened.withLog(state.history(), log.newestHeader(), log.end());
        }
        epochFile.write(opened);
        if (recoveredLog.isComplete()) {
            log.deleteOthers(recoveredLog.earlier());
        } else if (newest != null) {
            log.deleteAbove(newest.number());
        }
        return opened;
    }

    /**
     * Prepares a segment for appends. After a failed fsync, some file systems keep the unwritten pages in the cache and
     * report success at the next fsync. So a last batch that is not proven durable is rewritten before the member
     * votes with it.
     *
     * @param mark a point up to which the log is known to have been durable
     */
    private void beginSegment(TxnLog log, LogRecovery.Result result, RecoveredLog recoveredLog, LogPoint mark)
            throws IOException {
        long highest = log.highestNumber();
        log.deleteOthers(recoveredLog.earlier());
        LogPoint lastBatch = result.lastBatch();
        if (lastBatch != null
                && !log.segments().isEmpty()
                && mark.zxid() < log.end().zxid()) {
            log.rewriteTail(lastBatch, highest, window);
        } else if (!result.newestIsUnused() || log.segments().isEmpty()) {
            log.beginSegment(highest);
        }
    }

    /**
     * Syncs the newest segment before the member votes with it. After a kill it may be only in the page cache.
     *
     * @param header the header to restore; null if the file's header is valid
     */
    private void makeDurable(String path, LogFormat.@Nullable SegmentHeader header) throws IOException {
        try (DiskFile file = disk.open(path)) {
            if (header != null) {
                file.write(LogFormat.encode(new LogFormat.FirstSector(header, null), new Checksum()), 0);
            }
            file.force();
        }
    }

    private long newIncarnation() {
        long incarnation = 0;
        while (incarnation == 0) {
            incarnation = settings.random().getAsLong();
        }
        return incarnation;
    }
}
