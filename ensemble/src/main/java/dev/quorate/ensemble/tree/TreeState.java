package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Hash;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Migration;
import dev.quorate.ensemble.tree.model.MigrationReport;
import dev.quorate.ensemble.tree.model.Session;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Holds the replicated data behind {@link DataTree}, such as znodes, ACLs, sessions and membership, and provides its
 * primitive mutations. Each mutation updates the digest, the indexes and any snapshot or read in progress. All but
 * {@link #clearContent} can be undone until {@link #commit}.
 */
final class TreeState {
    static final int SYSTEM_ZNODES = 4;

    private static final byte[] CONFIG = ZnodePaths.CONFIG.getBytes(StandardCharsets.UTF_8);
    private static final Bytes SYSTEM_NAME = Bytes.utf8(ZnodePaths.ZOOKEEPER.substring(1));
    static final long CONFIG_HASH = Hash.path(CONFIG, CONFIG.length);

    /** {@link #clearContent} replaces this table and that of the ACLs. */
    ZnodeTable znodes = new ZnodeTable();

    AclTable acls = new AclTable();
    final SessionTable sessions = new SessionTable();
    final OriginTable origins = new OriginTable();
    final SizeLimit sizeLimit = new SizeLimit(this);
    final TenantTable tenants = new TenantTable(this);
    final ContainerIndex containers = new ContainerIndex();
    final TtlIndex ttls = new TtlIndex();

    String clusterId = "";
    /** Null before bootstrap. */
    @Nullable
    Membership membership;

    Migration migration = Migration.NONE;

    long lastZxid;
    long lastTimeMs;

    @Nullable
    SnapshotWalk snapshot;

    @Nullable
    SlicedRead slicedRead;

    private final List<Undo> journal = new ArrayList<>();
    private @Nullable Membership digested;
    private long membershipDigest;
    private long znodeDigest;
    private long contentBytes;
    /** The {@link HeapEstimate} of all znodes. */
    private long znodeBytes;
    /** The znodes outside {@code /zookeeper} that have a restrictive ACL. */
    private int restrictedZnodes;

    /** An undo record for one primitive mutation. */
    private sealed interface Undo {
        record Added(int id, long pathHash) implements Undo {}

        record Removed(int id, int parent, byte[] node, long pathHash) implements Undo {}

        record Replaced(int id, byte[] before, long pathHash) implements Undo {}

        record Overwritten(int id, byte[] before, long pathHash) implements Undo {}

        record SessionSet(long id, @Nullable Session before) implements Undo {}

        record ChildrenCounted(int id, int created, int count, long pzxid, long pathHash) implements Undo {}
    }

    /** Returns a hash of the znodes, sessions, origins, size limit, migration, tenants and membership. */
    long digest() {
        return digestWith(znodeDigest);
    }

    /** Returns the digest that this state would have with other znodes, whose hashes have this sum. */
    long digestWith(long znodeHashes) {
        Membership present = membership;
        if (!Objects.equals(present, digested)) {
            digested = present;
            membershipDigest = present == null ? 0 : present.digest();
        }
        return Hash.mix(
                znodeHashes
                        + sessions.digest()
                        + origins.digest()
                        + sizeLimit.digest()
                        + migration.digest()
                        + tenants.tenants().digest(),
                membershipDigest);
    }

    /** Returns a hash of the sessions, and of all znodes but {@code /zookeeper/config}. */
    long contentDigest() {
        int config = znodes.find(CONFIG, CONFIG.length);
        return znodeDigest - hash(znodes.node(config), CONFIG_HASH) + sessions.digest();
    }

    private long hash(byte[] node, long pathHash) {
        return Znode.hash(node, pathHash, acls.hash(Znode.acl(node))) + Znode.childrenHash(node, pathHash);
    }

    boolean isEmpty() {
        return sessions.size() == 0 && znodes.count() == SYSTEM_ZNODES;
    }

    MigrationReport migrationReport() {
        int exportable = sessions.importedPasswordCount();
        return new MigrationReport(migration, isEmpty(), contentDigest(), exportable, sessions.size() - exportable);
    }

    /** Returns the zxid of the transaction that set the configuration; 0 before bootstrap. */
    long configVersion() {
        return membership == null ? 0 : membership.configuration().version();
    }

    /** Returns the current feature level; 0 before bootstrap. */
    int level() {
        return membership == null ? 0 : membership.configuration().level();
    }

    /** Returns true if the current feature level is at least {@code level}. Level 1 also applies before bootstrap. */
    boolean hasLevel(int level) {
        return level <= FeatureLevel.ONE || level <= level();
    }

    Confinement confinement(Caller caller) {
        return Confinement.of(tenants.tenants(), caller.identities());
    }

    boolean hasRestrictiveAcl() {
        return restrictedZnodes > 0;
    }

    private void countIfRestricted(int id, int acl, int change) {
        if (acls.isRestrictive(acl) && !isSystemZnode(id)) {
            restrictedZnodes += change;
        }
    }

    /** Returns whether a znode is {@code /zookeeper} or below it. */
    private boolean isSystemZnode(int id) {
        int top = id;
        while (top != ZnodeTable.ROOT && znodes.parent(top) != ZnodeTable.ROOT) {
            top = znodes.parent(top);
        }
        return Znode.name(znodes.node(top)).equals(SYSTEM_NAME);
    }

    long contentBytes() {
        return contentBytes;
    }

    /** Returns the {@link HeapEstimate} of the znodes, ACLs and sessions. It is equal on all members. */
    long sizeBytes() {
        return znodeBytes + acls.sizeBytes() + sessions.sizeBytes();
    }

    /** Makes the current transaction's changes permanent. */
    void commit() {
        journal.clear();
        tenants.endTransaction();
        acls.dropUnused();
    }

    /** Rolls back all changes of znodes, and those of {@link #setSession}, since the last {@link #commit}. */
    void undo() {
        List<Undo> undone = new ArrayList<>(journal);
        for (int i = undone.size() - 1; i >= 0; i--) {
            switch (undone.get(i)) {
                case Undo.Added added -> remove(added.id(), added.pathHash());
                case Undo.Removed removed -> {
                    znodes.reclaim(removed.id());
                    place(removed.id(), removed.parent(), removed.node(), removed.pathHash());
                }
                case Undo.Replaced replaced -> replace(replaced.id(), replaced.before(), replaced.pathHash());
                case Undo.Overwritten old -> overwrite(old.id(), old.before(), old.pathHash());
                case Undo.SessionSet set -> setSession(set.id(), set.before());
                case Undo.ChildrenCounted counted ->
                    setChildren(counted.id(), counted.created(), counted.count(), counted.pzxid(), counted.pathHash());
            }
        }
        commit();
    }

    /** Adds a znode. The caller must update the parent's counters. */
    void add(int parent, byte[] node, long pathHash) {
        int id = znodes.add(parent, node);
        register(id, node, pathHash);
        journal.add(new Undo.Added(id, pathHash));
        outdateReads(pathHash);
        if (snapshot != null) {
            snapshot.onAdded(id);
        }
    }

    /** Inserts a znode under a given id. */
    private void place(int id, int parent, byte[] node, long pathHash) {
        znodes.place(id, parent, node);
        register(id, node, pathHash);
    }

    /** Adds an inserted znode to the digest, the size, the ACL references and the indexes by znode type. */
    void register(int id, byte[] node, long pathHash) {
        int acl = Znode.acl(node);
        acls.retain(acl);
        countIfRestricted(id, acl, 1);
        contentBytes += Znode.contentBytes(node);
        znodeBytes += HeapEstimate.znode(node);
        znodeDigest += hash(node, pathHash);
        if (Znode.owner(node) != 0) {
            sessions.addEphemeral(Znode.owner(node), znodes.path(id));
        }
        containers.add(id, node);
        ttls.add(id, node);
        tenants.count(id, node, 1);
    }

    private void unregister(int id, byte[] node, long pathHash) {
        int acl = Znode.acl(node);
        contentBytes -= Znode.contentBytes(node);
        znodeBytes -= HeapEstimate.znode(node);
        znodeDigest -= hash(node, pathHash);
        countIfRestricted(id, acl, -1);
        acls.release(acl);
        if (Znode.owner(node) != 0) {
            sessions.removeEphemeral(Znode.owner(node), znodes.path(id));
        }
        containers.remove(id, node);
        ttls.remove(id, node);
        tenants.count(id, node, -1);
    }

    void remove(int id, long pathHash) {
        beforeChange(id, pathHash);
        byte[] node = znodes.node(id);
        unregister(id, node, pathHash);
        journal.add(new Undo.Removed(id, znodes.parent(id), node, pathHash));
        znodes.remove(id);
    }

    /** Replaces a znode with a copy that has different data or a different ACL. */
    void replace(int id, byte[] node, long pathHash) {
        beforeChange(id, pathHash);
        byte[] before = znodes.node(id);
        acls.retain(Znode.acl(node));
        contentBytes += Znode.contentBytes(node) - Znode.contentBytes(before);
        znodeBytes += HeapEstimate.znode(node) - HeapEstimate.znode(before);
        znodeDigest += Znode.hash(node, pathHash, acls.hash(Znode.acl(node)))
                - Znode.hash(before, pathHash, acls.hash(Znode.acl(before)));
        if (Znode.acl(node) != Znode.acl(before)) {
            countIfRestricted(id, Znode.acl(node), 1);
            countIfRestricted(id, Znode.acl(before), -1);
        }
        acls.release(Znode.acl(before));
        ttls.remove(id, before);
        ttls.add(id, node);
        tenants.onReplaced(id, before, node);
        journal.add(new Undo.Replaced(id, before, pathHash));
        znodes.set(id, node);
    }

    /** Like {@link #replace}, but only the name stays. The caller must restore the count of the children. */
    void overwrite(int id, byte[] node, long pathHash) {
        beforeChange(id, pathHash);
        byte[] before = znodes.node(id);
        unregister(id, before, pathHash);
        znodes.set(id, node);
        register(id, node, pathHash);
        journal.add(new Undo.Overwritten(id, before, pathHash));
    }

    /** Adds, replaces or, for null, removes a session. */
    void setSession(long id, @Nullable Session session) {
        journal.add(new Undo.SessionSet(id, sessions.get(id)));
        if (session == null) {
            sessions.remove(id);
        } else {
            sessions.put(session);
        }
    }

    /**
     * Drops all sessions and znodes, even the root. Removing them in bounded steps instead would need an order of the
     * znodes that is equal on all members. A snapshot in progress continues on the old tables.
     */
    void clearContent() {
        znodes = new ZnodeTable();
        acls = new AclTable();
        slicedRead = null;
        sessions.clear();
        containers.clear();
        ttls.clear();
        znodeDigest = 0;
        contentBytes = 0;
        znodeBytes = 0;
        restrictedZnodes = 0;
        if (snapshot != null) {
            snapshot.onTablesReplaced();
        }
    }

    /** Sets a znode's child counters and pzxid. */
    void setChildren(int id, int created, int count, long pzxid, long pathHash) {
        beforeChange(id, pathHash);
        byte[] node = znodes.node(id);
        journal.add(new Undo.ChildrenCounted(
                id, Znode.createdChildren(node), Znode.children(node), Znode.pzxid(node), pathHash));
        znodeDigest -= Znode.childrenHash(node, pathHash);
        containers.remove(id, node);
        if (!Znode.hasChildrenBlock(node)) {
            node = Znode.withChildren(node);
            znodes.set(id, node);
        }
        Znode.setChildren(node, created, count, pzxid);
        znodeDigest += Znode.childrenHash(node, pathHash);
        containers.add(id, node);
    }

    private void outdateReads(long pathHash) {
        if (slicedRead != null) {
            slicedRead.onChanged(pathHash);
        }
    }

    private void beforeChange(int id, long pathHash) {
        outdateReads(pathHash);
        if (snapshot != null) {
            snapshot.beforeChange(id);
        }
    }
}
