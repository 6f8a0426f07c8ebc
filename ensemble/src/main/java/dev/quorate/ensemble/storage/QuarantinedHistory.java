package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.snapshot.SnapshotStore;
import dev.quorate.ensemble.storage.meta.EpochFile;
import dev.quorate.ensemble.storage.meta.DiskState;
import dev.quorate.ensemble.storage.log.LogRecovery;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.member.port.QuarantinedData;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * A history that was written under another claim, or of which others know a later state. The member begins anew beside it, and votes with nothing of it. What
 * the epoch file said of it is kept in its folder, and goes with that: so it can be put back when people say that nobody
 * has anything newer, and is gone as soon as the member has a leader's history.
 */
final class QuarantinedHistory {
    private final Disk disk;
    private final DataDirLayout folders;

    QuarantinedHistory(Disk disk, DataDirLayout folders) {
        this.disk = disk;
        this.folders = folders;
    }

    /** Before the epoch file says something else. An empty history is not worth it: an older one may be beside it. */
    void keep(DiskState state) throws IOException {
        if (state.currentEpoch() == 0) {
            return;
        }
        folders.create(state.history());
        try (EpochFile file = epochFile(state.history())) {
            file.read();
            file.write(state);
        }
    }

    private EpochFile epochFile(long history) {
        return new EpochFile(disk, folders.snapshotDir(history));
    }

    /** What was kept last; null when there is nothing, or it can't be read. */
    private @Nullable DiskState kept() throws IOException {
        for (long number : folders.histories().descendingSet()) {
            try (EpochFile file = epochFile(number)) {
                if (file.read() instanceof EpochFile.Found.State found) {
                    return found.state();
                }
            }
        }
        return null;
    }

    /**
     * What people are told of it, after a look at all of its log. It is still told of one that was put back, until the
     * member has come to a later epoch.
     *
     * @param store what the member has opened
     */
    @Nullable
    QuarantinedData describe(String reason, HistoryStore store) throws IOException {
        DiskState kept = kept();
        if (kept == null) {
            return null;
        }
        if (kept.history() == store.current().number()) {
            return describe(reason, kept, store.recovered().lastZxid(), store.recovered().holes().isEmpty());
        }
        SnapshotStore snapshots = new SnapshotStore(disk, folders.snapshotDir(kept.history()));
        LogRecovery.Result found = new LogRecovery(disk, folders.logDir(kept.history()), new ReadWindow(), kept.newest(),
                kept.mark(), snapshots.highestZxid()).run();
        RecoveredLog remains = RecoveredLog.of(found, snapshots, kept.mark());
        return describe(reason, kept, remains.claimZxid(), !found.endIsLost() && remains.isWhole());
    }

    private static QuarantinedData describe(String reason, DiskState kept, long lastZxid, boolean whole) {
        return new QuarantinedData(reason, kept.currentEpoch(), lastZxid, whole
                ? null
                : "the data that was set aside is damaged, entries are missing: ask another member, or put back"
                        + " another copy");
    }

    /**
     * Puts it back in its place. The member keeps its present incarnation, to which nobody gave a vote. Nothing happens
     * where it has a history by now: it is that one already, or a leader's.
     */
    void putBack(EpochFile epochFile) throws IOException {
        DiskState kept = kept();
        if (kept != null && epochFile.read() instanceof EpochFile.Found.State now && now.state().currentEpoch() == 0) {
            epochFile.write(now.state().goingOnWith(kept));
        }
    }

    /** The member has gone on from the history that was put back: it is one like any other. */
    void forget(long history) throws IOException {
        epochFile(history).delete();
    }
}
