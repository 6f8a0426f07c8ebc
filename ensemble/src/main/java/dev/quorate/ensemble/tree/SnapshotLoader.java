package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Hash;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.Tenants;
import dev.quorate.ensemble.tree.model.WatchSink;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds a {@link DataTree} incrementally from the records of a snapshot, and verifies its digest. */
public final class SnapshotLoader {
    /** A higher znode id is treated as corruption. */
    private static final int MAX_ID = 1 << 30;

    /** Indexing this many znodes takes about as long as linking one. */
    private static final int INDEXED_PER_LINKED = 8;

    private final WatchSink watchSink;
    private final FeatureLevels levels;
    private final TreeState state = new TreeState();
    private SnapshotRecord.@Nullable Header header;
    private boolean ended;
    private final Linker linker = new Linker();

    public SnapshotLoader(WatchSink watchSink, FeatureLevels levels) {
        this.watchSink = watchSink;
        this.levels = levels;
    }

    /**
     * Adds the next record.
     *
     * @throws IllegalArgumentException if the record is invalid or out of order
     * @throws UnknownFeatureLevelException if this build does not support the snapshot's feature level
     */
    public void load(SnapshotRecord record) {
        require(!ended, "a record follows the end record");
        require((header == null) == (record instanceof SnapshotRecord.Header), "the header is not the first record");
        require(state.hasLevel(record.requiredLevel()), "a record needs a higher feature level than the header has");
        switch (record) {
            case SnapshotRecord.Header first -> begin(first);
            case SnapshotRecord.OriginRow row -> state.origins.put(row.origin());
            case SnapshotRecord.SessionRow row -> state.sessions.put(row.session());
            case SnapshotRecord.MigrationRow row -> state.migration = row.migration();
            case SnapshotRecord.SizeLimitRow row -> state.sizeLimit.put(row.memberId(), row.bytes());
            case SnapshotRecord.TenantsRow row -> state.tenants.load(new Tenants(row.version(), row.tenants()));
            case SnapshotRecord.Znode row -> place(row);
            case SnapshotRecord.End end -> {
                require(
                        end.znodes() == state.znodes.count(),
                        "the snapshot has " + state.znodes.count() + " znodes but declares " + end.znodes());
                require(
                        end.sessions() == state.sessions.size(),
                        "the snapshot has " + state.sessions.size() + " sessions but declares " + end.sessions());
                ended = true;
            }
        }
    }

    /** Returns whether the snapshot may hold a transaction after {@code zxid}. Before the header, it may. */
    public boolean mayReachBeyond(long zxid) {
        return header == null || header.zxid() > zxid;
    }

    /**
     * Links up to {@code atMost} znodes into the tree after the last record. Call it repeatedly to spread the work.
     *
     * @return true if all znodes are linked, so that {@link #finish} returns quickly
     * @throws IllegalArgumentException if the snapshot is incomplete
     */
    public boolean link(int atMost) {
        require(header != null && ended, "the end record is missing");
        require(state.znodes.exists(ZnodeTable.ROOT), "the root znode is missing");
        if (!state.znodes.indexLoaded(Math.clamp((long) atMost * INDEXED_PER_LINKED, 1, Integer.MAX_VALUE))) {
            return false;
        }
        require(linker.linked > 0 || state.tenants.findRoots(), "the root of a tenant is missing");
        return linker.advance(atMost);
    }

    /** @throws IllegalArgumentException if the snapshot is incomplete or its digest does not match */
    public DataTree finish() {
        DataTree tree = finishWithoutDigest();
        SnapshotRecord.Header first = Objects.requireNonNull(header);
        require(
                state.digest() == first.digest(),
                "the digest of the snapshot is 0x" + Long.toHexString(first.digest()) + " but its records have 0x"
                        + Long.toHexString(state.digest()));
        return tree;
    }

    /**
     * Ignores the header's digest. This is for records that were converted from another system's tree.
     *
     * @throws IllegalArgumentException if the snapshot is incomplete
     */
    public DataTree finishWithoutDigest() {
        link(Integer.MAX_VALUE);
        require(
                linker.linked == state.znodes.count(),
                (state.znodes.count() - linker.linked) + " znodes have no parent");
        state.znodes.releaseUnused();
        state.commit();
        return new DataTree(state, watchSink, levels);
    }

    /** Returns what has been loaded so far. */
    TreeState state() {
        return state;
    }

    private void begin(SnapshotRecord.Header first) {
        header = first;
        state.lastZxid = first.zxid();
        state.lastTimeMs = first.timeMs();
        state.clusterId = first.clusterId();
        state.membership = first.membership();
        if (first.membership() != null) {
            levels.check(first.membership().configuration().level());
            state.sessions.setClusterKey(first.clusterKey());
        }
    }

    private void place(SnapshotRecord.Znode row) {
        ZnodeTable znodes = state.znodes;
        if (row.id() < 0 || row.id() > MAX_ID || znodes.exists(row.id())) {
            throw damaged("znode " + row.id() + " is duplicated or has an invalid id");
        }
        boolean root = row.id() == ZnodeTable.ROOT;
        if (root != (row.parent() == ZnodeTable.NONE) || row.parent() > MAX_ID || row.parent() < ZnodeTable.NONE) {
            throw damaged("znode " + row.id() + " has parent " + row.parent());
        }
        requireValidName(row);
        int acl = state.acls.intern(row.state().acl());
        znodes.load(row.id(), row.parent(), Znode.load(row.name(), row.state(), acl));
    }

    static void requireValidName(SnapshotRecord.Znode row) {
        if (row.name().length() > Znode.MAX_NAME_BYTES) {
            throw damaged("znode " + row.id() + " has a name of " + row.name().length() + " bytes");
        }
    }

    /** Walks the tree depth-first, registering each znode with the state and counting its children. */
    private final class Linker {
        private long[] hashes = {Hash.ROOT};
        private int depth;
        private int id = ZnodeTable.ROOT;
        private long linked;

        /** Returns true once all znodes are linked. */
        boolean advance(int atMost) {
            for (int i = 0; i < atMost && id != ZnodeTable.NONE; i++) {
                link(id, hashes[depth]);
                linked++;
                next();
            }
            return id == ZnodeTable.NONE;
        }

        private void next() {
            ZnodeTable znodes = state.znodes;
            int next = znodes.firstChild(id);
            if (next != ZnodeTable.NONE) {
                depth++;
                hashes = depth == hashes.length ? Arrays.copyOf(hashes, depth * 2) : hashes;
            }
            while (next == ZnodeTable.NONE && id != ZnodeTable.ROOT) {
                next = znodes.nextSibling(id);
                if (next == ZnodeTable.NONE) {
                    id = znodes.parent(id);
                    depth--;
                }
            }
            id = next;
            if (id != ZnodeTable.NONE) {
                byte[] node = znodes.node(id);
                int at = Znode.nameAt(node);
                hashes[depth] = Hash.mix(hashes[depth - 1], Hash.name(node, at, at + Znode.nameLength(node)));
            }
        }
    }

    private void link(int id, long pathHash) {
        ZnodeTable znodes = state.znodes;
        int children = 0;
        for (int child = znodes.firstChild(id); child != ZnodeTable.NONE; child = znodes.nextSibling(child)) {
            children++;
        }
        byte[] node = znodes.node(id);
        if (children > 0) {
            if (!Znode.hasChildrenBlock(node)) {
                node = Znode.withChildren(node);
                znodes.set(id, node);
            }
            Znode.setChildren(node, Znode.createdChildren(node), children, Znode.pzxid(node));
        }
        state.register(id, node, pathHash);
    }

    static void require(boolean condition, String message) {
        if (!condition) {
            throw damaged(message);
        }
    }

    private static IllegalArgumentException damaged(String message) {
        return new IllegalArgumentException("Damaged snapshot: " + message);
    }
}
