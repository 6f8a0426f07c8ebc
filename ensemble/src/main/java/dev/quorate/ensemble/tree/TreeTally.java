package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Hash;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.ZnodeState;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/**
 * Computes the digests and the size of the tree that a {@link SnapshotLoader} would build from the same records, without
 * storing the znodes. The caller supplies their paths, and so vouches that they form a tree. Invalid records cause the
 * loader's exceptions.
 */
public final class TreeTally {
    private static final long OPEN_ACL_HASH = AclTable.hashOf(Acl.OPEN);
    /** The packed form of a znode depends only on whether its ACL is the open one. */
    private static final int OTHER_ACL = AclTable.OPEN + 1;

    /** Holds everything but the znodes. */
    private final SnapshotLoader rest;

    private final SizeTally size = new SizeTally();
    private long ephemeralBytes;
    private long znodeHashes;
    private long configHash;
    private int znodeCount;
    private boolean ended;

    public TreeTally(FeatureLevels levels) {
        rest = new SnapshotLoader(event -> {}, levels);
    }

    /** Adds a record that is not a znode. */
    public void add(SnapshotRecord record) {
        if (record instanceof SnapshotRecord.End end) {
            SnapshotLoader.require(
                    end.znodes() == znodeCount,
                    "the snapshot has " + znodeCount + " znodes but declares " + end.znodes());
            rest.load(new SnapshotRecord.End(0, end.sessions()));
            ended = true;
        } else {
            rest.load(record);
        }
    }

    public void addZnode(String path, SnapshotRecord.Znode znode) {
        byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
        addZnode(Hash.path(bytes, bytes.length), path.equals(ZnodePaths.CONFIG), () -> path, znode);
    }

    /** @param path is called only for an ephemeral znode */
    void addZnode(long pathHash, boolean isConfig, Supplier<String> path, SnapshotRecord.Znode znode) {
        SnapshotLoader.require(!ended, "a record follows the end record");
        SnapshotLoader.require(
                rest.state().hasLevel(znode.requiredLevel()),
                "a record needs a higher feature level than the header has");
        SnapshotLoader.requireValidName(znode);
        ZnodeState state = znode.state();
        boolean open = state.acl().equals(Acl.OPEN);
        byte[] node = Znode.load(znode.name(), state, open ? AclTable.OPEN : OTHER_ACL);
        long hash = Znode.hash(node, pathHash, open ? OPEN_ACL_HASH : AclTable.hashOf(state.acl()))
                + Znode.childrenHash(node, pathHash);
        znodeHashes += hash;
        if (isConfig) {
            configHash = hash;
        }
        znodeCount++;
        size.add(znode);
        ephemeralBytes += state.ephemeralOwner() == 0 ? 0 : HeapEstimate.ephemeral(path.get());
    }

    public boolean hasEnded() {
        return ended;
    }

    /** Returns the {@link DataTree#digest}. */
    public long digest() {
        return rest.state().digestWith(znodeHashes);
    }

    /** Returns the {@link DataTree#contentDigest}. */
    public long contentDigest() {
        return znodeHashes - configHash + rest.state().sessions.digest();
    }

    /** Returns the {@link DataTree#sizeBytes}. */
    public long sizeBytes() {
        return size.bytes() + ephemeralBytes + rest.state().sessions.sizeBytes();
    }
}
