package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Finds the znodes that a recursive delete ({@link Command.RemoveRecursive}) removes, within limits on znodes and path
 * bytes for the whole transaction. The order of siblings differs between members, so no result here may depend on it.
 */
final class SubtreeCollector {
    private final TreeState state;
    private int znodesLeft;
    private long pathBytesLeft;

    SubtreeCollector(TreeState state) {
        this.state = state;
    }

    /** Starts a transaction with the full budget. */
    void begin() {
        znodesLeft = Command.RemoveRecursive.MAX_ZNODES;
        pathBytesLeft = Command.RemoveRecursive.MAX_PATH_BYTES;
    }

    /**
     * Returns the ids of a znode and its descendants, or null if they exceed the limit or the budget.
     *
     * @param topPathBytes the length of the znode's path
     */
    @Nullable
    List<Integer> collect(int top, int topPathBytes, long limit) {
        ZnodeTable znodes = state.znodes;
        long maxZnodes = Math.min(limit, znodesLeft);
        List<Integer> ids = new ArrayList<>(List.of(top));
        List<Integer> pathBytes = new ArrayList<>(List.of(topPathBytes));
        for (int i = 0; i < ids.size(); i++) {
            int id = ids.get(i);
            pathBytesLeft -= pathBytes.get(i);
            if (pathBytesLeft < 0 || (long) ids.size() + Znode.children(znodes.node(id)) > maxZnodes) {
                return null;
            }
            for (int child = znodes.firstChild(id); child != ZnodeTable.NONE; child = znodes.nextSibling(child)) {
                ids.add(child);
                pathBytes.add(pathBytes.get(i) + 1 + Znode.nameLength(znodes.node(child)));
            }
        }
        znodesLeft -= ids.size();
        return ids;
    }

    /** Returns true if the caller may delete the children of each of these znodes. */
    boolean mayDeleteChildren(List<Integer> ids, Caller caller) {
        for (int id : ids) {
            byte[] node = state.znodes.node(id);
            if (Znode.children(node) > 0 && !state.acls.allows(Znode.acl(node), Acl.DELETE, caller.identities())) {
                return false;
            }
        }
        return true;
    }

    /** Returns the paths in descending order, which puts each znode before its parent. */
    List<String> pathsInDeletionOrder(List<Integer> ids) {
        return ids.stream()
                .map(state.znodes::path)
                .sorted(Comparator.reverseOrder())
                .toList();
    }
}
