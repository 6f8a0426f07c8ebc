package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.member.port.QuarantinedData;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.storage.log.LogRecovery;
import dev.quorate.ensemble.storage.meta.DiskState;
import dev.quorate.ensemble.storage.meta.EpochFile;
import dev.quorate.ensemble.storage.snapshot.SnapshotStore;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.RecoveredState;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Quarantines and restores a history (a log and its snapshots) that may be outdated, because it was copied from another
 * PVC or other members have seen a later state of this disk. The member restarts with an empty history next to it and
 * never votes with the quarantined one.
 *
 * <p>The old content of the epoch file is saved in the history's own directory. An administrator can therefore restore
 * the history if no member has newer data. The directory is deleted once the member has received a leader's history.
 */
final class QuarantinedHistory {
    private final Disk disk;
    private final DataDirLayout layout;

    QuarantinedHistory(Disk disk, DataDirLayout layout) {
        this.disk = disk;
        this.layout = layout;
    }

    /**
     * Saves {@code state} in its history's directory. Call it before the epoch file is reset. An empty history is
     * skipped, so that it does not hide an older quarantined one.
     */
    void quarantine(DiskState state) throws IOException {
        if (state.currentEpoch() == 0) {
            return;
        }
        layout.create(state.history());
        try (EpochFile file = epochFile(state.history())) {
            file.read();
            file.write(state);
        }
    }

    private EpochFile epochFile(long history) {
        return new EpochFile(disk, layout.snapshotDir(history));
    }

    /** Returns the most recently quarantined state, or null if there is no readable one. */
    @Nullable
    DiskState saved() throws IOException {
        for (long number : layout.histories().descendingSet()) {
            try (EpochFile file = epochFile(number)) {
                if (file.read() instanceof EpochFile.ReadResult.State found) {
                    return found.state();
                }
            }
        }
        return null;
    }

    /**
     * Scans the quarantined log and describes it for the status page. A restored history is still reported until the
     * member reaches a later epoch.
     *
     * @param store the member's open data
     * @return null if nothing is quarantined
     */
    @Nullable
    QuarantinedData describe(String reason, HistoryStore store) throws IOException {
        DiskState saved = saved();
        if (saved == null) {
            return null;
        }
        if (saved.history() == store.current().number()) {
            RecoveredState restored = store.recovered();
            boolean complete = restored.holes().stream().allMatch(Hole::isLastWrite);
            return describe(reason, saved, complete ? restored.intactZxid() : restored.lastZxid(), complete);
        }
        SnapshotStore snapshots = new SnapshotStore(disk, layout.snapshotDir(saved.history()));
        LogRecovery.Result found = new LogRecovery(
                        disk,
                        layout.logDir(saved.history()),
                        new ReadWindow(),
                        saved.newest(),
                        saved.mark(),
                        snapshots.highestZxid(),
                        saved.currentEpoch())
                .run();
        RecoveredLog recoveredLog = RecoveredLog.of(found, snapshots, saved.mark());
        return describe(
                reason, saved, recoveredLog.reachedZxid(), !found.endIsLost() && recoveredLog.hasAllProvenEntries());
    }

    private static QuarantinedData describe(String reason, DiskState saved, long lastZxid, boolean complete) {
        return new QuarantinedData(
                reason,
                saved.currentEpoch(),
                lastZxid,
                complete
                        ? null
                        : "The quarantined data is damaged and lacks log entries: recover from another member, or restore"
                                + " another backup");
    }

    /**
     * Makes the quarantined history the current one. The member keeps its new incarnation, which has no vote. Does
     * nothing if the member already has a history, whether restored or received from a leader.
     */
    void restore(EpochFile epochFile) throws IOException {
        DiskState saved = saved();
        if (saved != null
                && epochFile.read() instanceof EpochFile.ReadResult.State now
                && now.state().currentEpoch() == 0) {
            epochFile.write(now.state().restoredFrom(saved));
        }
    }

    /** Deletes the saved state once the member has advanced past the restored history. */
    void forget(long history) throws IOException {
        epochFile(history).delete();
    }
}
