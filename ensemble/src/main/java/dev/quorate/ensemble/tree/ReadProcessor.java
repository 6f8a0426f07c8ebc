package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.AddWatchMode;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.ChildFilter;
import dev.quorate.ensemble.tree.model.ChildNames;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.EventType;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.Refusal;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.Tenants;
import dev.quorate.ensemble.tree.model.WatcherType;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Answers read and watch requests from the local state, with the semantics of ZooKeeper 3.9. */
final class ReadProcessor {
    private static final Response NO_NODE = new Response.Failed(ErrorCode.NO_NODE);
    private static final Response NO_AUTH = new Response.Failed(ErrorCode.NO_AUTH);
    private static final Response NO_WATCHER = new Response.Failed(ErrorCode.NO_WATCHER);

    /** An estimate for a large multiRead would take as long as the read, so it counts as the default limit on a reply. */
    private static final int LARGE_MULTI_READ_BYTES = 32 << 20;

    /** The estimated size of one name in a list of children. */
    private static final int NAME_BYTES = 24;

    /** The estimated size of one path in a list of ephemerals. */
    private static final int PATH_BYTES = 64;

    /** The most recent list with at least this many children is cached. */
    private static final int MIN_CACHED_CHILDREN = 1000;

    private static final int RESTORED_WATCHES_MULTIPLE = 2;

    private final TreeState state;
    private final WatchManager watches;
    private ChildNames cachedChildren = new ChildNames(0, Bytes.EMPTY);
    private int cachedParentId = ZnodeTable.NONE;
    private long cachedPzxid;

    /** That of the current request's caller. */
    private Confinement confinement = Confinement.of(Tenants.NONE, List.of());

    ReadProcessor(TreeState state, WatchManager watches) {
        this.state = state;
        this.watches = watches;
    }

    Response answer(Request.Read request, Caller caller, ReadLimits limits) {
        confinement = state.confinement(caller);
        return switch (request) {
            case Request.ReadOp op -> readOp(op, caller, limits);
            case Request.GetAcl get -> getAcl(get, caller);
            case Request.GetEphemerals get -> getEphemerals(get, caller);
            case Request.GetAllChildrenNumber get -> getAllChildrenNumber(get, caller);
            case Request.WhoAmI whoAmI -> new Response.WhoAmI(caller.identities());
            case Request.MultiRead multi -> multiRead(multi, caller, limits);
            case Request.AddWatch add -> addWatch(add, caller, limits);
            case Request.RemoveWatches remove ->
                watches.remove(caller.sessionId(), remove.path(), remove.type()) ? Response.Done.DONE : NO_WATCHER;
            case Request.CheckWatches check ->
                watches.contains(caller.sessionId(), check.path(), check.type()) ? Response.Done.DONE : NO_WATCHER;
            case Request.SetWatches set -> setWatches(set, caller, limits);
        };
    }

    Response readOp(Request.ReadOp op, Caller caller, ReadLimits limits) {
        if (!confinement.mayRead(op.path())
                && !(op instanceof Request.Exists && confinement.isAboveOwnRoot(op.path()))) {
            return confined(op.path());
        }
        return switch (op) {
            case Request.Exists exists -> exists(exists, caller, limits);
            case Request.GetData get -> getData(get, caller, limits);
            case Request.GetChildren get -> getChildren(get, caller, limits);
        };
    }

    private Response exists(Request.Exists exists, Caller caller, ReadLimits limits) {
        if (exists.path().length() > ZnodePaths.MAX_LENGTH || exists.path().indexOf('\0') >= 0) {
            return new Response.Failed(ErrorCode.BAD_ARGUMENTS, ZnodePaths.refusal(exists.path()));
        }
        int id = find(exists.path());
        // Other clients control the ACLs above a tenant's root, and must not be able to lock the tenant out.
        if (id != ZnodeTable.NONE && !isAllowed(id, Acl.READ, caller) && !confinement.isAboveOwnRoot(exists.path())) {
            return NO_AUTH;
        }
        if (exists.watch()) {
            if (!canAddWatch(caller, exists.path(), limits)) {
                return tooManyWatches(caller, limits, false);
            }
            watches.watchData(caller, exists.path());
        }
        return id == ZnodeTable.NONE ? NO_NODE : new Response.StatOnly(Znode.stat(state.znodes.node(id)));
    }

    private Response getData(Request.GetData get, Caller caller, ReadLimits limits) {
        int id = find(get.path());
        if (id == ZnodeTable.NONE) {
            return NO_NODE;
        }
        if (!isAllowed(id, Acl.READ, caller)) {
            return NO_AUTH;
        }
        if (get.watch()) {
            if (!canAddWatch(caller, get.path(), limits)) {
                return tooManyWatches(caller, limits, false);
            }
            watches.watchData(caller, get.path());
        }
        byte[] node = state.znodes.node(id);
        return new Response.Data(Znode.data(node), Znode.stat(node));
    }

    private Response getChildren(Request.GetChildren get, Caller caller, ReadLimits limits) {
        int id = find(get.path());
        if (id == ZnodeTable.NONE) {
            return NO_NODE;
        }
        if (!isAllowed(id, Acl.READ, caller)) {
            return NO_AUTH;
        }
        if (get.watch() && !canAddWatch(caller, get.path(), limits)) {
            return tooManyWatches(caller, limits, false);
        }
        ChildNames names = childNames(id, get.filter(), limits.maxReplyBytes());
        if (names == null) {
            return new Response.Failed(ErrorCode.MARSHALLING_ERROR, new Refusal.ReplyTooLarge(get.path()));
        }
        if (get.watch()) {
            watches.watchChildren(caller, get.path());
        }
        return get.withStat()
                ? new Response.ChildrenWithStat(names, Znode.stat(state.znodes.node(id)))
                : new Response.Children(names);
    }

    private boolean canAddWatch(Caller caller, String path, ReadLimits limits) {
        return watches.canAdd(caller.sessionId(), path, limits)
                && (!(isAboveWatchLimit(1, 1) || takesReserve(caller, limits))
                        || watches.contains(caller.sessionId(), path, WatcherType.ANY));
    }

    private boolean takesReserve(Caller caller, ReadLimits limits) {
        Tenant tenant = confinement.tenant();
        return tenant != null && watches.takesReserve(caller.sessionId(), tenant, limits);
    }

    /** Returns true if the caller's tenant, with further watches, has more than a multiple of its limit. */
    private boolean isAboveWatchLimit(int further, int multiple) {
        Tenant tenant = confinement.tenant();
        return tenant != null
                && Tenant.Limits.exceeds(
                        Math.ceilDiv(watches.count(tenant) + further, multiple),
                        tenant.limits().watches());
    }

    /**
     * Returns the names of a znode's children, or null if they exceed {@code maxBytes}. A long list is cached until the
     * children change.
     */
    private @Nullable ChildNames childNames(int id, ChildFilter filter, int maxBytes) {
        byte[] parent = state.znodes.node(id);
        int count = Znode.children(parent);
        if (count < MIN_CACHED_CHILDREN || filter != ChildFilter.ALL) {
            return packNames(id, count, filter, maxBytes);
        }
        if (id != cachedParentId || Znode.pzxid(parent) != cachedPzxid) {
            ChildNames names = packNames(id, count, filter, maxBytes);
            if (names == null) {
                return null;
            }
            cachedChildren = names;
            cachedParentId = id;
            cachedPzxid = Znode.pzxid(parent);
        }
        return cachedChildren.packed().length() > maxBytes ? null : cachedChildren;
    }

    private @Nullable ChildNames packNames(int id, int count, ChildFilter filter, int maxBytes) {
        byte[] packed = new byte[(int) Math.min(count * 20L, maxBytes)];
        int at = 0;
        int included = 0;
        for (int child = state.znodes.firstChild(id);
                child != ZnodeTable.NONE;
                child = state.znodes.nextSibling(child)) {
            byte[] node = state.znodes.node(child);
            if (filter != ChildFilter.ALL && !filter.includes(Znode.owner(node) != 0)) {
                continue;
            }
            included++;
            int length = Znode.nameLength(node);
            if (at + length + 4L > maxBytes) {
                return null;
            }
            if (packed.length - at < length + 4) {
                packed = Arrays.copyOf(packed, (int) Math.min(packed.length * 2L + length + 4, maxBytes));
            }
            packed[at] = (byte) (length >>> 24);
            packed[at + 1] = (byte) (length >>> 16);
            packed[at + 2] = (byte) (length >>> 8);
            packed[at + 3] = (byte) length;
            System.arraycopy(node, Znode.nameAt(node), packed, at + 4, length);
            at += 4 + length;
        }
        return new ChildNames(included, new Bytes(packed, 0, at));
    }

    /**
     * Estimates the reply size in bytes; for getAllChildrenNumber, the number of znodes visited. This must be cheap
     * however large the reply is, because it runs before the read is scheduled. The caller can measure that
     * schedule, so the estimate does not depend on znodes that are hidden from it.
     */
    long estimate(Request.Read request, Caller caller) {
        confinement = state.confinement(caller);
        return switch (request) {
            case Request.ReadOp op -> estimate(op);
            case Request.MultiRead multi when multi.isLarge() -> LARGE_MULTI_READ_BYTES;
            case Request.MultiRead multi -> {
                long bytes = 0;
                for (Request.ReadOp op : multi.ops()) {
                    bytes += estimate(op);
                }
                yield bytes;
            }
            case Request.GetAllChildrenNumber count -> Response.FIXED_BYTES + state.znodes.count();
            case Request.GetAcl get -> {
                int id = findUnlessHidden(get.path());
                long bytes = id == ZnodeTable.NONE ? 0 : state.acls.bytes(Znode.acl(state.znodes.node(id)));
                yield Response.FIXED_BYTES + bytes;
            }
            case Request.GetEphemerals unused ->
                Response.FIXED_BYTES
                        + (long) state.sessions.ephemerals(caller.sessionId()).size() * PATH_BYTES;
            default -> Response.FIXED_BYTES;
        };
    }

    private long estimate(Request.ReadOp op) {
        return switch (op) {
            case Request.Exists exists -> Response.FIXED_BYTES;
            case Request.GetData get -> {
                int id = findUnlessHidden(get.path());
                Bytes data = id == ZnodeTable.NONE ? null : Znode.data(state.znodes.node(id));
                yield Response.FIXED_BYTES + (data == null ? 0 : data.length());
            }
            case Request.GetChildren get -> {
                int id = findUnlessHidden(get.path());
                long count = id == ZnodeTable.NONE ? 0 : Znode.children(state.znodes.node(id));
                yield Response.FIXED_BYTES + count * NAME_BYTES;
            }
        };
    }

    private Response getAcl(Request.GetAcl get, Caller caller) {
        if (!confinement.mayRead(get.path())) {
            return confined(get.path());
        }
        int id = find(get.path());
        if (id == ZnodeTable.NONE) {
            return NO_NODE;
        }
        if (!isAllowed(id, Acl.READ | Acl.ADMIN, caller)) {
            return NO_AUTH;
        }
        byte[] node = state.znodes.node(id);
        List<Acl> acl = state.acls.acl(Znode.acl(node));
        List<Acl> shown = isAllowed(id, Acl.ADMIN, caller) ? acl : AccessControl.masked(acl);
        return new Response.AclResult(shown, Znode.stat(node));
    }

    private Response getEphemerals(Request.GetEphemerals get, Caller caller) {
        String prefix = get.prefix().isBlank() || get.prefix().strip().equals(ZnodePaths.ROOT) ? "" : get.prefix();
        List<String> paths = new ArrayList<>();
        for (String path : state.sessions.ephemerals(caller.sessionId()).tailSet(prefix)) {
            if (!path.startsWith(prefix)) {
                break;
            }
            // A connection that resumes a session does not inherit the identities of the previous one.
            if (confinement.mayRead(path)) {
                paths.add(path);
            }
        }
        return new Response.Ephemerals(paths);
    }

    private Response getAllChildrenNumber(Request.GetAllChildrenNumber get, Caller caller) {
        if (!confinement.mayRead(get.path())) {
            return confined(get.path());
        }
        int root = find(get.path());
        if (root == ZnodeTable.NONE) {
            return NO_NODE;
        }
        if (!isAllowed(root, Acl.READ, caller)) {
            return NO_AUTH;
        }
        if (root == ZnodeTable.ROOT) {
            return new Response.ChildrenNumber(state.znodes.count() - 1);
        }
        int count = 0;
        int id = root;
        while (true) {
            int next = state.znodes.firstChild(id);
            while (next == ZnodeTable.NONE && id != root) {
                next = state.znodes.nextSibling(id);
                id = next == ZnodeTable.NONE ? state.znodes.parent(id) : id;
            }
            if (next == ZnodeTable.NONE) {
                return new Response.ChildrenNumber(count);
            }
            id = next;
            count++;
        }
    }

    /** See {@link DataTree#prepareRead}. */
    boolean prepare(Request.MultiRead multi, Caller caller, ReadLimits limits) {
        confinement = state.confinement(caller);
        SlicedRead sliced = slicedRead(multi);
        if (sliced == null) {
            sliced = new SlicedRead(multi, new MultiReadResults(multi, caller, limits, this), state.tenants.tenants());
            state.slicedRead = sliced;
        }
        return sliced.advance();
    }

    private @Nullable SlicedRead slicedRead(Request.MultiRead multi) {
        SlicedRead sliced = state.slicedRead;
        return sliced != null && sliced.isFor(multi, state.tenants.tenants()) ? sliced : null;
    }

    private Response multiRead(Request.MultiRead multi, Caller caller, ReadLimits limits) {
        SlicedRead sliced = slicedRead(multi);
        if (sliced != null) {
            state.slicedRead = null;
            return sliced.complete();
        }
        var results = new MultiReadResults(multi, caller, limits, this);
        return results.complete(results.allIndexes());
    }

    private Response addWatch(Request.AddWatch add, Caller caller, ReadLimits limits) {
        if (!confinement.mayRead(add.path())) {
            return confined(add.path());
        }
        if (!ZnodePaths.isValid(add.path())) {
            return new Response.Failed(ErrorCode.BAD_ARGUMENTS, ZnodePaths.refusal(add.path()));
        }
        if (!canAddWatch(caller, add.path(), limits)) {
            return tooManyWatches(caller, limits, false);
        }
        watches.watchPersistently(caller, add.path(), add.mode());
        return new Response.WatchAdded();
    }

    /**
     * Restores watches after a reconnect. Clients ignore an error in the reply, so on failure the caller must close the
     * connection.
     */
    private Response setWatches(Request.SetWatches set, Caller caller, ReadLimits limits) {
        restore(set, caller);
        if (confinement.isOutsider()) {
            watches.checkAfterLogin(caller.sessionId(), set.relativeZxid());
        }
        // The clients of a failed member bring their watches along, so restoring may exceed the tenant's limit.
        return watches.isWithinRestoreLimit(caller.sessionId(), limits)
                        && !isAboveWatchLimit(0, RESTORED_WATCHES_MULTIPLE)
                ? Response.Done.DONE
                : tooManyWatches(caller, limits, true);
    }

    /** Fires the events that a client has missed because it restored its watches before it logged in. */
    void onAuthenticated(Caller caller) {
        confinement = state.confinement(caller);
        Request.SetWatches unchecked = confinement.isOutsider() ? null : watches.takeUnchecked(caller.sessionId());
        if (unchecked != null) {
            restore(unchecked, caller);
        }
    }

    /** A watch on a path that the caller may not read is kept, and stays silent unless it authenticates. */
    private void restore(Request.SetWatches set, Caller caller) {
        long session = caller.sessionId();
        for (String path : set.data()) {
            int id = find(path);
            if (!confinement.mayRead(path)) {
                watches.watchDataUnchecked(caller, path, true);
            } else if (id == ZnodeTable.NONE) {
                watches.fireMissed(session, EventType.DELETED, path);
            } else if (Znode.mzxid(state.znodes.node(id)) > set.relativeZxid() && isAllowed(id, Acl.READ, caller)) {
                watches.fireMissed(session, EventType.DATA_CHANGED, path);
            } else {
                watches.watchData(caller, path);
            }
        }
        for (String path : set.exist()) {
            int id = find(path);
            if (!confinement.mayRead(path)) {
                watches.watchDataUnchecked(caller, path, false);
            } else if (id != ZnodeTable.NONE && isAllowed(id, Acl.READ, caller)) {
                watches.fireMissed(session, EventType.CREATED, path);
            } else {
                watches.watchData(caller, path);
            }
        }
        for (String path : set.child()) {
            int id = find(path);
            if (!confinement.mayRead(path)) {
                watches.watchChildrenUnchecked(caller, path);
            } else if (id == ZnodeTable.NONE) {
                watches.fireMissed(session, EventType.DELETED, path);
            } else if (Znode.pzxid(state.znodes.node(id)) > set.relativeZxid() && isAllowed(id, Acl.READ, caller)) {
                watches.fireMissed(session, EventType.CHILDREN_CHANGED, path);
            } else {
                watches.watchChildren(caller, path);
            }
        }
        for (String path : set.persistent()) {
            watches.watchPersistently(caller, path, AddWatchMode.PERSISTENT);
        }
        for (String path : set.recursive()) {
            watches.watchPersistently(caller, path, AddWatchMode.PERSISTENT_RECURSIVE);
        }
    }

    private Response tooManyWatches(Caller caller, ReadLimits limits, boolean restored) {
        Tenant tenant = confinement.tenant();
        boolean byTenant = restored ? isAboveWatchLimit(0, RESTORED_WATCHES_MULTIPLE) : isAboveWatchLimit(1, 1);
        if (tenant != null && !byTenant && !restored && takesReserve(caller, limits)) {
            return new Response.Failed(ErrorCode.SYSTEM_ERROR, new Refusal.WatchReserve(tenant.name()));
        }
        return new Response.Failed(
                ErrorCode.SYSTEM_ERROR,
                tenant != null && byTenant
                        ? new Refusal.TooManyTenantWatches(
                                tenant.name(), tenant.limits().watches(), restored)
                        : watches.refusal(caller.sessionId(), limits, restored));
    }

    private static Response confined(String path) {
        return new Response.Failed(ErrorCode.NO_AUTH, new Refusal.Confined(path));
    }

    private int find(String path) {
        return state.znodes.find(path);
    }

    private int findUnlessHidden(String path) {
        return confinement.mayRead(path) ? find(path) : ZnodeTable.NONE;
    }

    private boolean isAllowed(int id, int perm, Caller caller) {
        return state.acls.allows(Znode.acl(state.znodes.node(id)), perm, caller.identities());
    }
}
