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

/** Passes each replayed transaction from a time on through an {@link OperationReader}, once. */
abstract class OperationListener implements HistoryReplay.Listener {
    final OperationReader operations = new OperationReader(this::needsValues, this::onOperation);
    final long fromMs;

    private @Nullable OfflineTree tree;
    private long lastZxid = -1;
    private long logStartMs;
    private boolean started;

    /** Ends a replay before the present. */
    private static final class Complete extends RuntimeException {}

    OperationListener(long fromMs) {
        this.fromMs = fromMs;
    }

    abstract boolean needsValues(Txn txn, String path);

    abstract void onOperation(Operation operation);

    /** Says that the log lacks the transactions up to this one, which may happen again midway. */
    abstract void onLogStart(long zxid, long timeMs);

    /** Returns whether the transactions after this one can change nothing. */
    abstract boolean isCompleteAfter(LoggedTxn logged);

    void readOperations(LoggedTxn logged) {
        operations.onTxn(logged);
    }

    /**
     * Replays a member's log as far as needed.
     *
     * @param snapshotMs the replay starts with a snapshot of this time or earlier, if there is one
     * @return whether it has reached the end of the log
     */
    final boolean replay(Admin admin, Feedback feedback, long snapshotMs) {
        try {
            tree = EnsembleHistory.replay(admin, new HistoryRequest(null, null, snapshotMs), feedback, this);
            return true;
        } catch (Complete early) {
            return false;
        }
    }

    /** Returns the tree after the last replayed transaction. */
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
            onLogStart(zxid, timeMs);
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
            readOperations(logged);
        }
        if (isCompleteAfter(logged)) {
            throw new Complete();
        }
    }
}
