package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Hash;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.WatchSink;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Builds a tree from the records of a snapshot, as they come. */
public final class Loader {
    /** Numbers of znodes above this are taken for damage. */
    private static final int MAX_ID = 1 << 30;

    private final WatchSink watchSink;
    private final Levels levels;
    private final TreeState state = new TreeState();
    private SnapshotRecord.@Nullable Header header;
    private boolean ended;
    private final Entering entering = new Entering();

    public Loader(WatchSink watchSink, Levels levels) {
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
    public boolean enter(int atMost) {
        require(header != null && ended, "it has no end");
        require(state.znodes.live(Znodes.ROOT), "it has no root");
        return entering.go(atMost);
    }

    /** @throws IllegalArgumentException when the records are not a whole snapshot, or its digest is another */
    public DataTree finish() {
        enter(Integer.MAX_VALUE);
        SnapshotRecord.Header first = Objects.requireNonNull(header);
        require(entering.entered == state.znodes.count(),
                (state.znodes.count() - entering.entered) + " znodes have no parent");
        state.znodes.releaseUnused();
        state.settle();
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
        Znodes znodes = state.znodes;
        require(row.id() >= 0 && row.id() <= MAX_ID && !znodes.live(row.id()), "znode " + row.id() + " again");
        boolean root = row.id() == Znodes.ROOT;
        require(root == (row.parent() == Znodes.NONE) && row.parent() <= MAX_ID && row.parent() >= Znodes.NONE,
                "znode " + row.id() + " has parent " + row.parent());
        int acl = state.acls.number(row.acl());
        znodes.place(row.id(), row.parent(), Znode.load(row, acl));
    }

    /** Goes through the tree from the root and counts every znode in, and every parent's children. */
    private final class Entering {
        private long[] hashes = {Hash.ROOT};
        private int depth;
        private int id = Znodes.ROOT;
        private long entered;

        /** Whether all are entered. */
        boolean go(int atMost) {
            for (int i = 0; i < atMost && id != Znodes.NONE; i++) {
                enter(id, hashes[depth]);
                entered++;
                next();
            }
            return id == Znodes.NONE;
        }

        private void next() {
            Znodes znodes = state.znodes;
            int next = znodes.firstChild(id);
            if (next != Znodes.NONE) {
                depth++;
                hashes = depth == hashes.length ? Arrays.copyOf(hashes, depth * 2) : hashes;
            }
            while (next == Znodes.NONE && id != Znodes.ROOT) {
                next = znodes.nextSibling(id);
                if (next == Znodes.NONE) {
                    id = znodes.parent(id);
                    depth--;
                }
            }
            id = next;
            if (id != Znodes.NONE) {
                byte[] node = znodes.node(id);
                int at = Znode.nameAt(node);
                hashes[depth] = Hash.mix(hashes[depth - 1], Hash.name(node, at, at + Znode.nameLength(node)));
            }
        }
    }

    private void enter(int id, long pathHash) {
        Znodes znodes = state.znodes;
        int children = 0;
        for (int child = znodes.firstChild(id); child != Znodes.NONE; child = znodes.nextSibling(child)) {
            require(znodes.live(child), "znode " + child + " is named and missing");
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
        state.entered(id, node, pathHash);
    }

    private static void require(boolean condition, String message) {
        if (!condition) {
            throw new IllegalArgumentException("damaged snapshot: " + message);
        }
    }
}
