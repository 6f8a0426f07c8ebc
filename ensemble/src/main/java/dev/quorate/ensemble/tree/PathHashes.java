package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Hash;
import java.util.Arrays;

/** Computes {@link Hash#path} for many znodes of a tree that does not change. It remembers recent parents. */
final class PathHashes {
    private static final int SLOTS = 1 << 14;

    private final ZnodeTable znodes;
    private final int[] ids = new int[SLOTS];
    private final long[] hashes = new long[SLOTS];
    private int[] ancestors = new int[16];

    PathHashes(ZnodeTable znodes) {
        this.znodes = znodes;
        Arrays.fill(ids, ZnodeTable.NONE);
    }

    long of(int id) {
        if (id == ZnodeTable.ROOT) {
            return Hash.ROOT;
        }
        int unknown = 0;
        int at = znodes.parent(id);
        for (; at != ZnodeTable.ROOT && ids[at % SLOTS] != at; at = znodes.parent(at)) {
            ancestors = unknown == ancestors.length ? Arrays.copyOf(ancestors, 2 * unknown) : ancestors;
            ancestors[unknown++] = at;
        }
        long hash = at == ZnodeTable.ROOT ? Hash.ROOT : hashes[at % SLOTS];
        while (unknown > 0) {
            at = ancestors[--unknown];
            hash = extend(hash, at);
            ids[at % SLOTS] = at;
            hashes[at % SLOTS] = hash;
        }
        return extend(hash, id);
    }

    private long extend(long parentHash, int id) {
        byte[] node = znodes.node(id);
        int at = Znode.nameAt(node);
        return Hash.mix(parentHash, Hash.name(node, at, at + Znode.nameLength(node)));
    }
}
