package dev.quorate.sim.history;

import dev.quorate.sim.history.Result.NodeStat;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** A minimal model of the ZooKeeper tree. It supports undo, so that the checker can backtrack. */
final class TreeModel {
    static final long UNKNOWN_ZXID = -1;

    /** The session of the changes that no client sends. */
    private static final long ENSEMBLE = 0;

    private final Map<Long, String> users;
    private final Map<Long, TxnContext> contexts;
    private final Map<String, Node> nodes = new HashMap<>();
    private final Map<String, Set<String>> children = new HashMap<>();
    private final Map<Long, Set<String>> ephemerals = new HashMap<>();
    private final List<Runnable> undo = new ArrayList<>();
    private final List<Change> changes = new ArrayList<>();
    /** The hard quotas that the current write must respect, as they were before its first step. */
    private Map<String, QuotaModel.Size> headroom = Map.of();

    private TenantModel tenants = TenantModel.NONE;

    /** @param creates the number of children ever created, which is the next sequence number */
    record Node(
            String data,
            int version,
            long czxid,
            long mzxid,
            long owner,
            int creates,
            List<AclEntry> acl,
            boolean ttl) {}

    /** A change that triggers watches. {@code membership} is true if the znode was created or deleted. */
    record Change(String path, boolean membership, boolean exists) {}

    record Outcome(int error, Result result) {
        static Outcome failed(int error) {
            return new Outcome(error, Result.NONE);
        }
    }

    /**
     * Creates an empty tree.
     *
     * @param users the user of each session; other sessions are anonymous
     * @param contexts the context of each committed transaction, by zxid
     */
    TreeModel(Map<Long, String> users, Map<Long, TxnContext> contexts) {
        this.users = users;
        this.contexts = contexts;
        nodes.put("/", new Node("", 0, 0, 0, 0, 0, AclEntry.OPEN, false));
        nodes.put(QuotaModel.ROOT, new Node("", 0, 0, 0, 0, 0, AclEntry.OPEN, false));
        children.put("/", new TreeSet<>());
    }

    @Nullable
    Node node(String path) {
        return nodes.get(path);
    }

    Set<String> children(String path) {
        return children.getOrDefault(path, new TreeSet<>());
    }

    /** Paths of a session's ephemeral znodes. */
    Set<String> ephemerals(long session) {
        return ephemerals.getOrDefault(session, new TreeSet<>());
    }

    @Nullable
    NodeStat stat(String path) {
        Node node = nodes.get(path);
        return node == null
                ? null
                : new NodeStat(
                        node.czxid,
                        node.mzxid,
                        node.version,
                        node.owner,
                        children(path).size());
    }

    boolean isAllowed(long session, Node node, int perm) {
        return AclEntry.allows(node.acl, user(session), perm);
    }

    String user(long session) {
        return session == ENSEMBLE ? AclEntry.SUPERUSER : users.getOrDefault(session, AclEntry.ANYONE);
    }

    TenantModel tenants() {
        return tenants;
    }

    /** A mark for {@link #undoTo}. */
    int mark() {
        return undo.size();
    }

    void undoTo(int mark) {
        while (undo.size() > mark) {
            undo.removeLast().run();
        }
    }

    /** Discards the undo log, which invalidates all marks. */
    void forgetUndo() {
        undo.clear();
    }

    /** Returns the changes of the last write, in order. They are valid only if it succeeded. */
    List<Change> lastChanges() {
        return changes;
    }

    /** Applies a write. A failed write changes nothing. */
    Outcome apply(Call.Write write, long session, long zxid) {
        long allowedBytes = context(zxid).allowedBytes();
        if (write instanceof Call.TenantChange
                || (allowedBytes == TxnContext.UNLIMITED && tenants.tenants().isEmpty())) {
            return execute(write, session, zxid);
        }
        int mark = mark();
        long bytesBefore = SizeModel.bytes(nodes);
        List<QuotaModel.Size> subtreesBefore = tenants.sizes(nodes);
        Outcome outcome = execute(write, session, zxid);
        if (SizeModel.bytes(nodes) > Math.max(bytesBefore, allowedBytes)
                || tenants.exceedsLimit(subtreesBefore, tenants.sizes(nodes))) {
            undoTo(mark);
            return Outcome.failed(Errors.QUOTA_EXCEEDED);
        }
        return outcome;
    }

    private Outcome execute(Call.Write write, long session, long zxid) {
        changes.clear();
        headroom = context(zxid).enforcesQuota() ? QuotaModel.headroom(this) : Map.of();
        return switch (write) {
            case Call.Expire expire -> expire(expire.path(), zxid);
            case Call.SetTenant set -> setTenant(set, zxid);
            case Call.DeleteTenant delete -> deleteTenant(delete, zxid);
            case Call.Step step -> applyStep(step, session, zxid);
            case Call.Multi multi -> applyMulti(multi, session, zxid);
            case Call.SetAcl set -> setAcl(set, session, zxid);
            case Call.CloseSession unused -> {
                for (String path : new ArrayList<>(ephemerals(session))) {
                    remove(path);
                }
                yield new Outcome(Errors.OK, Result.NONE);
            }
        };
    }

    private TxnContext context(long zxid) {
        return contexts.getOrDefault(zxid, TxnContext.DEFAULT);
    }

    private Outcome expire(String path, long zxid) {
        Node node = nodes.get(path);
        if (node == null
                || !node.ttl
                || !children(path).isEmpty()
                || context(zxid).timeMs() - context(node.mzxid).timeMs() <= Call.Create.TTL_MS) {
            return Outcome.failed(Errors.BAD_VERSION);
        }
        remove(path);
        return new Outcome(Errors.OK, Result.NONE);
    }

    private Outcome setTenant(Call.SetTenant set, long zxid) {
        TenantModel.Definition wanted = set.tenant();
        TenantModel.Definition current = tenants.named(wanted.name());
        Node root = nodes.get(wanted.root());
        boolean rootFits = current != null
                ? current.root().equals(wanted.root())
                : root == null ? !nodes.containsKey(QuotaModel.ROOT + wanted.root()) : set.adopt() && root.owner == 0;
        if (wanted.equals(current)
                || isOutdated(set.fromVersion())
                || tenants.conflictsWith(wanted)
                || !rootFits
                || !createWithAncestors(wanted.root(), zxid)) {
            return Outcome.failed(Errors.BAD_VERSION);
        }
        changeTenant(wanted.name(), wanted, zxid);
        return new Outcome(Errors.OK, Result.NONE);
    }

    private boolean createWithAncestors(String path, long zxid) {
        return nodes.containsKey(path)
                || (createWithAncestors(parentOf(path), zxid)
                        && create(new Call.Create(path, "", false, false), ENSEMBLE, zxid).error == Errors.OK);
    }

    private Outcome deleteTenant(Call.DeleteTenant delete, long zxid) {
        TenantModel.Definition tenant = tenants.named(delete.name());
        if (tenant == null || isOutdated(delete.fromVersion())) {
            return Outcome.failed(Errors.BAD_VERSION);
        }
        for (String path : delete.paths()) {
            if (path.startsWith(tenant.root() + "/") && children(path).isEmpty()) {
                remove(path);
            }
        }
        if (!delete.deleteData()) {
            changeTenant(tenant.name(), null, zxid);
        } else if (children(tenant.root()).isEmpty()) {
            changeTenant(tenant.name(), null, zxid);
            remove(tenant.root());
        } else if (!tenant.equals(tenant.locked())) {
            changeTenant(tenant.name(), tenant.locked(), zxid);
        }
        return new Outcome(Errors.OK, Result.NONE);
    }

    private boolean isOutdated(long fromVersion) {
        return fromVersion != -1 && fromVersion != tenants.version();
    }

    private void changeTenant(String name, TenantModel.@Nullable Definition tenant, long zxid) {
        TenantModel before = tenants;
        tenants = before.with(name, tenant, zxid);
        undo.add(() -> tenants = before);
    }

    private Outcome applyMulti(Call.Multi multi, long session, long zxid) {
        int mark = mark();
        List<Result> results = new ArrayList<>();
        for (Call.Step step : multi.steps()) {
            Outcome outcome = applyStep(step, session, zxid);
            if (outcome.error != Errors.OK) {
                undoTo(mark);
                return Outcome.failed(outcome.error);
            }
            results.add(outcome.result);
        }
        return new Outcome(Errors.OK, new Result.Steps(results));
    }

    private Outcome applyStep(Call.Step step, long session, long zxid) {
        boolean creates = step instanceof Call.Create || step instanceof Call.CreateIfNotExists;
        if (!creates && !tenants.mayUse(user(session), step.path())) {
            return Outcome.failed(Errors.NO_AUTH);
        }
        return switch (step) {
            case Call.Create create -> create(create, session, zxid);
            case Call.SetData set -> set(set, session, zxid);
            case Call.Delete delete -> delete(delete, session);
            case Call.CheckNotExists check -> checkNotExists(check, session);
            case Call.CreateIfNotExists conditional -> {
                Outcome outcome = create(conditional.create(), session, zxid);
                yield outcome.error == Errors.NODE_EXISTS
                        ? new Outcome(Errors.OK, new Result.Created(conditional.path()))
                        : outcome;
            }
            case Call.RemoveRecursive remove -> removeRecursive(remove, session);
            case Call.Check check ->
                new Outcome(error(check.path(), check.version(), session, AclEntry.READ), Result.NONE);
        };
    }

    private Outcome create(Call.Create create, long session, long zxid) {
        if ((create.ttl() && !context(zxid).allowsTtl())
                || (create.path().startsWith(QuotaModel.ROOT) && context(zxid).featureLevel() < 2)) {
            return Outcome.failed(Errors.UNIMPLEMENTED);
        }
        String parentPath = parentOf(create.path());
        if (!create.sequential() && tenants.leadsToRoot(user(session), create.path())) {
            return Outcome.failed(Errors.NODE_EXISTS);
        }
        if (!tenants.mayUse(user(session), create.sequential() ? parentPath : create.path())) {
            return Outcome.failed(Errors.NO_AUTH);
        }
        Node parent = nodes.get(parentPath);
        if (parent == null) {
            return Outcome.failed(Errors.NO_NODE);
        }
        if (!isAllowed(session, parent, AclEntry.CREATE)) {
            return Outcome.failed(Errors.NO_AUTH);
        }
        String path = create.sequential() ? create.path() + "%010d".formatted(parent.creates) : create.path();
        if (nodes.containsKey(path)) {
            return Outcome.failed(Errors.NODE_EXISTS);
        }
        if (parent.owner != 0) {
            return Outcome.failed(Errors.NO_CHILDREN_FOR_EPHEMERALS);
        }
        if (QuotaModel.exceeds(headroom, path, 1, create.data().length())) {
            return Outcome.failed(Errors.QUOTA_EXCEEDED);
        }
        put(
                parentPath,
                new Node(
                        parent.data,
                        parent.version,
                        parent.czxid,
                        parent.mzxid,
                        parent.owner,
                        parent.creates + 1,
                        parent.acl,
                        parent.ttl));
        long owner = create.ephemeral() ? session : 0;
        put(path, new Node(create.data(), 0, zxid, zxid, owner, 0, AclEntry.OPEN, create.ttl()));
        addTo(children, parentPath, path.substring(path.lastIndexOf('/') + 1));
        if (owner != 0) {
            addTo(ephemerals, owner, path);
        }
        changes.add(new Change(path, true, true));
        return new Outcome(Errors.OK, new Result.Created(path));
    }

    private Outcome set(Call.SetData set, long session, long zxid) {
        int error = error(set.path(), set.version(), session, AclEntry.WRITE);
        Node node = nodes.get(set.path());
        if (node != null
                && error != Errors.NO_AUTH
                && QuotaModel.exceeds(headroom, set.path(), 0, set.data().length() - node.data.length())) {
            return Outcome.failed(Errors.QUOTA_EXCEEDED);
        }
        if (error != Errors.OK || node == null) {
            return Outcome.failed(error);
        }
        put(
                set.path(),
                new Node(set.data(), node.version + 1, node.czxid, zxid, node.owner, node.creates, node.acl, node.ttl));
        changes.add(new Change(set.path(), false, true));
        return stated(set.path());
    }

    private Outcome setAcl(Call.SetAcl set, long session, long zxid) {
        if (!tenants.mayUse(user(session), set.path())) {
            return Outcome.failed(Errors.NO_AUTH);
        }
        if (set.acl().stream().anyMatch(grant -> grant.scheme() != AclEntry.Scheme.DIGEST)
                && context(zxid).featureLevel() < 2) {
            return Outcome.failed(Errors.INVALID_ACL);
        }
        int error = error(set.path(), -1, session, AclEntry.ADMIN);
        Node node = nodes.get(set.path());
        if (error != Errors.OK || node == null) {
            return Outcome.failed(error);
        }
        put(
                set.path(),
                new Node(
                        node.data,
                        node.version,
                        node.czxid,
                        node.mzxid,
                        node.owner,
                        node.creates,
                        set.acl(),
                        node.ttl));
        return stated(set.path());
    }

    private Outcome stated(String path) {
        NodeStat stat = stat(path);
        return new Outcome(Errors.OK, stat == null ? Result.NONE : new Result.Stated(stat));
    }

    private Outcome delete(Call.Delete delete, long session) {
        if (!mayDelete(delete.path(), session)) {
            return Outcome.failed(Errors.NO_AUTH);
        }
        int error = error(delete.path(), delete.version(), session, 0);
        if (error == Errors.OK && !children(delete.path()).isEmpty()) {
            error = Errors.NOT_EMPTY;
        } else if (error == Errors.OK && tenants.hasRootWithin(delete.path())) {
            error = Errors.NO_AUTH;
        }
        if (error == Errors.OK) {
            remove(delete.path());
        }
        return new Outcome(error, Result.NONE);
    }

    private Outcome checkNotExists(Call.CheckNotExists check, long session) {
        return new Outcome(
                switch (error(check.path(), check.version(), session, AclEntry.READ)) {
                    case Errors.OK -> Errors.NODE_EXISTS;
                    case Errors.NO_AUTH -> Errors.NO_AUTH;
                    default -> Errors.OK;
                },
                Result.NONE);
    }

    private Outcome removeRecursive(Call.RemoveRecursive remove, long session) {
        List<String> subtree = nodes.keySet().stream()
                .filter(path -> (path + "/").startsWith(remove.path() + "/"))
                .sorted(Comparator.reverseOrder())
                .toList();
        if (!mayDelete(remove.path(), session) || tenants.hasRootWithin(remove.path())) {
            return Outcome.failed(Errors.NO_AUTH);
        }
        if (subtree.size() > remove.limit()) {
            return Outcome.failed(Errors.NOT_EMPTY);
        }
        if (!subtree.stream().allMatch(path -> mayDelete(path, session))) {
            return Outcome.failed(Errors.NO_AUTH);
        }
        subtree.forEach(this::remove);
        return new Outcome(Errors.OK, Result.NONE);
    }

    private boolean mayDelete(String path, long session) {
        Node parent = nodes.get(parentOf(path));
        return parent == null || isAllowed(session, parent, AclEntry.DELETE);
    }

    /** @param perm the required permission; 0 for none */
    private int error(String path, int version, long session, int perm) {
        Node node = nodes.get(path);
        if (node == null) {
            return Errors.NO_NODE;
        }
        if (perm != 0 && !isAllowed(session, node, perm)) {
            return Errors.NO_AUTH;
        }
        return version == -1 || version == node.version ? Errors.OK : Errors.BAD_VERSION;
    }

    private void remove(String path) {
        Node node = nodes.get(path);
        if (node != null) {
            removeFrom(children, parentOf(path), path.substring(path.lastIndexOf('/') + 1));
            if (node.owner != 0) {
                removeFrom(ephemerals, node.owner, path);
            }
            nodes.remove(path);
            changes.add(new Change(path, true, false));
            undo.add(() -> nodes.put(path, node));
        }
    }

    private void put(String path, Node node) {
        Node old = nodes.put(path, node);
        undo.add(() -> {
            if (old == null) {
                nodes.remove(path);
            } else {
                nodes.put(path, old);
            }
        });
    }

    private <K> void addTo(Map<K, Set<String>> sets, K key, String value) {
        sets.computeIfAbsent(key, absent -> new TreeSet<>()).add(value);
        undo.add(() -> sets.getOrDefault(key, new TreeSet<>()).remove(value));
    }

    private <K> void removeFrom(Map<K, Set<String>> sets, K key, String value) {
        sets.getOrDefault(key, new TreeSet<>()).remove(value);
        undo.add(() -> sets.computeIfAbsent(key, absent -> new TreeSet<>()).add(value));
    }

    static String parentOf(String path) {
        int slash = path.lastIndexOf('/');
        return slash <= 0 ? "/" : path.substring(0, slash);
    }
}
