package dev.quorate.cli.backup.changes;

import dev.quorate.admin.HistoryRequest;
import dev.quorate.cli.backup.history.EnsembleHistory;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.ensemble.offline.HistoryReplay;
import dev.quorate.ensemble.offline.LoggedTxn;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.Txn;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Passes each replayed transaction from a time on through an {@link OperationReader} and a {@link DeleteFolder}. */
abstract class FoldingListener implements HistoryReplay.Listener {
    final OperationReader operations = new OperationReader(this::needsValues, this::dispatch);
    final DeleteFolder folder;

    private final long fromMs;
    private final boolean mayStartMidway;
    private @Nullable OfflineTree tree;
    private long lastZxid = -1;
    private long logStartMs;
    private boolean started;

    /** Ends a replay before the present. */
    private static final class Complete extends RuntimeException {}

    /** @param mayStartMidway false if the changes of interest are known to begin at {@code fromMs} or later */
    FoldingListener(long fromMs, boolean mayStartMidway, boolean keepsEarlierValues) {
        this.fromMs = fromMs;
        this.mayStartMidway = mayStartMidway;
        this.folder = new DeleteFolder(keepsEarlierValues, this::onFold);
    }

    abstract boolean needsValues(Txn txn, String path);

    /** It must pass a delete to the {@link #folder}. */
    abstract void onOperation(Operation operation);

    abstract void onFold(DeleteFolder.Fold fold);

    /** Returns whether the transactions after this one can change nothing. */
    abstract boolean isCompleteAfter(long zxid);

    /**
     * Replays a member's log as far as needed, and returns the tree at that point.
     *
     * @param snapshotMs the replay starts with a snapshot of this time or earlier, if there is one
     */
    final OfflineTree replay(Admin admin, Feedback feedback, long snapshotMs) {
        try {
            tree = EnsembleHistory.replay(admin, new HistoryRequest(null, null, snapshotMs), feedback, this);
            folder.finish();
        } catch (Complete early) {
            // What is still open lies after the changes of interest.
        }
        return tree();
    }

    final OfflineTree tree() {
        return Objects.requireNonNull(tree);
    }

    /** Returns the time of the state before the first transaction; 0 if the log starts with the ensemble. */
    final long logStartMs() {
        return logStartMs;
    }

    @Override
    public final void onStart(long zxid, long timeMs) {
        // Another member continues if the first one fails half way. Its log may start later.
        if (zxid > lastZxid) {
            lastZxid = zxid;
            logStartMs = timeMs;
            if (zxid != 0 && timeMs >= fromMs) {
                folder.onGap(timeMs);
            } else if (mayStartMidway && fromMs > 0) {
                folder.onGap(fromMs - 1);
            }
        }
    }

    @Override
    public final void beforeTxn(long timeMs, Txn txn, OfflineTree before) {
        tree = before;
        if (started || timeMs >= fromMs) {
            operations.beforeTxn(txn, before);
        }
    }

    @Override
    public final void onTxn(LoggedTxn logged) {
        if (lastZxid < 0) { // a single log segment
            onStart(logged.previousZxid(), logged.timeMs());
        }
        if (logged.zxid() <= lastZxid) {
            return;
        }
        lastZxid = logged.zxid();
        started |= logged.timeMs() >= fromMs;
        if (started) {
            folder.onTxn(logged);
            operations.onTxn(logged);
            folder.afterTxn(logged);
        }
        if (isCompleteAfter(lastZxid)) {
            throw new Complete();
        }
    }

    private void dispatch(Operation operation) {
        if (operation.kind() == ZnodeChange.Kind.CREATE) {
            folder.onCreate(operation.path());
        }
        onOperation(operation);
    }
}
