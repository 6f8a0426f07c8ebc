package dev.quorate.sim.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.function.Function;

/**
 * Checks one-shot watches. A watch must fire once, before the session receives a reply at or after the first change,
 * even across a reconnect. As in ZooKeeper, a znode that was created and deleted while the client was disconnected may
 * be missed.
 */
final class WatchCheck {
    private final TreeChanges changes;
    private final boolean firesOncePerChange;
    private final List<Object> observations = new ArrayList<>();
    /** The zxid at which the current session set each watch. */
    private final Map<String, Long> nodeWatches = new HashMap<>();

    private final Map<String, Long> childWatches = new HashMap<>();
    private final Map<String, Long> absentWatches = new HashMap<>();
    /**
     * Paths whose exists watch may still be set although an event arrived. After a reconnect, that event may belong to
     * an older watch, including one that missed a deletion because the session could not read the znode.
     */
    private final Set<String> mayBeSet = new HashSet<>();
    /** Paths with a persistent watch, which may be the source of an event. */
    private final Set<String> persistent = new HashSet<>();

    private final Set<String> recursive = new HashSet<>();

    /**
     * @param firesOncePerChange true if a client gets one event however often it set the watch; false if it has a
     *     separate watcher for each read
     */
    WatchCheck(TreeChanges changes, List<Op> ops, List<FiredWatch> fired, boolean firesOncePerChange) {
        this.changes = changes;
        this.firesOncePerChange = firesOncePerChange;
        observations.addAll(ops.stream().filter(op -> op.done() != null).toList());
        observations.addAll(fired);
        observations.sort(Comparator.comparingLong(WatchCheck::session).thenComparingLong(WatchCheck::order));
    }

    void run() {
        long session = 0;
        for (Object observation : observations) {
            if (session(observation) != session) {
                session = session(observation);
                List.of(nodeWatches, childWatches, absentWatches).forEach(Map::clear);
                List.of(mayBeSet, persistent, recursive).forEach(Set::clear);
            }
            if (observation instanceof FiredWatch event) {
                onEvent(event);
            } else if (observation instanceof Op op && op.done() != null) {
                requireEvents(op, op.done().zxid(), nodeWatches, changes::ofNode);
                requireEvents(op, op.done().zxid(), childWatches, changes::ofChildren);
                requireCreationEvents(op, op.done().zxid());
                set(op, op.done());
            }
        }
    }

    private void onEvent(FiredWatch event) {
        boolean wasSet = false;
        if (event.kind() != FiredWatch.Kind.CHILDREN) {
            boolean wasThere = nodeWatches.remove(event.path()) != null;
            boolean wasAbsent = absentWatches.remove(event.path()) != null;
            boolean mayHaveBeen = mayBeSet.remove(event.path());
            wasSet = wasThere || wasAbsent || mayHaveBeen;
            if (wasAbsent && (wasThere || event.kind() == FiredWatch.Kind.DELETED)) {
                mayBeSet.add(event.path());
            }
        }
        if (event.kind() != FiredWatch.Kind.NODE) {
            wasSet |= childWatches.remove(event.path()) != null;
        }
        // After a reconnect, the data watch and the child watch each report the deletion.
        if (firesOncePerChange
                && !wasSet
                && event.kind() != FiredWatch.Kind.DELETED
                && !hasPersistentWatch(event.path())) {
            throw new HistoryViolation("A watch fired that was not set: " + event);
        }
    }

    private boolean hasPersistentWatch(String path) {
        return persistent.contains(path)
                || recursive.stream()
                        .anyMatch(root -> path.equals(root) || root.equals("/") || path.startsWith(root + "/"));
    }

    private void requireEvents(
            Op op, long zxid, Map<String, Long> watches, Function<String, NavigableMap<Long, Boolean>> changesOf) {
        for (Map.Entry<String, Long> watch : watches.entrySet()) {
            Long first = changesOf.apply(watch.getKey()).higherKey(watch.getValue());
            // A change that the session may not read sends no event, but may still consume the watch.
            if (first != null
                    && first <= zxid
                    && changes.access().mayReadThroughout(op.session(), watch.getKey(), watch.getValue(), zxid)) {
                throw new HistoryViolation(
                        "The watch on " + watch.getKey() + " set at 0x" + Long.toHexString(watch.getValue())
                                + " had not fired for the change at 0x" + Long.toHexString(first)
                                + " when this was answered:\n  "
                                + op);
            }
        }
    }

    /** A watch on an absent znode must have fired only if the znode exists at the reply's zxid. */
    private void requireCreationEvents(Op op, long zxid) {
        Map<String, Long> existing = new HashMap<>(absentWatches);
        existing.keySet().removeIf(path -> {
            Map.Entry<Long, Boolean> last = changes.ofNode(path).floorEntry(zxid);
            return last == null || !last.getValue();
        });
        requireEvents(op, zxid, existing, changes::ofNode);
    }

    private void set(Op op, Op.Done done) {
        if (op.call() instanceof Call.Watch watch && op.succeeded()) {
            (watch.recursive() ? recursive : persistent).add(watch.path());
        }
        if (!(op.call() instanceof Call.Read read) || !read.watch() || !Errors.decidedByTree(done.error())) {
            return;
        }
        switch (read) {
            case Call.Exists exists -> {
                put(op, nodeWatches, exists.path(), done.zxid());
                if (done.error() == Errors.NO_NODE) {
                    absentWatches.put(exists.path(), done.zxid());
                }
            }
            case Call.GetData get -> put(op, nodeWatches, get.path(), done.zxid());
            case Call.GetChildren get -> put(op, childWatches, get.path(), done.zxid());
        }
    }

    private static void put(Op op, Map<String, Long> watches, String path, long zxid) {
        if (op.succeeded()) {
            watches.put(path, zxid);
        }
    }

    private static long session(Object observation) {
        return observation instanceof Op op ? op.session() : ((FiredWatch) observation).session();
    }

    private static long order(Object observation) {
        return observation instanceof Op op ? op.order() : ((FiredWatch) observation).order();
    }
}
