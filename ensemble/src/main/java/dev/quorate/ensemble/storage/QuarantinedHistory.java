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
    private final DataDirLayout layout;

    QuarantinedHistory(Disk disk, DataDirLayout layout) {
        this.disk = disk;
        this.layout = layout;
    }

    /** Before the epoch file says something else. An empty history is not worth it: an older one may be beside it. */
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

    /** What was kept last; null when there is nothing, or it can't be read. */
    private @Nullable DiskState saved() throws IOException {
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
     * What people are told of it, after a look at all of its log. It is still told of one that was put back, until the
     * member has come to a later epoch.
     *
     * @param store what the member has opened
     */
    @Nullable
    QuarantinedData describe(String reason, HistoryStore store) throws IOException {
        DiskState saved = saved();
        if (saved == null) {
            return null;
        }
        if (saved.history() == store.current().number()) {
            return describe(reason, saved, store.recovered().lastZxid(), store.recovered().holes().isEmpty());
        }
        SnapshotStore snapshots = new SnapshotStore(disk, layout.snapshotDir(saved.history()));
        LogRecovery.Result found = new LogRecovery(disk, layout.logDir(saved.history()), new ReadWindow(), saved.newest(),
                saved.mark(), snapshots.highestZxid()).run();
        RecoveredLog recoveredLog = RecoveredLog.of(found, snapshots, saved.mark());
        return describe(reason, saved, recoveredLog.reachedZxid(), !found.endIsLost() && recoveredLog.isComplete());
    }

    private static QuarantinedData describe(String reason, DiskState saved, long lastZxid, boolean complete) {
        return new QuarantinedData(reason, saved.currentEpoch(), lastZxid, complete
                ? null
                : "the data that was set aside is damaged, entries are missing: ask another member, or put back"
                        + " another copy");
    }

    /**
     * Puts it back in its place. The member keeps its present incarnation, to which nobody gave a vote. Nothing happens
     * where it has a history by now: it is that one already, or a leader's.
     */
    void restore(EpochFile epochFile) throws IOException {
        DiskState saved = saved();
        if (saved != null && epochFile.read() instanceof EpochFile.ReadResult.State now && now.state().currentEpoch() == 0) {
            epochFile.write(now.state().restoredFrom(saved));
        }
    }

    /** The member has gone on from the history that was put back: it is one like any other. */
    void forget(long history) throws IOException {
        epochFile(history).delete();
    }
}
