package dev.quorate.ensemble.member.replica;

import dev.quorate.ensemble.tree.DataTree;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Keeps the data tree's digest at every 128th zxid, for the {@code hash} command. It holds only the recent ones. All
 * members record at the same zxids, so an administrator can compare them.
 */
public final class DigestLog {
    private static final int ZXID_INTERVAL = 128;
    private static final int CAPACITY = 1024;

    private final ArrayDeque<Digest> digests = new ArrayDeque<>();

    /** The digest of the tree after the transaction with this zxid. */
    public record Digest(long zxid, long digest) {}

    DigestLog() {}

    void onApplied(DataTree tree) {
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
