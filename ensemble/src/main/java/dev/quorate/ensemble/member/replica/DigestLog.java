package dev.quorate.ensemble.member.replica;

import dev.quorate.ensemble.tree.DataTree;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayDeque;
import java.util.List;
import java.util.OptionalLong;

/**
 * Keeps the data tree's digest at every 128th zxid, for the {@code hash} command. It holds only the recent ones. All
 * members record at the same zxids, so an administrator can compare them. It also keeps the digest at the one zxid
 * that the members are comparing.
 */
public final class DigestLog {
    private static final int ZXID_INTERVAL = 128;
    private static final int CAPACITY = 1024;

    private final ArrayDeque<Digest> digests = new ArrayDeque<>();
    private long awaitedZxid = Zxid.NONE;
    private OptionalLong awaited = OptionalLong.empty();

    /** The digest of the tree after the transaction with this zxid. */
    public record Digest(long zxid, long digest) {}

    DigestLog() {}

    /** Keeps the digest at this zxid, even if the tree moves past it. It replaces the zxid of the last call. */
    public void await(long zxid, DataTree tree) {
        awaitedZxid = zxid;
        awaited = OptionalLong.empty();
        keepIfAwaited(tree);
    }

    /** Returns the digest at the awaited zxid, or empty if the tree has not been there since {@link #await}. */
    public OptionalLong awaited() {
        return awaited;
    }

    /** The empty tree of a member that is loading is never compared. */
    private void keepIfAwaited(DataTree tree) {
        if (tree.lastZxid() == awaitedZxid && awaitedZxid != Zxid.NONE) {
            awaited = OptionalLong.of(tree.digest());
        }
    }

    void onApplied(DataTree tree) {
        keepIfAwaited(tree);
        if (tree.lastZxid() % ZXID_INTERVAL == 0) {
            if (digests.size() == CAPACITY) {
                digests.remove();
            }
            digests.add(new Digest(tree.lastZxid(), tree.digest()));
        }
    }

    public List<Digest> list() {
        return List.copyOf(digests);
    }
}
