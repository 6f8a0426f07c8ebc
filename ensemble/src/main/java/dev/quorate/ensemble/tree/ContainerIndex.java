package dev.quorate.ensemble.tree;

import java.util.LinkedHashSet;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The containers without children. Each set is in the order in which they became empty on this member, so a newer one
 * never overtakes an older one. The order is not replicated, and no transaction depends on it.
 */
final class ContainerIndex {
    private final Set<Integer> emptied = new LinkedHashSet<>();
    private final Set<Integer> neverUsed = new LinkedHashSet<>();

    /** Adds the znode if it is a container without children. */
    void add(int id, byte[] node) {
        if (isEmptyContainer(node)) {
            setOf(node).add(id);
        }
    }

    void remove(int id, byte[] node) {
        if (isEmptyContainer(node)) {
            setOf(node).remove(id);
        }
    }

    void clear() {
        emptied.clear();
        neverUsed.clear();
    }

    /** Returns the ids of the containers that have lost their last child. */
    Stream<Integer> emptied() {
        return emptied.stream();
    }

    /** Returns the ids of the containers that never had a child, and were last modified before this time. */
    Stream<Integer> neverUsed(ZnodeTable znodes, long beforeMs) {
        return neverUsed.stream().filter(id -> Znode.mtimeMs(znodes.node(id)) < beforeMs);
    }

    private Set<Integer> setOf(byte[] node) {
        return Znode.createdChildren(node) == 0 ? neverUsed : emptied;
    }

    private static boolean isEmptyContainer(byte[] node) {
        return Znode.isContainer(node) && Znode.children(node) == 0;
    }
}
