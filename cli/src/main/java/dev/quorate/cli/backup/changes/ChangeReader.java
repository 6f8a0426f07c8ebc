package dev.quorate.cli.backup.changes;

import dev.quorate.cli.backup.changes.ZnodeChange.Kind;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.tree.model.Txn;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the changes of a period that touch a subtree, in no particular order. It folds before it filters, so it passes
 * on a whole recursive delete, also if only a part of that lies in the subtree or in the period.
 */
public final class ChangeReader extends FoldingListener {
    private static final Position END = new Position(Long.MAX_VALUE, 0);

    /** The check for open deletes visits them all. */
    private static final int CHECK_INTERVAL = 1024;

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
        super(Math.max(0, sinceMs - DeleteFolder.MAX_PAUSE_MS), true, false);
        this.top = top;
        this.sinceMs = sinceMs;
        this.kinds = kinds;
        this.listsWrites = !Set.of(Kind.DELETE, Kind.DELETE_CHILDREN).containsAll(kinds);
        this.before = before == null ? END : before;
        this.sink = sink;
    }

    /** Passes on the deletes at the end of the log. */
    public void finish() {
        folder.finish();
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
    void onOperation(Operation operation) {
        boolean inSubtree = ZnodePath.contains(top, operation.path());
        if (inSubtree && operation.kind() == Kind.DELETE && operation.timeMs() >= sinceMs) {
            lastDeleteZxid = operation.position().zxid();
        } else if (inSubtree && operation.kind() == Kind.CREATE && lastDeleteZxid == 0) {
            lastCreateZxid = operation.position().zxid();
        }
        if (operation.kind() == Kind.DELETE) {
            folder.onDelete(operation, inSubtree, null);
        } else if (inSubtree && matches(operation, operation.kind())) {
            sink.accept(ZnodeChange.of(operation));
        }
    }

    @Override
    void onFold(DeleteFolder.Fold fold) {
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
    boolean isCompleteAfter(long zxid) {
        return zxid >= before.zxid()
                && (zxid - before.zxid()) % CHECK_INTERVAL == 0
                && !folder.hasOpenDeletesUntil(before.zxid());
    }
}
