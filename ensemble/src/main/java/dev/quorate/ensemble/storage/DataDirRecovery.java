package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.snapshot.SnapshotStore;
import dev.quorate.ensemble.storage.snapshot.SnapshotFormat;
import dev.quorate.ensemble.storage.meta.PeerWatermarkFile;
import dev.quorate.ensemble.storage.meta.EpochFile;
import dev.quorate.ensemble.storage.meta.DiskState;
import dev.quorate.ensemble.storage.log.TxnLog;
import dev.quorate.ensemble.storage.log.Segment;
import dev.quorate.ensemble.storage.log.LogRun;
import dev.quorate.ensemble.storage.log.LogRecovery;
import dev.quorate.ensemble.storage.log.LogPoint;
import dev.quorate.ensemble.storage.log.LogFormat;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.io.FreeSpace;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.member.port.Storage;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds out, at a start, what a data folder holds. Nothing is changed before that is decided but the worse copy of the
 * epoch file. What is damaged stays as it is until it is refilled. Where it is not known any more what was promised or
 * how much was acknowledged, the member begins anew, beside the old data, under a new incarnation.
 */
final class DataDirRecovery {
    private final Disk disk;
    private final StorageSettings settings;
    private final DataDirLayout layout;
    private final List<Closeable> locks;
    private final EpochFile epochFile;
    private final ReadWindow window;

    DataDirRecovery(Disk disk, StorageSettings settings, ReadWindow window, DataDirLayout layout, List<Closeable> locks) {
        this.window = window;
        this.disk = disk;
        this.settings = settings;
        this.layout = layout;
        this.locks = locks;
        epochFile = new EpochFile(disk, settings.dataDir());
    }

    RecoveredDataDir run() throws IOException {
        return switch (epochFile.read()) {
            case EpochFile.ReadResult.State result -> recoverExisting(result.state());
            case EpochFile.ReadResult.Nothing nothing -> layout.histories().isEmpty() ? initialize() : resetAfterEpochFileLoss();
            case EpochFile.ReadResult.Lost lost -> resetAfterEpochFileLoss();
        };
    }

    /** Begins anew beside the data, whatever that looks like: others know that it is an older state. */
    RecoveredDataDir quarantineOutdated(String reason) throws IOException {
        return epochFile.read() instanceof EpochFile.ReadResult.State result ? quarantine(result.state(), reason) : run();
    }

    private RecoveredDataDir quarantine(DiskState state, String reason) throws IOException {
        new QuarantinedHistory(disk, layout).quarantine(state);
        return reset(state, reason);
    }

    private RecoveredDataDir initialize() throws IOException {
        if (disk.list(settings.dataDir()).contains("version-2")) {
            throw new UnusableDataDirException(
                    settings.dataDir() + " holds the data of an Apache ZooKeeper server, which cannot be read:"
                            + " give this member an empty folder (dataDir).");
        }
        DiskState state = DiskState.empty(settings, newIncarnation());
        if (settings.ensembleBootstrapped()) {
            return resetWipedDisk(state);
        }
        epochFile.write(state);
        return recover(state);
    }

    private RecoveredDataDir resetWipedDisk(DiskState state) throws IOException {
        return reset(state, "the disk is empty although the ensemble was founded before: what this member promised"
                + " and logged is lost");
    }

    private RecoveredDataDir resetAfterEpochFileLoss() throws IOException {
        return reset(DiskState.empty(settings, 0), "both copies of the epoch file in " + settings.dataDir()
                + " are missing or damaged, and so are the promises that they held");
    }

    /**
     * An empty history beside what is there, under a new incarnation: nothing that this disk once said counts any more.
     */
    private RecoveredDataDir reset(DiskState before, String lost) throws IOException {
        new PeerWatermarkFile(disk, settings.dataDir()).delete(); // who has no data must not stop those that have some
        long number = layout.histories().isEmpty() ? 1 : layout.histories().last() + 1;
        DiskState state = before.reset(newIncarnation(), number, settings.pvcUid(), lost);
        epochFile.write(state);
        return recover(state);
    }

    private RecoveredDataDir recoverExisting(DiskState state) throws IOException {
        DiskState.Owner owner = state.owner();
        if (owner.memberId() != settings.memberId()) {
            throw new UnusableDataDirException(
                    settings.dataDir() + " belongs to member " + owner.memberId() + ", and this is member "
                            + settings.memberId() + ": correct the id (myid, QUORATE_ID) or the folder (dataDir).");
        }
        String clusterId = settings.clusterId();
        if (!clusterId.isEmpty() && !owner.clusterId().isEmpty() && !owner.clusterId().equals(clusterId)
                && !state.isUnused()) {
            throw new UnusableDataDirException(
                    settings.dataDir() + " belongs to the ensemble " + owner.clusterId() + ", and this is "
                            + clusterId + ": correct the clusterId (QUORATE_CLUSTER_ID) or the folder (dataDir).");
        }
        boolean otherPvc = !owner.pvcUid().isEmpty() && !settings.pvcUid().isEmpty()
                && !owner.pvcUid().equals(settings.pvcUid());
        if (otherPvc) {
            return quarantine(state, "the data was written under the claim " + owner.pvcUid()
                    + ", and this is the claim " + settings.pvcUid() + ": it is a copy, or an older state");
        }
        if (settings.ensembleBootstrapped() && state.isUnused() && owner.lossReason() == null) {
            return resetWipedDisk(state);
        }
        LogFormat.SegmentHeader newest = state.newest();
        if (newest != null && !layout.isLogInPlace(state.history())) {
            throw new UnusableDataDirException(missingLogMessage(state.history()));
        }
        if (newest != null && layout.hasStaleLog(state.history(), newest.number())) {
            throw new UnusableDataDirException("the log in " + layout.logDir(state.history()) + " is an old one, and went on in "
                    + layout.snapshotDir(state.history()) + ": take dataLogDir out again, or replace the old log by"
                    + " the files \"" + Segment.PREFIX + "*\" from there.");
        }
        return recover(state);
    }

    private String missingLogMessage(long history) {
        String logs = layout.logDir(history);
        return settings.dataDir().equals(settings.dataLogDir())
                ? "the log of this member is not in " + logs + " but where dataLogDir was before: set it again. If the"
                        + " log was moved here, delete " + logs + "/" + DataDirLayout.SEPARATE_LOG_MARKER + "."
                : logs + " is not there, where this member has written its log: mount the disk of "
                        + settings.dataLogDir() + ", or correct dataLogDir. If the log is lost for good, make this"
                        + " folder: the member then gets its data from the others.";
    }

    private RecoveredDataDir recover(DiskState state) throws IOException {
        SnapshotStore snapshots = new SnapshotStore(disk, layout.snapshotDir(state.history()));
        String logDir = layout.logDir(state.history());
        LogRecovery.Result result = new LogRecovery(disk, logDir, window, state.newest(), state.mark(),
                snapshots.highestZxid()).run();
        if (result.endIsLost()) {
            return reset(state, "the log in " + logDir + " ends before what was acknowledged, and how much that was"
                    + " is not known");
        }
        RecoveredLog recoveredLog = RecoveredLog.of(result, snapshots, state.mark());
        LogRun intact = recoveredLog.intact();
        TxnLog log = new TxnLog(disk, logDir, settings, intact.segments(), intact.end());
        FreeSpace freeSpace = new FreeSpace(disk, settings);
        freeSpace.refresh();
        if (freeSpace.isLow()) {
            snapshots.purgeOlder(); // even to start takes some
        }
        DiskState opened = activate(state, result, recoveredLog, log);
        HistoryStore store = new HistoryStore(disk, settings, window, epochFile, opened,
                new StoredHistory(state.history(), log, snapshots), recoveredLog);
        DiskState.Owner owner = opened.owner();
        String lost = owner.lossReason();
        return new RecoveredDataDir(
                new Storage.DiskIdentity(owner.clusterId(), owner.incarnation(), opened.boot(), store.recovered()),
                store, locks, lost == null ? null : new QuarantinedHistory(disk, layout).describe(lost, store));
    }

    /** Makes what was recovered durable, clears away what is not part of it, and raises the boot number. */
    private DiskState activate(DiskState state, LogRecovery.Result result, RecoveredLog recoveredLog, TxnLog log)
            throws IOException {
        // What was lost may still be of use to a person until a leader's history is here.
        if (state.owner().lossReason() == null || state.currentEpoch() > 0) {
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
     * After a failed fsync some file systems keep in memory what they did not write, and call it written at the next
     * one. So the last batch, which nothing proves yet, is written again before this member votes with it.
     *
     * @param mark a point up to which the log was durable once
     */
    private void beginSegment(TxnLog log, LogRecovery.Result result, RecoveredLog recoveredLog, LogPoint mark)
            throws IOException {
        long highest = log.highestNumber();
        log.deleteOthers(recoveredLog.earlier());
        LogPoint lastBatch = result.lastBatch();
        if (lastBatch != null && !log.segments().isEmpty() && mark.zxid() < log.end().zxid()) {
            log.rewriteTail(lastBatch, highest, window);
        } else if (!result.newestIsUnused() || log.segments().isEmpty()) {
            log.beginSegment(highest);
        }
    }

    /**
     * What a killed process wrote may be in memory only, and is about to be voted with.
     *
     * @param header written again when the one in the file is damaged
     */
    private void makeDurable(String path, LogFormat.@Nullable SegmentHeader header)
            throws IOException {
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
