package dev.quorate.sim.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Sorts the operations of a client history by zxid for replay. A write that got no reply takes its zxid from the
 * committed log, if that is known, or else from a read that saw its unique value. Without either, it remains {@link
 * #pending()}.
 */
final class Timeline {
    private final List<Placed> items = new ArrayList<>();
    private final List<PendingWrite> pending = new ArrayList<>();
    private final Map<String, Long> zxidByValue;
    private final IdentityHashMap<Op, Long> floors;
    private final IdentityHashMap<Op, Long> settledAt = new IdentityHashMap<>();
    private final boolean allSettled;
    private final long lastOfZooKeeper;

    /** An operation and its zxid, which is {@link TreeModel#UNKNOWN_ZXID} if only its order is known. */
    record Placed(long zxid, Op op) {}

    /**
     * @param floors for each operation the highest zxid that was known when it was sent, if any
     * @param settled the committed writes of unknown outcome by zxid; null if the log is not known
     * @param lastOfZooKeeper replies up to this zxid came from Apache ZooKeeper
     */
    Timeline(
            List<Op> ops,
            IdentityHashMap<Op, Long> floors,
            @Nullable SortedMap<Long, Op> settled,
            long lastOfZooKeeper) {
        this.lastOfZooKeeper = lastOfZooKeeper;
        this.floors = floors;
        if (settled != null) {
            settled.forEach((zxid, op) -> {
                settledAt.put(op, zxid);
                if (op.call() instanceof Call.CloseSession
                        || op.call() instanceof Call.Expire
                        || op.call() instanceof Call.TenantChange) {
                    items.add(new Placed(zxid, op));
                }
            });
        }
        this.allSettled = settled != null;
        this.zxidByValue = zxidByValue(ops);
        Map<Long, List<Op>> sessions = new HashMap<>();
        for (Op op : ops) {
            sessions.computeIfAbsent(op.session(), key -> new ArrayList<>()).add(op);
        }
        for (List<Op> session : sessions.values()) {
            session.sort(Comparator.comparingLong(Op::order));
            addSession(session);
        }
        items.sort(Comparator.comparingLong(Placed::zxid)
                .thenComparingInt(item -> item.op().call() instanceof Call.Write ? 0 : 1)
                .thenComparingLong(item -> item.op().session())
                .thenComparingLong(item -> item.op().order()));
        pending.sort(Comparator.comparingLong(PendingWrite::after).reversed());
        checkDistinct();
    }

    /** The operations with a known position, in order. A write precedes the reads at its zxid. */
    List<Placed> items() {
        return items;
    }

    /** The writes whose position is unknown, latest first. */
    List<PendingWrite> pending() {
        return pending;
    }

    private void checkDistinct() {
        for (int i = 1; i < items.size(); i++) {
            Placed one = items.get(i - 1);
            Placed other = items.get(i);
            if (one.zxid == other.zxid && other.op.call() instanceof Call.Write) {
                throw new HistoryViolation("Two writes have the same zxid:\n  " + one.op + "\n  " + other.op);
            }
        }
    }

    /** Returns the mzxid that reads reported for each value. */
    private static Map<String, Long> zxidByValue(List<Op> ops) {
        Map<String, Long> seen = new HashMap<>();
        for (Op op : ops) {
            // The data of a quota's znodes is not unique.
            boolean isQuota = op.call() instanceof Call.Read get && get.path().startsWith(QuotaModel.ROOT);
            if (!isQuota
                    && op.done() != null
                    && op.done().result() instanceof Result.Data read
                    && !read.data().isEmpty()) {
                Long other = seen.put(read.data(), read.stat().mzxid());
                if (other != null && other != read.stat().mzxid()) {
                    throw new HistoryViolation(
                            "One write was seen at two zxids: 0x" + Long.toHexString(other) + "\n  " + op);
                }
            }
        }
        return seen;
    }

    private void addSession(List<Op> session) {
        long before = Long.MAX_VALUE;
        boolean closed = false;
        long last = 0;
        for (Op op : session.reversed()) {
            Op.Done done = op.done();
            if (done == null) {
                addUnknown(op, before);
                continue;
            }
            last = Math.max(last, done.zxid());
            boolean ordered = HistoryChecker.isOrdered(op);
            if (ordered || op.call() instanceof Call.Read) {
                items.add(new Placed(done.zxid(), op));
            }
            // Reattaching a session takes a zxid, so an earlier write committed before this reply or never.
            // In Apache ZooKeeper it takes none, so only a later write is a bound there.
            if (ordered || done.zxid() > lastOfZooKeeper) {
                before = Math.min(before, done.zxid());
            }
            closed |= ordered && op.call() instanceof Call.CloseSession;
        }
        if (!closed && !allSettled) {
            Op expiry = new Op(session.getFirst().session(), Long.MAX_VALUE, 0, new Call.CloseSession(), null);
            pending.add(new PendingWrite(expiry, new Call.CloseSession(), last, Long.MAX_VALUE));
        }
    }

    private void addUnknown(Op op, long before) {
        if (op.call() instanceof Call.Write write) {
            long after = floors.getOrDefault(op, 0L);
            Long seen = allSettled ? settledAt.get(op) : observedZxid(write);
            if (seen == null && allSettled) {
                return;
            }
            if (seen == null) {
                pending.add(new PendingWrite(op, write, after, before));
            } else if (seen <= after || seen >= before) {
                throw new HistoryViolation("A write committed at 0x" + Long.toHexString(seen) + ", outside of (0x"
                        + Long.toHexString(after) + ", 0x" + Long.toHexString(before) + "):\n  " + op);
            } else {
                items.add(new Placed(seen, op));
            }
        }
    }

    private @Nullable Long observedZxid(Call.Write write) {
        return switch (write) {
            case Call.Create create -> zxidByValue.get(create.data());
            case Call.SetData set -> zxidByValue.get(set.data());
            case Call.Multi multi -> {
                for (Call.Step step : multi.steps()) {
                    Long seen = observedZxid(step);
                    if (seen != null) {
                        yield seen;
                    }
                }
                yield null;
            }
            case Call.Delete unused -> null;
            case Call.Expire unused -> null;
            case Call.TenantChange unused -> null;
            case Call.CreateIfNotExists conditional -> observedZxid(conditional.create());
            case Call.CheckNotExists unused -> null;
            case Call.RemoveRecursive unused -> null;
            case Call.Check unused -> null;
            case Call.SetAcl unused -> null;
            case Call.CloseSession unused -> null;
        };
    }
}
