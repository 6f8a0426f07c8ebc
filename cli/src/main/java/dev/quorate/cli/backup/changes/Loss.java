package dev.quorate.cli.backup.changes;

import dev.quorate.cli.backup.changes.ZnodeChange.Kind;
import dev.quorate.cli.connect.Admin;
import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.ExitCode;
import dev.quorate.cli.terminal.Feedback;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.model.Tenants;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * What one change has deleted or overwritten.
 *
 * @param change as this replay has found it. It may be larger than in a list that was cut, or read while it went on
 * @param znodes in the order of their changes; a path may occur again
 * @param tenants at the time of the change
 * @param later the tree at some time after the change
 */
public record Loss(ZnodeChange change, List<LostZnode> znodes, Tenants tenants, OfflineTree later) {
    /**
     * Replays a member's log for the change that contains a position.
     *
     * @param session that of the change
     * @param fromMs when it began, or its earlier deletes did; 0 if that is not known
     * @param withEarlier whether to include its {@link ZnodeChange#earlier} deletes
     */
    public static Loss read(
            Admin admin, Feedback feedback, Position position, long session, long fromMs, boolean withEarlier) {
        var search = new Search(position, session, fromMs, withEarlier);
        search.replay(admin, feedback, Math.max(0, fromMs - 1));
        if (search.found != null) {
            return search.found;
        } else if (fromMs > 0) { // after a clock was set back, the time may select too late a snapshot
            return read(admin, feedback, position, session, 0, withEarlier);
        }
        throw new CliException(
                ExitCode.NOT_FOUND, "The retained log no longer has this change. Restore it from a backup");
    }

    /** Keeps the values of one session's changes, until it knows that they belong to another fold. */
    private static final class Search extends FoldingListener {
        private final Position position;
        private final long session;
        private final boolean withEarlier;

        /** The znodes share their ancestors, until a transaction may have changed one. */
        private Map<String, LostZnode> ancestors = new HashMap<>();

        private Tenants tenants = Tenants.NONE;
        private boolean isFolding;
        private @Nullable Loss found;

        Search(Position position, long session, long fromMs, boolean withEarlier) {
            super(fromMs, false, withEarlier);
            this.position = position;
            this.session = session;
            this.withEarlier = withEarlier;
        }

        @Override
        boolean needsValues(Txn txn, String path) {
            return txn.caller().sessionId() == session;
        }

        @Override
        void onOperation(Operation operation) {
            boolean isWanted = operation.position().equals(position);
            if (isWanted) {
                tenants = tree().tenants();
            }
            if (operation.kind() == Kind.DELETE) {
                isFolding |= isWanted;
                boolean isOwn = Change.sessionId(operation.logged()) == session;
                folder.onDelete(operation, isWanted, isOwn ? lost(operation) : null);
                return;
            }
            if (!ancestors.isEmpty()) {
                ancestors = new HashMap<>();
            }
            if (isWanted) {
                List<LostZnode> znodes = operation.before() == null ? List.of() : List.of(lost(operation));
                found = new Loss(ZnodeChange.of(operation), znodes, tenants, tree());
            }
        }

        private LostZnode lost(Operation operation) {
            return withAncestors(operation.path(), operation.before(), operation.timeMs());
        }

        private LostZnode withAncestors(String path, @Nullable ZnodeState state, long timeMs) {
            LostZnode parent = null;
            if (!path.equals(ZnodePath.ROOT)) {
                String above = ZnodePath.parent(path);
                parent = ancestors.get(above);
                if (parent == null) {
                    parent = withAncestors(above, operations.stateOf(above), timeMs);
                    ancestors.put(above, parent);
                }
            }
            return new LostZnode(path, Objects.requireNonNull(state), timeMs, parent);
        }

        @Override
        void onFold(DeleteFolder.Fold fold) {
            if (fold.own().selected()) {
                Deletes deletes = withEarlier ? fold.own().plus(fold.earlier().deletes()) : fold.own();
                found = new Loss(ZnodeChange.of(fold), deletes.list(), tenants, tree());
            }
        }

        @Override
        boolean isCompleteAfter(long zxid) {
            return found != null || (zxid >= position.zxid() && !isFolding);
        }
    }
}
