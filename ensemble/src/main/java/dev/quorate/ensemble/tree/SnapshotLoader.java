package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Hash;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.WatchSink;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds a tree from the records of a snapshot, as they come. */
public final class SnapshotLoader {
    /** Numbers of znodes above this are taken for damage. */
    private static final int MAX_ID = 1 << 30;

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
     * @throws IllegalArgumentException when the record can't belong to a snapshot, or not here
     * @throws UnknownLevel when the snapshot is of a level that is not known here
     */
    public void load(SnapshotRecord record) {
        require(!ended, "a record behind the end");
        require((header == null) == (record instanceof SnapshotRecord.Header), "the header is not the first record");
        switch (record) {
            case SnapshotRecord.Header first -> begin(first);
            case SnapshotRecord.OriginRow row -> state.origins.put(row.origin());
            case SnapshotRecord.SessionRow row -> state.sessions.put(row.session());
            case SnapshotRecord.Znode row -> place(row);
            case SnapshotRecord.End end -> {
                require(end.znodes() == state.znodes.count(), "the snapshot has " + state.znodes.count()
                        + " znodes and says " + end.znodes());
                require(end.sessions() == state.sessions.size(), "the snapshot has " + state.sessions.size()
                        + " sessions and says " + end.sessions());
                ended = true;
            }
        }
    }

    /**
     * After the last record the znodes become a tree, one after the other. Who has other things to do asks for some at
     * a time, as often as it takes.
     *
     * @return whether that is done, so that {@link #finish} takes no time
     * @throws IllegalArgumentException when the records are not a whole snapshot
     */
    public boolean link(int atMost) {
        require(header != null && ended, "it has no end");
        require(state.znodes.exists(ZnodeTable.ROOT), "it has no root");
        return linker.advance(atMost);
    }

    /** @throws IllegalArgumentException when the records are not a whole snapshot, or its digest is another */
    public DataTree finish() {
        link(Integer.MAX_VALUE);
        SnapshotRecord.Header first = Objects.requireNonNull(header);
        require(linker.linked == state.znodes.count(),
                (state.znodes.count() - linker.linked) + " znodes have no parent");
        state.znodes.releaseUnused();
        state.commit();
        require(state.digest() == first.digest(), "the digest of the snapshot is 0x" + Long.toHexString(first.digest())
                + " and that of its records 0x" + Long.toHexString(state.digest()));
        return new DataTree(state, watchSink, levels);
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
        require(row.id() >= 0 && row.id() <= MAX_ID && !znodes.exists(row.id()), "znode " + row.id() + " again");
        boolean root = row.id() == ZnodeTable.ROOT;
        require(root == (row.parent() == ZnodeTable.NONE) && row.parent() <= MAX_ID && row.parent() >= ZnodeTable.NONE,
                "znode " + row.id() + " has parent " + row.parent());
        int acl = state.acls.intern(row.acl());
        znodes.place(row.id(), row.parent(), Znode.load(row, acl));
    }

    /** Goes through the tree from the root and counts every znode in, and every parent's children. */
    private final class Linker {
        private long[] hashes = {Hash.ROOT};
        private int depth;
        private int id = ZnodeTable.ROOT;
        private long linked;

        /** Whether all are entered. */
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
            require(znodes.exists(child), "znode " + child + " is named and missing");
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

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException("damaged snapshot: " + message);
        }
    }
}
