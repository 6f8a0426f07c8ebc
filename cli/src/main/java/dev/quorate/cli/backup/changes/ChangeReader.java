package dev.quorate.cli.backup.changes;

import dev.quorate.cli.backup.changes.ZnodeChange.Kind;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.offline.LoggedTxn;
import dev.quorate.ensemble.tree.model.Txn;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the changes of a period that touch a subtree, in no particular order. It folds before it filters, so it passes
 * on a whole recursive delete, also if only a part of that lies in the subtree or in the period.
 */
public final class ChangeReader extends OperationListener {
    /** The check for open deletes visits them all. */
    private static final int CHECK_INTERVAL = 1024;

    private final DeleteGrouper grouper = new DeleteGrouper(this::onFold);
    private final String top;
    private final long sinceMs;
    private final Set<Kind> kinds;
    private final boolean listsWrites;
    private final Position before;
    private final Consumer<ZnodeChange> sink;
    private long lastCreateZxid;
    private long lastDeleteZxid;

    public ChangeReader(String top, long sinceMs, Set<Kind> kinds, Consumer<ZnodeChange> sink) {
        this(top, sinceMs, kinds, null, sink);
    }

    /** @param before leaves out the change at this position, and later ones */
    ChangeReader(String top, long sinceMs, Set<Kind> kinds, @Nullable Position before, Consumer<ZnodeChange> sink) {
        super(Math.max(0, sinceMs - DeleteGrouper.MAX_PAUSE_MS));
        this.top = top;
        this.sinceMs = sinceMs;
        this.kinds = kinds;
        this.listsWrites = !Set.of(Kind.DELETE, Kind.DELETE_CHILDREN).containsAll(kinds);
        this.before = before == null ? Position.END : before;
        this.sink = sink;
    }

    /** Passes on the deletes at the end of the log. */
    public void finish() {
        grouper.finish();
    }

    /** Returns the last create in the subtree before the period's first delete there, or 0. */
    public long lastCreateZxid() {
        return lastCreateZxid;
    }

    /** Returns the period's last delete in the subtree, or 0. */
    public long lastDeleteZxid() {
        return lastDeleteZxid;
    }

    @Override
    boolean needsValues(Txn txn, String path) {
        return listsWrites && ZnodePath.contains(top, path);
    }

    @Override
    void onLogStart(long zxid, long timeMs) {
        if (zxid != 0 && timeMs >= fromMs) {
            grouper.onGap(timeMs);
        } else if (fromMs > 0) {
            grouper.onGap(fromMs - 1);
        }
    }

    @Override
    void readOperations(LoggedTxn logged) {
        grouper.onTxn(logged);
        super.readOperations(logged);
        grouper.afterTxn(logged);
    }

    @Override
    void onOperation(Operation operation) {
        if (operation.kind() == Kind.CREATE) {
            grouper.onCreate(operation.path());
        }
        boolean inSubtree = ZnodePath.contains(top, operation.path());
        if (inSubtree && operation.kind() == Kind.DELETE && operation.timeMs() >= sinceMs) {
            lastDeleteZxid = operation.position().zxid();
        } else if (inSubtree && operation.kind() == Kind.CREATE && lastDeleteZxid == 0) {
            lastCreateZxid = operation.position().zxid();
        }
        if (operation.kind() == Kind.DELETE) {
            grouper.onDelete(operation, inSubtree);
        } else if (inSubtree && matches(operation, operation.kind())) {
            sink.accept(ZnodeChange.of(operation));
        }
    }

    private void onFold(DeleteGrouper.Fold fold) {
        // A racing producer may have ended the part of a recursive delete that has the subtree.
        boolean touches = fold.own().selected() || fold.ended().selected();
        if (touches && matches(fold.last(), fold.kind())) {
            sink.accept(ZnodeChange.of(fold));
        }
    }

    private boolean matches(Operation last, Kind kind) {
        return kinds.contains(kind)
                && last.timeMs() >= sinceMs
                && last.position().compareTo(before) < 0;
    }

    @Override
    boolean isCompleteAfter(LoggedTxn logged) {
        long zxid = logged.zxid();
        return zxid >= before.zxid()
                && (zxid - before.zxid()) % CHECK_INTERVAL == 0
                && !grouper.hasOpenDeletesUntil(before.zxid());
    }
}
