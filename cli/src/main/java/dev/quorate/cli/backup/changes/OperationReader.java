package dev.quorate.cli.backup.changes;

import dev.quorate.cli.backup.changes.ZnodeChange.Kind;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.offline.LoggedTxn;
import dev.quorate.ensemble.offline.OfflineTree;
import dev.quorate.ensemble.tree.ZnodePaths;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Splits replayed transactions into one operation for each changed znode, with its state just before that. */
final class OperationReader {
    /** A multi gives all its writes to a znode one mzxid, which therefore identifies no state between them. */
    private static final long NO_MZXID = -1;

    private final BiPredicate<Txn, String> needsValues;
    private final Consumer<Operation> sink;

    /** The existing znodes that the current transaction names. Each of its operations updates them. */
    private Map<String, ZnodeState> states = new HashMap<>();

    private @Nullable OfflineTree tree;
    private boolean hasDeletes;
    private int index;

    /** @param needsValues selects the creates and writes that get their states. Every delete does */
    OperationReader(BiPredicate<Txn, String> needsValues, Consumer<Operation> sink) {
        this.needsValues = needsValues;
        this.sink = sink;
    }

    void beforeTxn(Txn txn, OfflineTree before) {
        tree = before;
        hasDeletes = false;
        if (!states.isEmpty()) {
            states = new HashMap<>(); // clearing takes as long as the largest transaction so far
        }
        for (Command command : Change.commands(txn)) {
            String path = Change.path(command);
            hasDeletes |= command instanceof Command.Delete || command instanceof Command.RemoveRecursive;
            switch (command) {
                case Command.CloseSession close ->
                    before.ephemerals(close.sessionId()).forEach(this::remember);
                case Command.RemoveRecursive _ -> {
                    SnapshotRecord.Znode top = find(path);
                    int limit =
                            Command.RemoveRecursive.MAX_ZNODES + txn.command().operations();
                    if (top != null && before.subtreeSize(path) <= limit) { // otherwise it fails
                        rememberSubtree(before, path, top);
                    }
                }
                case Command.Delete _, Command.DeleteContainer _, Command.CreateIfNotExists _ -> remember(path);
                case Command.SetData _, Command.SetAcl _ when needsValues.test(txn, path) -> remember(path);
                default -> {}
            }
        }
    }

    private void remember(String path) {
        SnapshotRecord.Znode znode = find(path);
        if (znode != null) {
            states.put(path, znode.state());
        }
    }

    private void rememberSubtree(OfflineTree before, String path, SnapshotRecord.Znode znode) {
        states.put(path, znode.state());
        before.children(znode)
                .forEachRemaining(child -> rememberSubtree(
                        before, ZnodePath.child(path, child.name().text()), child));
    }

    private SnapshotRecord.@Nullable Znode find(String path) {
        return tree != null && ZnodePaths.isValid(path) ? tree.find(path) : null;
    }

    /** Returns a znode that exists at the operation which the sink is handling. */
    @Nullable
    ZnodeState stateOf(String path) {
        ZnodeState named = states.get(path);
        SnapshotRecord.Znode znode = named == null ? find(path) : null;
        return znode == null ? named : znode.state();
    }

    void onTxn(LoggedTxn logged) {
        if (Change.advancesCounters(logged.txn())) {
            return;
        }
        index = 0;
        List<? extends Command> commands = Change.commands(logged.txn());
        for (int i = 0; i < commands.size(); i++) {
            Outcome outcome = logged.outcome() instanceof Outcome.MultiDone multi
                    ? multi.results().get(i)
                    : logged.outcome();
            if (outcome == null || Change.result(outcome).equals(Change.OK)) {
                onCommand(logged, commands.get(i), outcome);
            }
        }
    }

    /** @param outcome null if the log is read without its tree */
    private void onCommand(LoggedTxn logged, Command command, @Nullable Outcome outcome) {
        String path = outcome instanceof Outcome.Created created ? created.path() : Change.path(command);
        ZnodeState old = states.get(path);
        switch (command) {
            case Command.Create create -> emit(logged, command, Kind.CREATE, path, created(logged, create, path));
            case Command.CreateIfNotExists maybe
            when old == null -> emit(logged, command, Kind.CREATE, path, created(logged, maybe.create(), path));
            case Command.SetData set ->
                emit(logged, command, Kind.SET_DATA, path, old == null ? null : withData(old, set.data()));
            case Command.SetAcl _ -> {
                SnapshotRecord.Znode now = old == null ? null : find(path);
                emit(logged, command, Kind.SET_ACL, path, now == null ? null : now.state());
            }
            case Command.CloseSession _ -> deleteAll(logged, command, ZnodePath.ROOT);
            case Command.RemoveRecursive _ when outcome != null -> deleteAll(logged, command, path);
            case Command.Delete _, Command.DeleteContainer _, Command.RemoveRecursive _
            when outcome instanceof Outcome.Deleted || (outcome == null && ZnodePaths.isValid(path)) ->
                emit(logged, command, Kind.DELETE, path, null);
            default -> {}
        }
    }

    /** Children come before their parents, in an order that is the same on every member. */
    private void deleteAll(LoggedTxn logged, Command command, String top) {
        states.keySet().stream()
                .filter(path -> ZnodePath.contains(top, path))
                .sorted(Comparator.reverseOrder())
                .toList()
                .forEach(path -> emit(logged, command, Kind.DELETE, path, null));
    }

    private void emit(LoggedTxn logged, Command command, Kind kind, String path, @Nullable ZnodeState after) {
        ZnodeState before = after == null ? states.remove(path) : states.put(path, after);
        sink.accept(new Operation(logged, new Position(logged.zxid(), index++), command, kind, path, before, after));
    }

    private @Nullable ZnodeState created(LoggedTxn logged, Command.Create create, String path) {
        boolean isNeeded = needsValues.test(logged.txn(), path);
        if (!isNeeded && !hasDeletes) {
            return null;
        }
        // Only the tree has the ACL with auth: resolved, unless the same multi has deleted the znode again.
        SnapshotRecord.Znode now = isNeeded ? find(path) : null;
        long zxid = logged.zxid();
        return new ZnodeState(
                zxid,
                NO_MZXID,
                zxid,
                logged.timeMs(),
                logged.timeMs(),
                0,
                0,
                0,
                create.mode().isEphemeral() ? logged.txn().caller().sessionId() : 0,
                create.mode() == CreateMode.CONTAINER,
                now == null ? create.acl() : now.state().acl(),
                create.data(),
                create.ttlMs());
    }

    private static ZnodeState withData(ZnodeState old, @Nullable Bytes data) {
        return new ZnodeState(
                old.czxid(),
                NO_MZXID,
                old.pzxid(),
                old.ctimeMs(),
                old.mtimeMs(),
                old.version() + 1,
                old.createdChildren(),
                old.aversion(),
                old.ephemeralOwner(),
                old.container(),
                old.acl(),
                data,
                old.ttlMs());
    }
}
