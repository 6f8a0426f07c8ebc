package dev.quorate.sim.client;

import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.sim.history.FiredWatch;
import dev.quorate.sim.history.HistoryChecker;
import dev.quorate.sim.history.Op;
import dev.quorate.sim.history.WatchRegistration;
import dev.quorate.sim.member.SimBuilds;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;

/** Collects the operations and watch events of all clients in a run. */
public final class ClientHistory {
    private final List<Op> ops = new ArrayList<>();
    private final List<FiredWatch> fired = new ArrayList<>();
    private final List<WatchRegistration> watching = new ArrayList<>();
    private final Map<Long, String> users = new HashMap<>();
    private long order;

    void add(Op op) {
        ops.add(op);
    }

    void add(FiredWatch event) {
        fired.add(event);
    }

    void add(WatchRegistration change) {
        watching.add(change);
    }

    void setUser(long session, String user) {
        users.put(session, user);
    }

    long nextOrder() {
        return ++order;
    }

    public int size() {
        return ops.size();
    }

    /**
     * Throws {@code HistoryViolation} if the history is inconsistent.
     *
     * @param committed the committed log, which resolves writes of unknown outcome
     */
    public void check(List<Entry> committed) {
        SortedMap<Long, Op> settled = UnknownWriteResolver.resolve(ops, committed);
        long secondLevel = secondLevel(committed);
        IdentityHashMap<Op, Long> places = new IdentityHashMap<>();
        settled.forEach((zxid, op) -> places.put(op, zxid));
        IdentityHashMap<Op, Op> read = new IdentityHashMap<>();
        List<Op> all = new ArrayList<>(ops.size());
        for (Op op : ops) {
            long zxid = op.done() == null ? places.getOrDefault(op, 0L) : op.done().zxid();
            Op meant = zxid > secondLevel
                    ? new Op(op.session(), op.order(), op.invokedNs(),
                            SimBuilds.atSecondLevel(op.call()), op.done())
                    : op;
            read.put(op, meant);
            all.add(meant);
        }
        settled.replaceAll((zxid, op) -> read.getOrDefault(op, op));
        HistoryChecker.check(all, fired, watching, settled, users);
    }

    /** Returns the zxid at which the second feature level took effect. */
    private static long secondLevel(List<Entry> committed) {
        for (Entry entry : committed) {
            Configuration configuration = TxnCodec.configuration(entry);
            if (configuration != null && configuration.level() >= SimBuilds.NEWER) {
                return entry.zxid();
            }
        }
        return Long.MAX_VALUE;
    }
}
