package dev.quorate.ensemble.tree;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.TreeSet;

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

    /** Returns the paths of up to {@code limit} expired znodes that have no children. */
    List<String> expired(ZnodeTable znodes, long nowMs, int limit) {
        List<String> paths = new ArrayList<>();
        for (Deadline deadline : deadlines) {
            byte[] node = znodes.node(deadline.id());
            if (paths.size() == limit || !isExpired(node, nowMs)) {
                break;
            }
            if (Znode.children(node) == 0) {
                paths.add(znodes.path(deadline.id()));
            }
        }
        return paths;
    }

    private static long deadlineMs(byte[] node) {
        return Znode.mtimeMs(node) + Znode.ttlMs(node);
    }
}
