package dev.quorate.sim.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks that a client history is consistent with ZooKeeper's guarantees.
 *
 * <p>Reply zxids give the order of writes, so no search is needed for it. Acknowledged writes are replayed on a model
 * in zxid order, and each read must match the model at its reply's zxid. The checker also verifies real-time order,
 * session order, {@code sync}, and that a watch event precedes any reply that shows its change.
 *
 * <p>A write of unknown outcome took effect once or not at all. {@link HistoryReplay} searches for its position only if
 * the replies require it.
 */
public final class HistoryChecker {
    private static final long NO_ZOOKEEPER = Long.MIN_VALUE;

    private final List<Op> ops;
    private final List<FiredWatch> fired;
    private final List<WatchRegistration> watching;
    private final @Nullable SortedMap<Long, Op> settled;
    private final Map<Long, String> users;
    private final Map<Long, TxnContext> contexts;

    private HistoryChecker(
            List<Op> ops,
            List<FiredWatch> fired,
            List<WatchRegistration> watching,
            @Nullable SortedMap<Long, Op> settled,
            Map<Long, String> users,
            Map<Long, TxnContext> contexts) {
        this.ops = ops;
        this.fired = fired;
        this.watching = watching;
        this.settled = settled;
        this.users = users;
        this.contexts = contexts;
    }

    /**
     * Checks a complete history that starts with an empty ensemble.
     *
     * @throws HistoryViolation if the history is inconsistent
     */
    public static void check(List<Op> ops, List<FiredWatch> fired) {
        new HistoryChecker(ops, fired, List.of(), null, Map.of(), Map.of()).run(NO_ZOOKEEPER);
    }

    /**
     * Checks a complete history that moved from Apache ZooKeeper to Quorate. Replies up to this zxid are ZooKeeper's,
     * and are held only to its guarantees.
     */
    public static void checkMigration(List<Op> ops, List<FiredWatch> fired, long lastOfZooKeeper) {
        // ZooKeeper's leader answers a sync like a local read, so it can miss a write that a follower has answered.
        List<Op> checked = ops.stream()
                .filter(op -> !(op.call() instanceof Call.Sync)
                        || op.done() == null
                        || op.done().zxid() > lastOfZooKeeper)
                .toList();
        new HistoryChecker(checked, fired, List.of(), null, Map.of(), Map.of()).run(lastOfZooKeeper);
    }

    /**
     * Checks a complete history for which the committed log is known.
     *
     * @param watching when persistent watches were re-registered or lost
     * @param settled by zxid, the writes of unknown outcome that were committed, successfully or not, and the session
     *     expirations; all other writes of unknown outcome had no effect
     * @param users the user of each session, for ACLs; other sessions are anonymous
     * @throws HistoryViolation if the history is inconsistent
     */
    public static void check(
            List<Op> ops,
            List<FiredWatch> fired,
            List<WatchRegistration> watching,
            SortedMap<Long, Op> settled,
            Map<Long, String> users) {
        check(ops, fired, watching, settled, users, Map.of());
    }

    /**
     * Checks a history that may also have TTL znodes and quotas.
     *
     * @param contexts the context of each committed transaction, by zxid
     */
    public static void check(
            List<Op> ops,
            List<FiredWatch> fired,
            List<WatchRegistration> watching,
            SortedMap<Long, Op> settled,
            Map<Long, String> users,
            Map<Long, TxnContext> contexts) {
        new HistoryChecker(ops, fired, watching, settled, users, contexts).run(NO_ZOOKEEPER);
    }

    private void run(long lastOfZooKeeper) {
        checkSessions();
        IdentityHashMap<Op, Long> floors = checkRealTime();
        List<Timeline.Placed> placed = new HistoryReplay(
                        new Timeline(ops, floors, settled, lastOfZooKeeper),
                        new OpDependencies(ops),
                        new TreeModel(users, contexts))
                .run();
        TreeChanges changes = new TreeChanges(placed, users, contexts);
        new WatchCheck(changes, ops, fired, settled != null).run();
        if (settled != null) {
            new PersistentWatchCheck(changes, ops, fired, watching).run();
        }
    }

    /** Checks that zxids never decrease within a session and that its writes commit in order. */
    private void checkSessions() {
        Map<Long, Op> lastReply = new HashMap<>();
        Map<Long, Op> lastWrite = new HashMap<>();
        List<Op> inOrder = new ArrayList<>(ops);
        inOrder.sort(Comparator.comparingLong(Op::order));
        for (Op op : inOrder) {
            Op.Done done = op.done();
            if (done == null) {
                continue;
            }
            Op before = lastReply.put(op.session(), op);
            if (before != null && before.done() != null && before.done().zxid() > done.zxid()) {
                throw new HistoryViolation("The zxid of a session decreased:\n  " + before + "\n  " + op);
            }
            if (isOrdered(op)) {
                Op write = lastWrite.put(op.session(), op);
                if (write != null && write.done() != null && write.done().zxid() >= done.zxid()) {
                    throw new HistoryViolation("Writes of a session committed out of order:\n  " + write + "\n  " + op);
                }
            }
        }
    }

    /**
     * Checks real-time order. Returns for each operation the highest zxid that any client had seen when it was sent.
     */
    private IdentityHashMap<Op, Long> checkRealTime() {
        TreeMap<Long, Op> highest = new TreeMap<>();
        List<Op> completed =
                new ArrayList<>(ops.stream().filter(op -> op.done() != null).toList());
        completed.sort(
                Comparator.comparingLong(op -> op.done() == null ? 0 : op.done().completedNs()));
        long max = 0;
        for (Op op : completed) {
            Op.Done done = op.done();
            if (done != null && done.zxid() > max) {
                max = done.zxid();
                highest.put(done.completedNs(), op);
            }
        }
        IdentityHashMap<Op, Long> floors = new IdentityHashMap<>();
        for (Op op : ops) {
            Map.Entry<Long, Op> before = highest.lowerEntry(op.invokedNs());
            if (before == null || before.getValue().done() == null) {
                continue;
            }
            long floor = before.getValue().done().zxid();
            floors.put(op, floor);
            Op.Done done = op.done();
            if (done != null && isOrdered(op) && done.zxid() <= floor) {
                throw new HistoryViolation(
                        "A write was ordered before an operation that completed before it was sent:\n  "
                                + before.getValue()
                                + "\n  "
                                + op);
            }
            if (op.succeeded() && done != null && op.call() instanceof Call.Sync && done.zxid() < floor) {
                throw new HistoryViolation("A sync returned a stale zxid:\n  " + before.getValue() + "\n  " + op);
            }
        }
        return floors;
    }

    /** Whether the reply's zxid is that of the write itself. */
    public static boolean isOrdered(Op op) {
        return op.call() instanceof Call.Write
                && op.done() != null
                && Errors.decidedByTree(op.done().error());
    }
}
