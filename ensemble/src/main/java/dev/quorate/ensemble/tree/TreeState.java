package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.FeatureLevel;
import dev.quorate.ensemble.tree.model.Hash;
import dev.quorate.ensemble.tree.model.Membership;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The replicated state and its primitive mutations. Each mutation updates the digest, the indexes and any snapshot in
 * progress, and can be undone until {@link #commit}.
 */
final class TreeState {
    final ZnodeTable znodes = new ZnodeTable();
    final AclTable acls = new AclTable();
    final SessionTable sessions = new SessionTable();
    final OriginTable origins = new OriginTable();
    final SizeLimit sizeLimit = new SizeLimit(this);
    final TreeSet<Integer> containers = new TreeSet<>();
    final TtlIndex ttls = new TtlIndex();

    String clusterId = "";
    /** Null before bootstrap. */
    @Nullable
    Membership membership;

    long lastZxid;
    long lastTimeMs;

    @Nullable
    SnapshotWalk snapshot;

    private final List<Undo> journal = new ArrayList<>();
    private @Nullable Membership digested;
    private long membershipDigest;
    private long znodeDigest;
    private long contentBytes;
    /** The {@link HeapEstimate} of all znodes. */
    private long znodeBytes;

    /** An undo record for one primitive mutation. */
    private sealed interface Undo {
        record Added(int id, long pathHash) implements Undo {}

        record Removed(int id, int parent, byte[] node, long pathHash) implements Undo {}

        record Replaced(int id, byte[] before, long pathHash) implements Undo {}

        record ChildrenCounted(int id, int created, int count, long pzxid, long pathHash) implements Undo {}
    }

    /** Returns a hash of the znodes, sessions, origins, size limit and membership. */
    long digest() {
        Membership present = membership;
        if (!Objects.equals(present, digested)) {
            digested = present;
            membershipDigest = present == null ? 0 : present.digest();
        }
        return Hash.mix(znodeDigest + sessions.digest() + origins.digest() + sizeLimit.digest(), membershipDigest);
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
        acls.dropUnused();
    }

    /** Rolls back all znode changes since the last {@link #commit}. */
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
        contentBytes += Znode.contentBytes(node);
        znodeBytes += HeapEstimate.znode(node);
        znodeDigest += Znode.hash(node, pathHash, acls.hash(acl)) + Znode.childrenHash(node, pathHash);
        if (Znode.owner(node) != 0) {
            sessions.addEphemeral(Znode.owner(node), znodes.path(id));
        }
        if (Znode.isContainer(node)) {
            containers.add(id);
        }
        ttls.add(id, node);
    }

    void remove(int id, long pathHash) {
        beforeChange(id);
        byte[] node = znodes.node(id);
        int acl = Znode.acl(node);
        contentBytes -= Znode.contentBytes(node);
        znodeBytes -= HeapEstimate.znode(node);
        znodeDigest -= Znode.hash(node, pathHash, acls.hash(acl)) + Znode.childrenHash(node, pathHash);
        acls.release(acl);
        if (Znode.owner(node) != 0) {
            sessions.removeEphemeral(Znode.owner(node), znodes.path(id));
        }
        if (Znode.isContainer(node)) {
            containers.remove(id);
        }
        ttls.remove(id, node);
        journal.add(new Undo.Removed(id, znodes.parent(id), node, pathHash));
        znodes.remove(id);
    }

    /** Replaces a znode with a copy that has different data or a different ACL. */
    void replace(int id, byte[] node, long pathHash) {
        beforeChange(id);
        byte[] before = znodes.node(id);
        acls.retain(Znode.acl(node));
        contentBytes += Znode.contentBytes(node) - Znode.contentBytes(before);
        znodeBytes += HeapEstimate.znode(node) - HeapEstimate.znode(before);
        znodeDigest += Znode.hash(node, pathHash, acls.hash(Znode.acl(node)))
                - Znode.hash(before, pathHash, acls.hash(Znode.acl(before)));
        acls.release(Znode.acl(before));
        ttls.remove(id, before);
        ttls.add(id, node);
        journal.add(new Undo.Replaced(id, before, pathHash));
        znodes.set(id, node);
    }

    /** Sets a znode's child counters and pzxid. */
    void setChildren(int id, int created, int count, long pzxid, long pathHash) {
        beforeChange(id);
        byte[] node = znodes.node(id);
        journal.add(new Undo.ChildrenCounted(
                id, Znode.createdChildren(node), Znode.children(node), Znode.pzxid(node), pathHash));
        znodeDigest -= Znode.childrenHash(node, pathHash);
        if (!Znode.hasChildrenBlock(node)) {
            node = Znode.withChildren(node);
            znodes.set(id, node);
        }
        Znode.setChildren(node, created, count, pzxid);
        znodeDigest += Znode.childrenHash(node, pathHash);
    }

    private void beforeChange(int id) {
        if (snapshot != null) {
            snapshot.beforeChange(id);
        }
    }
}
