package dev.quorate.sim.client;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.sim.history.FiredWatch;
import dev.quorate.sim.history.HistoryChecker;
import dev.quorate.sim.history.Op;
import dev.quorate.sim.history.WatchRegistration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;

/** Collects the operations and watch events of all clients in a run. */
public final class ClientHistory {
    private final List<Op> ops = new ArrayList<>();
    private final List<FiredWatch> fired = new ArrayList<>();
    private final List<WatchRegistration> watching = new ArrayList<>();
    private final Map<Long, String> users = new HashMap<>();
    private final Set<Long> importedSessions = new HashSet<>();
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

    void onImported(long session) {
        importedSessions.add(session);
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
        SortedMap<Long, Op> settled = UnknownWriteResolver.resolve(ops, importedSessions, committed);
        HistoryChecker.check(ops, fired, watching, settled, users, TxnContexts.byZxid(committed));
    }
}
