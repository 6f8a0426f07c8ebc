package dev.quorate.cli.backup.changes;

import dev.quorate.cli.backup.changes.Surroundings.Scope;
import dev.quorate.cli.backup.changes.Surroundings.Zone;
import dev.quorate.cli.backup.changes.ZnodeChange.Kind;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.offline.LoggedTxn;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Map;
import java.util.Objects;
import java.util.Set;

/** Collects the {@link SelectedChanges} during a replay. It groups nothing, so only the selection decides. */
final class SelectionReader extends OperationListener {
    private final Selection selection;
    private final long untilMs;
    private final Surroundings surroundings;
    private final Map<String, SelectedZnode> znodes = new HashMap<>();
    private final Map<String, ZnodeState> ephemerals = new HashMap<>();
    private final Map<String, ZnodeState> ancestors = new HashMap<>();

    /** The ancestors that no operation has changed since their state was stored. */
    private final Set<String> currentAncestors = new HashSet<>();

    private final Map<String, Tenant> tenants = new HashMap<>();
    private long tenantsVersion = -1;

    /** It only advances, also if a clock is set back. */
    private Zone zone = Zone.BEFORE;

    private long logStartZxid;
    private boolean hasGap;

    SelectionReader(Selection selection) {
        super(Math.max(0, selection.first().timeMs() - Selection.MARGIN_MS));
        this.selection = selection;
        this.untilMs = selection.last().timeMs() + Selection.MARGIN_MS;
        this.surroundings = new Surroundings(selection.session() != null);
    }

    @Override
    void onLogStart(long zxid, long timeMs) {
        Position first = selection.first().position();
        hasGap |= zone != Zone.BEFORE || (first != null && first.zxid() <= zxid);
        logStartZxid = zxid;
    }

    /** Returns whether selected changes are known to be missing from the log that was read. */
    boolean hasGap() {
        return hasGap;
    }

    @Override
    boolean needsValues(Txn txn, String path) {
        return selection.hasPath(path)
                || (selection.session() != null
                        && selection.hasSession(txn.caller().sessionId()));
    }

    @Override
    void onOperation(Operation operation) {
        if (zone == Zone.BEFORE && selection.first().compareTo(operation) <= 0) {
            zone = Zone.BETWEEN;
        }
        if (zone == Zone.BETWEEN && selection.last().compareTo(operation) < 0) {
            zone = Zone.AFTER;
        }
        if (zone == Zone.AFTER && operation.timeMs() > untilMs) {
            return;
        }
        String path = operation.path();
        long session = Change.sessionId(operation.logged());
        Scope scope = Scope.of(selection.hasPath(path), selection.hasSession(session));
        surroundings.add(
                zone,
                new Surroundings.Entry(
                        operation.position(),
                        operation.timeMs(),
                        session,
                        operation.kind(),
                        path,
                        operation.isEphemeral(),
                        scope));
        if (zone == Zone.BETWEEN) {
            currentAncestors.remove(path);
            if (operation.kind() == Kind.CREATE) {
                currentAncestors.remove(ZnodePath.parent(path)); // its sequence counter
            }
            if (scope == Scope.PATH_AND_SESSION) {
                select(operation);
            }
        }
    }

    private void select(Operation operation) {
        String path = operation.path();
        if (operation.isEphemeral()) {
            ephemerals.put(path, Objects.requireNonNullElseGet(operation.before(), operation::after));
            return;
        }
        znodes.computeIfAbsent(path, unused -> new SelectedZnode(operation)).add(operation);
        for (String above = path; operation.kind() != Kind.CREATE && !above.equals(ZnodePath.ROOT); ) {
            above = ZnodePath.parent(above);
            if (currentAncestors.add(above)) {
                ancestors.put(above, Objects.requireNonNull(operations.stateOf(above)));
            }
        }
        if (tenantsVersion != tree().tenants().version()) {
            tenantsVersion = tree().tenants().version();
            tree().tenants().all().forEach(tenant -> tenants.put(tenant.path(), tenant));
        }
    }

    @Override
    boolean isCompleteAfter(LoggedTxn logged) {
        Position last = selection.last().position();
        return hasGap || (logged.timeMs() > untilMs && (last == null || logged.zxid() >= last.zxid()));
    }

    SelectedChanges result() {
        // A session's id is the zxid of its creation, unless ZooKeeper has issued it.
        Long session = selection.session();
        boolean hasWholeSession = session != null && session > logStartZxid && session <= tree().lastZxid();
        boolean startsLate = logStartZxid != 0 && logStartMs() >= fromMs && !hasWholeSession;
        return new SelectedChanges(
                znodes,
                ephemerals,
                ancestors,
                tenants.values(),
                surroundings,
                startsLate ? logStartMs() : null,
                tree());
    }
}
