package dev.quorate.ensemble.tree;

import java.util.Comparator;
import java.util.TreeSet;
import java.util.stream.Stream;

/** The TTL znodes in the order of their deadlines, so that the leader finds the expired ones without a full scan. */
final class TtlIndex {
    private final TreeSet<Deadline> deadlines =
            new TreeSet<>(Comparator.comparingLong(Deadline::timeMs).thenComparingInt(Deadline::id));

    private record Deadline(long timeMs, int id) {}

    /** Returns true if the znode has a TTL, and its data has been unchanged for longer than that. */
    static boolean isExpired(byte[] node, long nowMs) {
        return Znode.ttlMs(node) != 0 && nowMs > deadlineMs(node);
    }

    /** Adds the znode if it has a TTL. */
    void add(int id, byte[] node) {
        if (Znode.ttlMs(node) != 0) {
            deadlines.add(new Deadline(deadlineMs(node), id));
        }
    }

    void remove(int id, byte[] node) {
        if (Znode.ttlMs(node) != 0) {
            deadlines.remove(new Deadline(deadlineMs(node), id));
        }
    }

    void clear() {
        deadlines.clear();
    }

    /** Returns the ids of the expired znodes that have no children, earliest deadline first. */
    Stream<Integer> expired(ZnodeTable znodes, long nowMs) {
        return deadlines.stream()
                .map(Deadline::id)
                .takeWhile(id -> isExpired(znodes.node(id), nowMs))
                .filter(id -> Znode.children(znodes.node(id)) == 0);
    }

    private static long deadlineMs(byte[] node) {
        return Znode.mtimeMs(node) + Znode.ttlMs(node);
    }
}
