package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Txn;
import java.util.LinkedHashMap;
import java.util.Set;

/**
 * Tells which reads can be affected by transactions that are logged and not applied yet. Their outcomes are unknown, so
 * it assumes that each one succeeds. It is local to the member, and no outcome depends on it.
 *
 * <p>Invariant: if {@link #mayAffect} is false, the read has the same answer now and after all added transactions.
 */
public final class UpcomingChanges {
    /** Bounds the memory, and the time for one transaction. Beyond it, every read counts as affected. */
    static final int MAX_PATHS = 50_000;

    private static final int NO_PARENT = -1;

    /** Keys with the zxid of the last transaction that names them, in the order of those zxids. */
    private static final class Marks<K> {
        private final LinkedHashMap<K, Long> zxids = new LinkedHashMap<>();

        void add(K key, long zxid) {
            zxids.putLast(key, zxid);
        }

        boolean contains(K key) {
            return zxids.containsKey(key);
        }

        int size() {
            return zxids.size();
        }

        void dropUpTo(long zxid) {
            while (!zxids.isEmpty() && zxids.firstEntry().getValue() <= zxid) {
                zxids.pollFirstEntry();
            }
        }
    }

    private final TreeState state;

    /** Znodes whose existence, data, ACL, stat or children may change. */
    private final Marks<String> znodes = new Marks<>();
    /** Znodes that may get a child whose name is not known yet. */
    private final Marks<String> sequentialParents = new Marks<>();
    /** Znodes that may be deleted with all their descendants. */
    private final Marks<String> subtrees = new Marks<>();
    /** Sessions that may get an ephemeral znode. */
    private final Marks<Long> owners = new Marks<>();

    private long lastAddedZxid;
    private long lastDroppedZxid;
    /** The last transaction that may change any znode. */
    private long lastChangeZxid;
    /** The last transaction that may create or delete any znode. */
    private long lastCreateOrDeleteZxid;
    /** The last transaction that may affect every read. */
    private long lastSweepingZxid;

    UpcomingChanges(TreeState state) {
        this.state = state;
    }

    /** Returns the zxid after which the next transaction must be added. */
    public long lastZxid() {
        return Math.max(lastAddedZxid, state.lastZxid);
    }

    /** Adds the next transaction of the log. */
    public void add(long zxid, Txn txn) {
        dropApplied();
        lastAddedZxid = zxid;
        add(txn.command(), txn.caller().sessionId());
    }

    /** Adds the next transaction of the log, which this build cannot decode. */
    public void addUnknown(long zxid) {
        lastAddedZxid = zxid;
        markAll();
    }

    private void add(Command command, long sessionId) {
        switch (command) {
            case Command.SetData set -> mark(znodes, set.path());
            case Command.SetAcl set -> mark(znodes, set.path());
            case Command.Create create -> addCreate(create, sessionId);
            case Command.CreateIfNotExists conditional -> addCreate(conditional.create(), sessionId);
            case Command.Delete delete -> markWithParent(delete.path());
            case Command.DeleteContainer delete -> markWithParent(delete.path());
            case Command.RemoveRecursive remove -> {
                markWithParent(remove.path());
                mark(subtrees, remove.path());
            }
            case Command.Multi multi -> multi.ops().forEach(op -> add(op, sessionId));
            case Command.CloseSession close -> addClose(close.sessionId());
            case Command.Final unused -> mark(znodes, ZnodePaths.CONFIG);
            case Command.Bootstrap unused -> markAll();
            case Command.Recover unused -> markAll();
            case Command.TenantChange unused -> markAll();
            case Command.MigrationStep unused -> markAll();
            // No read shows the rest. They are listed so that a new command needs a decision.
            case Command.Check unused -> {}
            case Command.CheckNotExists unused -> {}
            case Command.CreateSession unused -> {}
            case Command.AttachSession unused -> {}
            case Command.Reconfig unused -> {}
            case Command.RaiseLevel unused -> {}
            case Command.Joint unused -> {}
            case Command.Abandon unused -> {}
            case Command.AnnounceCapacity unused -> {}
        }
    }

    private void addCreate(Command.Create create, long sessionId) {
        markWithParent(create.path());
        int lastSlash = create.path().lastIndexOf('/');
        if (create.mode().isSequential() && lastSlash != NO_PARENT) {
            mark(sequentialParents, ZnodePaths.parent(create.path(), lastSlash));
        }
        if (create.mode().isEphemeral()) {
            owners.add(sessionId, lastAddedZxid);
        }
    }

    private void addClose(long sessionId) {
        Set<String> ephemerals = state.sessions.ephemerals(sessionId);
        // The tree cannot list an ephemeral znode whose creation is still upcoming.
        if (owners.contains(sessionId) || znodes.size() + ephemerals.size() > MAX_PATHS) {
            markAll();
        } else {
            ephemerals.forEach(this::markWithParent);
        }
    }

    private void markWithParent(String path) {
        lastCreateOrDeleteZxid = lastAddedZxid;
        mark(znodes, path);
        int lastSlash = path.lastIndexOf('/');
        if (lastSlash != NO_PARENT) {
            mark(znodes, ZnodePaths.parent(path, lastSlash));
        }
    }

    private void mark(Marks<String> marks, String path) {
        lastChangeZxid = lastAddedZxid;
        if (marks.size() < MAX_PATHS) {
            marks.add(canonical(path), lastAddedZxid);
        } else {
            markAll();
        }
    }

    private void markAll() {
        lastSweepingZxid = lastAddedZxid;
    }

    /** Returns whether a transaction that was added and is not applied yet may change the answer to this read. */
    public boolean mayAffect(Request.Read read) {
        dropApplied();
        return switch (read) {
            case Request.ReadOp op -> mayChange(op.path());
            case Request.GetAcl get -> mayChange(get.path());
            case Request.MultiRead multi ->
                multi.isLarge() ? mayChangeAnyZnode() : multi.ops().stream().anyMatch(op -> mayChange(op.path()));
            case Request.GetAllChildrenNumber count -> isUpcoming(lastCreateOrDeleteZxid) || mayChange(count.path());
            case Request.GetEphemerals unused -> isUpcoming(lastCreateOrDeleteZxid) || isUpcoming(lastSweepingZxid);
            case Request.CheckWatches check -> mayChange(check.path());
            // A recursive watch must not report a change from before it was added, or miss one from before its removal.
            case Request.AddWatch unused -> mayChangeAnyZnode();
            case Request.RemoveWatches unused -> mayChangeAnyZnode();
            // A restored watch fires for an upcoming change either way.
            case Request.SetWatches unused -> false;
            case Request.WhoAmI unused -> false;
        };
    }

    private boolean mayChangeAnyZnode() {
        return isUpcoming(lastChangeZxid) || isUpcoming(lastSweepingZxid);
    }

    private boolean mayChange(String path) {
        return isUpcoming(lastSweepingZxid)
                || znodes.contains(canonical(path))
                // Any write may change the usage that a quota's stats show.
                || (isUpcoming(lastChangeZxid) && ZnodePaths.isQuotaPath(path))
                || mayBecomeSequentialZnode(path)
                || isInRemovedSubtree(path);
    }

    private boolean mayBecomeSequentialZnode(String path) {
        int lastSlash = sequentialParents.size() == 0 ? NO_PARENT : path.lastIndexOf('/');
        return lastSlash != NO_PARENT
                && Character.isDigit(path.charAt(path.length() - 1))
                && sequentialParents.contains(ZnodePaths.parent(path, lastSlash))
                && state.znodes.find(path) == ZnodeTable.NONE;
    }

    private boolean isInRemovedSubtree(String path) {
        // Only a znode that exists has few enough ancestors to look them all up.
        if (subtrees.size() == 0 || state.znodes.find(path) == ZnodeTable.NONE) {
            return false;
        }
        for (int slash = path.indexOf('/'); slash >= 0; slash = path.indexOf('/', slash + 1)) {
            if (subtrees.contains(ZnodePaths.parent(path, slash))) {
                return true;
            }
        }
        return false;
    }

    /** Forgets the transactions that the tree has applied. */
    public void dropApplied() {
        if (lastDroppedZxid != state.lastZxid) {
            lastDroppedZxid = state.lastZxid;
            znodes.dropUpTo(lastDroppedZxid);
            sequentialParents.dropUpTo(lastDroppedZxid);
            subtrees.dropUpTo(lastDroppedZxid);
            owners.dropUpTo(lastDroppedZxid);
        }
    }

    private boolean isUpcoming(long zxid) {
        return zxid > state.lastZxid;
    }

    /** An empty path means the root. */
    private static String canonical(String path) {
        return path.isEmpty() ? ZnodePaths.ROOT : path;
    }
}
