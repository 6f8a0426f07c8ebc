package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Hash;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Refusal;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.Tenants;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.tree.model.TxnFlags;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Applies one committed transaction (a znode write, or a change of sessions, members, tenants or a migration) and returns its
 * outcome, with the checks of ZooKeeper 3.9 in the same order. Each operation validates before it mutates, so the
 * caller has to roll back only a failed multi.
 */
final class TxnApplier {
    private final TreeState state;
    private final WatchManager watches;
    private final MembershipRules membership;
    private final MigrationRules migration;
    private final TenantRules tenants;
    private final QuotaRules quotas;
    private final SubtreeCollector subtrees;
    private Caller caller = Caller.ENSEMBLE;
    private Confinement confinement = Confinement.of(Tenants.NONE, List.of());
    private boolean digestDisabled;

    TxnApplier(TreeState state, WatchManager watches, QuotaRules quotas) {
        this.state = state;
        this.watches = watches;
        this.membership = new MembershipRules(state, watches);
        this.migration = new MigrationRules(state, membership);
        this.tenants = new TenantRules(state, new TenantZnodes());
        this.quotas = quotas;
        this.subtrees = new SubtreeCollector(state);
    }

    /** Creates the znodes that every tree starts with. */
    static void createSystemZnodes(TreeState state) {
        Bytes empty = Bytes.EMPTY;
        state.add(ZnodeTable.NONE, Znode.create(0, 0, empty, empty, AclTable.OPEN, 0, false), Hash.ROOT);
        int readOnly = state.acls.intern(Acl.READ_ONLY);
        createSystemZnodes(state, ZnodePaths.ZOOKEEPER, readOnly);
        createSystemZnodes(state, ZnodePaths.CONFIG, readOnly);
        createSystemZnodes(state, ZnodePaths.QUOTA, AclTable.OPEN);
        state.commit();
    }

    private static void createSystemZnodes(TreeState state, String path, int acl) {
        byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
        int nameAt = path.lastIndexOf('/') + 1;
        int parent = state.znodes.find(bytes, nameAt - 1);
        long parentHash = Hash.path(bytes, nameAt - 1);
        long nameHash = Hash.name(bytes, nameAt, bytes.length);
        Bytes name = new Bytes(bytes, nameAt, bytes.length - nameAt);
        state.add(parent, Znode.create(0, 0, name, Bytes.EMPTY, acl, 0, false), Hash.mix(parentHash, nameHash));
        state.setChildren(parent, 0, Znode.children(state.znodes.node(parent)) + 1, 0, parentHash);
    }

    void resetConfigurationVersion() {
        membership.resetVersion();
    }

    Outcome apply(Txn txn) {
        caller = txn.caller();
        confinement = state.confinement(caller);
        digestDisabled = txn.hasFlag(TxnFlags.DIGEST_DISABLED);
        subtrees.begin();
        quotas.begin(txn.hasFlag(TxnFlags.ENFORCE_QUOTA));
        if (state.membership == null && !(txn.command() instanceof Command.Bootstrap)) {
            return fail(ErrorCode.SYSTEM_ERROR);
        }
        if (state.migration.isClosed() && isClientWork(txn)) {
            return fail(ErrorCode.CONNECTION_LOSS);
        }
        return switch (txn.command()) {
            case Command.MigrationStep step -> {
                quotas.forgetRoot();
                yield txn.caller().isSuper() ? migration.apply(step) : fail(ErrorCode.NO_AUTH);
            }
            case Command.TenantChange change -> caller.isSuper() ? tenants.apply(change) : fail(ErrorCode.NO_AUTH);
            case Command.Bootstrap bootstrap -> membership.bootstrap(bootstrap);
            case Command.CreateSession create -> createSession(create, txn.origin());
            case Command.AttachSession attach -> attachSession(attach, txn.origin());
            case Command.CloseSession close -> closeSession(close, txn.origin());
            case Command.DeleteContainer delete -> deleteContainer(delete.path());
            case Command.Reconfig reconfig -> {
                ErrorCode error = sessionError(txn.origin());
                if (error != null) {
                    yield fail(error);
                }
                yield confinement.mayAdminister() ? membership.reconfig(reconfig, txn) : confined(ZnodePaths.CONFIG);
            }
            case Command.AnnounceCapacity capacity ->
                state.sizeLimit.announce(txn.origin().id(), capacity.bytes());
            case Command.RaiseLevel raise -> membership.raiseLevel(raise, txn);
            case Command.Joint joint -> isLeader(txn) ? membership.joint(joint) : fail(ErrorCode.BAD_ARGUMENTS);
            case Command.Final done -> isLeader(txn) ? membership.finish(done) : fail(ErrorCode.BAD_ARGUMENTS);
            case Command.Abandon abandon -> isLeader(txn) ? membership.abandon(abandon) : fail(ErrorCode.BAD_ARGUMENTS);
            case Command.Recover recover -> isLeader(txn) ? membership.recover(recover) : fail(ErrorCode.BAD_ARGUMENTS);
            case Command.Check check -> fail(ErrorCode.UNIMPLEMENTED);
            case Command.Create create -> {
                // ZooKeeper checks the TTL before the session.
                ErrorCode ttlError = ttlError(create);
                ErrorCode error = ttlError != null ? ttlError : sessionError(txn.origin());
                yield error != null ? fail(error) : create(create);
            }
            case Command.Op op -> {
                ErrorCode error = sessionError(txn.origin());
                yield error != null ? fail(error) : applyOp(op);
            }
            case Command.SetAcl set -> {
                ErrorCode error = sessionError(txn.origin());
                yield error != null ? fail(error) : setAcl(set);
            }
            case Command.Multi multi -> {
                ErrorCode error = sessionError(txn.origin());
                yield error != null ? fail(error) : multi(multi);
            }
        };
    }

    /** Returns true for a client's request, and for the expiry of a session or znode. */
    private static boolean isClientWork(Txn txn) {
        Command command = txn.command();
        return txn.caller().sessionId() != 0
                || (command instanceof Command.Op && !(command instanceof Command.Check))
                || command instanceof Command.Multi
                || command instanceof Command.SetAcl
                || command instanceof Command.CreateSession
                || command instanceof Command.AttachSession
                || command instanceof Command.CloseSession
                || command instanceof Command.DeleteContainer;
    }

    /** Returns true if the leader itself generated the transaction. Such a transaction is never forwarded. */
    private static boolean isLeader(Txn txn) {
        return txn.origin().id() == 0;
    }

    private Outcome createSession(Command.CreateSession create, Origin origin) {
        if (create.timeoutMs() <= 0) {
            return fail(ErrorCode.BAD_ARGUMENTS);
        }
        if (!state.sizeLimit.admitsSession()) {
            return fail(ErrorCode.QUOTA_EXCEEDED);
        }
        long id = state.lastZxid;
        if (state.sessions.get(id) != null) {
            return fail(ErrorCode.NODE_EXISTS); // an imported session has this id
        }
        Bytes exported = exportPassword(id);
        state.sessions.put(new Session(id, create.timeoutMs(), origin.id(), exported));
        return new Outcome.SessionCreated(
                id, create.timeoutMs(), exported != null ? exported : state.sessions.password(id));
    }

    /** Returns ZooKeeper's password while an export is prepared, and otherwise null. */
    private @Nullable Bytes exportPassword(long sessionId) {
        return state.migration.phase() == Migration.Phase.EXPORTING ? ZooKeeperPassword.of(sessionId) : null;
    }

    private Outcome attachSession(Command.AttachSession attach, Origin origin) {
        Session session = state.sessions.get(attach.sessionId());
        if (session == null || !state.sessions.isValidPassword(session.id(), attach.password())) {
            return new Outcome.SessionRefused(attach.sessionId());
        }
        Bytes imported = session.importedPassword() != null ? session.importedPassword() : exportPassword(session.id());
        state.sessions.put(new Session(session.id(), session.timeoutMs(), origin.id(), imported));
        return new Outcome.SessionAttached(
                session.id(), session.timeoutMs(), imported != null ? imported : attach.password());
    }

    private Outcome closeSession(Command.CloseSession close, Origin origin) {
        Session session = state.sessions.get(close.sessionId());
        if (session == null) {
            return fail(ErrorCode.SESSION_EXPIRED);
        }
        if (!close.expired() && session.owner() != origin.id()) {
            return fail(ErrorCode.SESSION_MOVED);
        }
        for (String path : new ArrayList<>(state.sessions.ephemerals(session.id()))) {
            byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
            int slash = path.lastIndexOf('/');
            Target target = target(bytes);
            if (target == null || target.id() == ZnodeTable.NONE) {
                throw new IllegalStateException("Ephemeral znode " + path + " is missing");
            }
            remove(path, slash, target);
        }
        state.sessions.remove(session.id());
        return new Outcome.SessionClosed(session.id());
    }

    private Outcome deleteContainer(String path) {
        int slash = path.lastIndexOf('/');
        if (slash < 0 || ZnodePaths.isSystemPath(path)) {
            return fail(ErrorCode.BAD_ARGUMENTS);
        }
        Target target = target(path.getBytes(StandardCharsets.UTF_8));
        if (target == null || target.id() == ZnodeTable.NONE) {
            return fail(ErrorCode.NO_NODE);
        }
        byte[] node = state.znodes.node(target.id());
        if (Znode.children(node) > 0) {
            return fail(ErrorCode.NOT_EMPTY);
        }
        // A TTL znode may have been written since the leader found it expired.
        if (!Znode.isContainer(node) && !TtlIndex.isExpired(node, state.lastTimeMs)) {
            return fail(ErrorCode.BAD_VERSION);
        }
        remove(path, slash, target);
        return new Outcome.Deleted();
    }

    private Outcome multi(Command.Multi multi) {
        long bytesBefore = state.sizeBytes();
        List<Outcome> results = new ArrayList<>(multi.ops().size());
        for (int i = 0; i < multi.ops().size(); i++) {
            Outcome result = applyOp(multi.ops().get(i));
            if (result instanceof Outcome.Failed failed) {
                return multiFailed(multi.ops().size(), i, failed);
            }
            if (multi.ops().get(i).mayGrowData() && state.sizeLimit.exceedsMultiMargin(bytesBefore)) {
                return state.sizeLimit.refuse(multi, bytesBefore);
            }
            results.add(result);
        }
        return new Outcome.MultiDone(results);
    }

    static Outcome multiFailed(int ops, int failedAt, Outcome.Failed failure) {
        List<ErrorCode> errors = new ArrayList<>(ops);
        for (int i = 0; i < ops; i++) {
            errors.add(i < failedAt ? ErrorCode.OK : i == failedAt ? failure.error() : ErrorCode.RUNTIME_INCONSISTENCY);
        }
        return new Outcome.MultiFailed(errors, failure.refusal());
    }

    private Outcome applyOp(Command.Op op) {
        Outcome refusal = confinement.isUnrestricted() ? null : checkConfinement(op);
        if (refusal != null) {
            return refusal;
        }
        return switch (op) {
            case Command.Create create -> create(create);
            case Command.Delete delete -> delete(delete);
            case Command.SetData set -> setData(set);
            case Command.Check check -> check(check);
            case Command.CheckNotExists check -> checkNotExists(check);
            case Command.CreateIfNotExists conditional -> createIfNotExists(conditional.create());
            case Command.RemoveRecursive remove -> removeRecursive(remove);
        };
    }

    /** Returns null if the caller may use the operation's path. {@link #create} makes its own check. */
    private @Nullable Outcome checkConfinement(Command.Op op) {
        boolean allowed = switch (op) {
            case Command.Create create -> true;
            case Command.CreateIfNotExists conditional -> true;
            case Command.Delete delete -> confinement.mayWrite(op.path());
            case Command.SetData set -> confinement.mayWrite(op.path());
            case Command.RemoveRecursive remove -> confinement.mayWriteSubtree(op.path());
            case Command.Check check -> confinement.mayRead(op.path());
            case Command.CheckNotExists check -> confinement.mayRead(op.path());
        };
        return allowed ? null : confined(op.path());
    }

    private Outcome create(Command.Create create) {
        CreateMode mode = create.mode();
        String requested = create.path();
        ErrorCode ttlError = ttlError(create);
        if (ttlError != null) {
            return fail(ttlError);
        }
        if (!mode.isSequential() && confinement.leadsToOwnRoot(requested)) {
            return fail(ErrorCode.NODE_EXISTS);
        }
        if (!confinement.isUnrestricted() && !confinement.mayCreate(requested, mode.isSequential())) {
            return confined(requested);
        }
        if (ZnodePaths.isQuotaPath(requested) && !state.hasLevel(FeatureLevel.TWO)) {
            return refuse(ErrorCode.UNIMPLEMENTED, new Refusal.LevelTooLow(FeatureLevel.TWO));
        }
        int slash = requested.lastIndexOf('/');
        if (slash < 0 || requested.length() > ZnodePaths.MAX_LENGTH || requested.indexOf('\0') >= 0) {
            return invalidPath(requested);
        }
        List<Acl> acl = resolveAcl(create.acl());
        if (acl == null || acl.size() > AccessControl.MAX_ENTRIES) {
            return invalidAcl(requested, create.acl());
        }
        byte[] bytes = requested.getBytes(StandardCharsets.UTF_8);
        int parent = state.znodes.find(bytes, lastSlash(bytes));
        if (parent == ZnodeTable.NONE) {
            return fail(ErrorCode.NO_NODE);
        }
        byte[] parentNode = state.znodes.node(parent);
        if (!isAllowed(parentNode, Acl.CREATE)) {
            return fail(ErrorCode.NO_AUTH);
        }
        String path = requested;
        if (mode.isSequential()) {
            path = requested + sequence(Znode.createdChildren(parentNode));
            bytes = path.getBytes(StandardCharsets.UTF_8);
        }
        if (!ZnodePaths.isValid(path)) {
            return invalidPath(path);
        }
        int nameAt = lastSlash(bytes) + 1;
        long nameHash = Hash.name(bytes, nameAt, bytes.length);
        if (path.length() == 1 || state.znodes.child(parent, bytes, nameAt, bytes.length) != ZnodeTable.NONE) {
            return fail(ErrorCode.NODE_EXISTS);
        }
        if (Znode.owner(parentNode) != 0) {
            return fail(ErrorCode.NO_CHILDREN_FOR_EPHEMERALS);
        }
        if (mode.isEphemeral() && !state.sessions.canAddEphemeral(caller.sessionId())) {
            return refuse(ErrorCode.QUOTA_EXCEEDED, new Refusal.TooManyEphemerals());
        }
        if (quotas.exceedsWalkBudget(path)) {
            return fail(ErrorCode.BAD_ARGUMENTS);
        }
        if (!quotas.allows(path, 1, length(create.data()))) {
            return fail(ErrorCode.QUOTA_EXCEEDED);
        }
        byte[] node = Znode.create(
                state.lastZxid,
                state.lastTimeMs,
                new Bytes(bytes, nameAt, bytes.length - nameAt),
                create.data(),
                state.acls.intern(acl),
                mode.isEphemeral() ? caller.sessionId() : 0,
                mode == CreateMode.CONTAINER);
        if (mode.hasTtl()) {
            node = Znode.withTtl(node, create.ttlMs());
        }
        long parentHash = Hash.path(bytes, nameAt - 1);
        state.add(parent, node, Hash.mix(parentHash, nameHash));
        state.setChildren(
                parent,
                Znode.createdChildren(parentNode) + 1,
                Znode.children(parentNode) + 1,
                state.lastZxid,
                parentHash);
        quotas.onCreated(path, length(create.data()));
        if (watches.hasWatches()) {
            watches.onCreated(path, acl, ZnodePaths.parent(path, slash), state.acls.acl(Znode.acl(parentNode)));
        }
        return new Outcome.Created(path, Znode.stat(node));
    }

    private static @Nullable ErrorCode ttlError(Command.Create create) {
        if (create.ttlMs() == Command.Create.NO_TTL) {
            return create.mode().hasTtl() ? ErrorCode.UNIMPLEMENTED : null;
        }
        boolean valid = create.mode().hasTtl() && create.ttlMs() > 0 && create.ttlMs() <= Command.Create.MAX_TTL_MS;
        return valid ? null : ErrorCode.BAD_ARGUMENTS;
    }

    private Outcome delete(Command.Delete delete) {
        String path = delete.path();
        int slash = path.lastIndexOf('/');
        if (slash < 0 || path.indexOf('\0') >= 0 || ZnodePaths.isSystemPath(path)) {
            return fail(ErrorCode.BAD_ARGUMENTS);
        }
        Target target = target(path.getBytes(StandardCharsets.UTF_8));
        if (target == null) {
            return fail(ErrorCode.NO_NODE);
        }
        if (!isAllowed(state.znodes.node(target.parent()), Acl.DELETE)) {
            return fail(ErrorCode.NO_AUTH);
        }
        if (target.id() == ZnodeTable.NONE) {
            return fail(ErrorCode.NO_NODE);
        }
        byte[] node = state.znodes.node(target.id());
        if (delete.version() != Command.ANY_VERSION && delete.version() != Znode.version(node)) {
            return fail(ErrorCode.BAD_VERSION);
        }
        if (Znode.children(node) > 0) {
            return fail(ErrorCode.NOT_EMPTY);
        }
        Outcome refusal = checkKeepsTenantRoots(path);
        if (refusal != null) {
            return refusal;
        }
        remove(path, slash, target);
        return new Outcome.Deleted();
    }

    /** Returns null unless deleting this subtree would delete the root of a tenant, which no client may do. */
    private @Nullable Outcome checkKeepsTenantRoots(String path) {
        Tenant tenant = state.tenants.tenants().atOrBelow(path);
        return tenant == null ? null : refuse(ErrorCode.NO_AUTH, new Refusal.TenantRoot(tenant.name()));
    }

    private Outcome setData(Command.SetData set) {
        byte[] path = set.path().getBytes(StandardCharsets.UTF_8);
        int id = find(path);
        if (id < 0) {
            return ZnodePaths.isValid(set.path()) ? fail(ErrorCode.NO_NODE) : invalidPath(set.path());
        }
        byte[] node = state.znodes.node(id);
        if (!isAllowed(node, Acl.WRITE)) {
            return fail(ErrorCode.NO_AUTH);
        }
        int addedBytes = length(set.data()) - Znode.dataLength(node);
        if (!quotas.allows(set.path(), 0, addedBytes)) {
            return fail(ErrorCode.QUOTA_EXCEEDED);
        }
        if (set.version() != Command.ANY_VERSION && set.version() != Znode.version(node)) {
            return fail(ErrorCode.BAD_VERSION);
        }
        byte[] changed = Znode.withData(node, set.data(), state.lastZxid, state.lastTimeMs, Znode.version(node) + 1);
        state.replace(id, changed, Hash.path(path, path.length));
        quotas.onChanged(set.path(), 0, addedBytes);
        if (watches.hasWatches()) {
            watches.onDataChanged(set.path(), state.acls.acl(Znode.acl(node)));
        }
        return new Outcome.StatResult(Znode.stat(changed));
    }

    private Outcome setAcl(Command.SetAcl set) {
        if (!confinement.mayWrite(set.path())) {
            return confined(set.path());
        }
        if (!ZnodePaths.isValid(set.path())) {
            return invalidPath(set.path());
        }
        List<Acl> acl = resolveAcl(set.acl());
        if (acl == null || acl.size() > AccessControl.MAX_ENTRIES) {
            return invalidAcl(set.path(), set.acl());
        }
        byte[] path = set.path().getBytes(StandardCharsets.UTF_8);
        int id = find(path);
        if (id < 0) {
            return fail(ErrorCode.NO_NODE);
        }
        byte[] node = state.znodes.node(id);
        if (!isAllowed(node, Acl.ADMIN)) {
            return fail(ErrorCode.NO_AUTH);
        }
        if (set.version() != Command.ANY_VERSION && set.version() != Znode.aversion(node)) {
            return fail(ErrorCode.BAD_VERSION);
        }
        byte[] changed = Znode.withAcl(node, state.acls.intern(acl), Znode.aversion(node) + 1);
        state.replace(id, changed, Hash.path(path, path.length));
        return new Outcome.StatResult(Znode.stat(changed));
    }

    private Outcome check(Command.Check check) {
        int id = find(check.path());
        if (id < 0) {
            return ZnodePaths.isValid(check.path()) ? fail(ErrorCode.NO_NODE) : invalidPath(check.path());
        }
        byte[] node = state.znodes.node(id);
        if (!isAllowed(node, Acl.READ)) {
            return fail(ErrorCode.NO_AUTH);
        }
        if (check.version() != Command.ANY_VERSION && check.version() != Znode.version(node)) {
            return fail(ErrorCode.BAD_VERSION);
        }
        return new Outcome.Checked();
    }

    /** Needs the same permission as {@code exists}. */
    private Outcome checkNotExists(Command.CheckNotExists check) {
        if (!ZnodePaths.isValid(check.path())) {
            return invalidPath(check.path());
        }
        int id = find(check.path());
        if (id == ZnodeTable.NONE) {
            return new Outcome.Checked();
        }
        byte[] node = state.znodes.node(id);
        if (!isAllowed(node, Acl.READ)) {
            return fail(ErrorCode.NO_AUTH);
        }
        boolean matches = check.version() == Command.ANY_VERSION || check.version() == Znode.version(node);
        return matches ? fail(ErrorCode.NODE_EXISTS) : new Outcome.Checked();
    }

    private Outcome createIfNotExists(Command.Create create) {
        if (create.mode().isSequential()) {
            return fail(ErrorCode.BAD_ARGUMENTS);
        }
        Outcome outcome = create(create);
        if (outcome instanceof Outcome.Failed failed && failed.error() == ErrorCode.NODE_EXISTS) {
            return new Outcome.Created(create.path(), Znode.stat(state.znodes.node(find(create.path()))));
        }
        return outcome;
    }

    /** Needs the same permissions, and fires the same watches, as deleting the znodes one by one. */
    private Outcome removeRecursive(Command.RemoveRecursive remove) {
        if (!ZnodePaths.isValid(remove.path()) || ZnodePaths.isSystemPath(remove.path())) {
            return invalidPath(remove.path());
        }
        Outcome refusal = checkKeepsTenantRoots(remove.path());
        if (refusal != null) {
            return refusal;
        }
        byte[] bytes = remove.path().getBytes(StandardCharsets.UTF_8);
        Target top = target(bytes);
        if (top != null && !isAllowed(state.znodes.node(top.parent()), Acl.DELETE)) {
            return fail(ErrorCode.NO_AUTH);
        }
        if (top == null || top.id() == ZnodeTable.NONE) {
            return new Outcome.Deleted();
        }
        List<Integer> ids = subtrees.collect(top.id(), bytes.length, Integer.toUnsignedLong(remove.limit()));
        if (ids == null) {
            return fail(ErrorCode.NOT_EMPTY);
        }
        if (!subtrees.mayDeleteChildren(ids, caller)) {
            return fail(ErrorCode.NO_AUTH);
        }
        for (String path : subtrees.pathsInDeletionOrder(ids)) {
            remove(path, path.lastIndexOf('/'), Objects.requireNonNull(target(path.getBytes(StandardCharsets.UTF_8))));
        }
        return new Outcome.Deleted();
    }

    private final class TenantZnodes implements TenantRules.Znodes {
        @Override
        public Outcome create(String path) {
            return TxnApplier.this.create(new Command.Create(path, Bytes.EMPTY, Acl.OPEN, CreateMode.PERSISTENT));
        }

        @Override
        public void deleteIfLeaf(String path) {
            delete(new Command.Delete(path, Command.ANY_VERSION));
        }
    }

    /** A resolved path. The parent exists; {@code id} is {@link ZnodeTable#NONE} if the znode does not. */
    private record Target(int parent, long parentHash, int id, long pathHash) {}

    /** Resolves a path, or returns null if the parent does not exist. */
    private @Nullable Target target(byte[] bytes) {
        int nameAt = lastSlash(bytes) + 1;
        int parent = state.znodes.find(bytes, nameAt - 1);
        if (parent == ZnodeTable.NONE) {
            return null;
        }
        long parentHash = Hash.path(bytes, nameAt - 1);
        long nameHash = Hash.name(bytes, nameAt, bytes.length);
        // The parent of "//a" resolves to the root, but no znode has such a path.
        boolean emptyName = nameAt == 2;
        int id = emptyName ? ZnodeTable.NONE : state.znodes.child(parent, bytes, nameAt, bytes.length);
        return new Target(parent, parentHash, id, Hash.mix(parentHash, nameHash));
    }

    private void remove(String path, int slash, Target target) {
        byte[] parent = state.znodes.node(target.parent());
        byte[] node = state.znodes.node(target.id());
        if (watches.hasWatches()) {
            watches.onDeleted(
                    path,
                    state.acls.acl(Znode.acl(node)),
                    ZnodePaths.parent(path, slash),
                    state.acls.acl(Znode.acl(parent)));
        }
        state.remove(target.id(), target.pathHash());
        state.setChildren(
                target.parent(),
                Znode.createdChildren(parent),
                Znode.children(parent) - 1,
                state.lastZxid,
                target.parentHash());
        quotas.onChanged(path, -1, -Znode.dataLength(node));
    }

    private int find(String path) {
        return find(path.getBytes(StandardCharsets.UTF_8));
    }

    private int find(byte[] path) {
        return path.length == 0 ? ZnodeTable.NONE : state.znodes.find(path, path.length);
    }

    /** Returns the ACL to store unless it is too long, or null if the requested one is invalid. */
    private @Nullable List<Acl> resolveAcl(List<Acl> requested) {
        return resolveAcl(requested, state.hasLevel(FeatureLevel.TWO));
    }

    private @Nullable List<Acl> resolveAcl(List<Acl> requested, boolean levelTwo) {
        if (digestDisabled && AccessControl.hasDigest(requested)) {
            return null;
        }
        return requested.size() > AccessControl.MAX_ENTRIES
                ? requested
                : AccessControl.resolve(requested, caller.identities(), levelTwo);
    }

    private Outcome invalidAcl(String path, List<Acl> requested) {
        if (resolveAcl(requested) != null) {
            return refuse(ErrorCode.INVALID_ACL, new Refusal.AclTooLong(path, AccessControl.MAX_ENTRIES));
        }
        return refuse(
                ErrorCode.INVALID_ACL,
                resolveAcl(requested, true) == null ? null : new Refusal.LevelTooLow(FeatureLevel.TWO));
    }

    private boolean isAllowed(byte[] node, int perm) {
        return state.acls.allows(Znode.acl(node), perm, caller.identities());
    }

    /** Returns null if the session may write: it exists, and the submitting member owns it. */
    private @Nullable ErrorCode sessionError(Origin origin) {
        if (caller.sessionId() == 0 && caller.isSuper()) {
            return null;
        }
        Session session = state.sessions.get(caller.sessionId());
        if (session == null) {
            return ErrorCode.SESSION_EXPIRED;
        }
        return session.owner() == origin.id() ? null : ErrorCode.SESSION_MOVED;
    }

    /** Returns the suffix of a sequential znode, formatted as {@code %010d}. */
    private static String sequence(int number) {
        if (number < 0) {
            return String.format(Locale.ENGLISH, "%010d", number);
        }
        String digits = Integer.toString(number);
        return "0000000000".substring(digits.length()) + digits;
    }

    private static int length(@Nullable Bytes data) {
        return data == null ? 0 : data.length();
    }

    static int lastSlash(byte[] path) {
        int at = path.length - 1;
        while (path[at] != '/') {
            at--;
        }
        return at;
    }

    private Outcome confined(String path) {
        return refuse(ErrorCode.NO_AUTH, new Refusal.Confined(path));
    }

    private Outcome invalidPath(String path) {
        return refuse(ErrorCode.BAD_ARGUMENTS, ZnodePaths.refusal(path));
    }

    private static Outcome refuse(ErrorCode error, @Nullable Refusal refusal) {
        return new Outcome.Failed(error, refusal);
    }

    private static Outcome fail(ErrorCode error) {
        return new Outcome.Failed(error);
    }
}
