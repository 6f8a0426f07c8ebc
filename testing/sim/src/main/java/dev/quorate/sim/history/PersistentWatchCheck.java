package dev.quorate.sim.history;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.Set;
import java.util.TreeMap;

/**
 * Checks persistent watches. While its connection lasts, a watch must fire for every change before the session receives
 * a reply at or after that zxid. An event's zxid must be that of a change to its znode, and event zxids must not
 * decrease on a connection.
 */
final class PersistentWatchCheck {
    private final TreeChanges changes;
    private final List<Object> observations = new ArrayList<>();
    /** The persistent watches of the current session, by path. */
    private final Map<String, Watch> watches = new TreeMap<>();

    private final Set<Event> seen = new HashSet<>();
    private boolean connected = true;
    private long lastEvent;

    private record Watch(boolean recursive, long checkedTo) {}

    private record Event(String path, boolean children, long zxid) {}

    PersistentWatchCheck(TreeChanges changes, List<Op> ops, List<FiredWatch> fired, List<WatchRegistration> watching) {
        this.changes = changes;
        observations.addAll(ops.stream().filter(op -> op.done() != null).toList());
        observations.addAll(fired);
        observations.addAll(watching);
        observations.sort(
                Comparator.comparingLong(PersistentWatchCheck::session).thenComparingLong(PersistentWatchCheck::order));
    }

    void run() {
        long session = 0;
        for (Object observation : observations) {
            if (session(observation) != session) {
                session = session(observation);
                watches.clear();
                seen.clear();
                connected = true;
                lastEvent = 0;
            }
            switch (observation) {
                case FiredWatch event -> onEvent(event);
                case WatchRegistration change -> {
                    connected = change.zxid() != WatchRegistration.GONE;
                    lastEvent = 0;
                    watches.replaceAll((path, watch) -> new Watch(watch.recursive, change.zxid()));
                }
                case Op op -> onReply(op);
                default -> throw new IllegalStateException("Not an observation: " + observation);
            }
        }
    }

    private void onEvent(FiredWatch event) {
        if (event.zxid() <= 0) {
            return;
        }
        boolean children = event.kind() == FiredWatch.Kind.CHILDREN;
        NavigableMap<Long, Boolean> of = children ? changes.ofChildren(event.path()) : changes.ofNode(event.path());
        if (!of.containsKey(event.zxid()) || event.zxid() < lastEvent) {
            throw new HistoryViolation("A watch event is out of order or matches no change: " + event);
        }
        if (!mayBeNotified(event.session(), new Event(event.path(), children, event.zxid()))) {
            throw new HistoryViolation("A session received an event for a znode that it may not read: " + event);
        }
        lastEvent = event.zxid();
        seen.add(new Event(event.path(), children, event.zxid()));
    }

    private void onReply(Op op) {
        Op.Done done = op.done();
        if (done == null || op.call() instanceof Call.CloseSession) {
            return;
        }
        if (connected) {
            watches.forEach((path, watch) -> requireEvents(path, watch, op, done.zxid()));
            watches.replaceAll((path, watch) -> new Watch(watch.recursive, Math.max(watch.checkedTo, done.zxid())));
        }
        if (op.call() instanceof Call.Watch watch && op.succeeded()) {
            watches.put(
                    watch.recursive() ? below(watch.path()) : watch.path(), new Watch(watch.recursive(), done.zxid()));
        }
    }

    private void requireEvents(String path, Watch watch, Op op, long zxid) {
        if (zxid <= watch.checkedTo) {
            return;
        }
        if (!watch.recursive) {
            changes.ofNode(path)
                    .subMap(watch.checkedTo, false, zxid, true)
                    .keySet()
                    .forEach(at -> requireEvents(new Event(path, false, at), op));
            changes.ofChildren(path)
                    .subMap(watch.checkedTo, false, zxid, true)
                    .keySet()
                    .forEach(at -> requireEvents(new Event(path, true, at), op));
            return;
        }
        changes.paths()
                .subMap(watch.checkedTo, false, zxid, true)
                .forEach((at, changed) -> changed.stream()
                        .filter(each -> below(each).startsWith(path))
                        .forEach(each -> requireEvents(new Event(each, false, at), op)));
    }

    private boolean mayBeNotified(long session, Event event) {
        boolean gone = !event.children
                && Boolean.FALSE.equals(changes.ofNode(event.path).get(event.zxid));
        return changes.access().mayBeNotified(session, event.path, event.zxid, gone);
    }

    private static String below(String path) {
        return path.endsWith("/") ? path : path + "/";
    }

    private void requireEvents(Event event, Op op) {
        if (!seen.contains(event) && mayBeNotified(op.session(), event)) {
            throw new HistoryViolation(
                    "A persistent watch had not fired for " + event + " when this was answered:\n  " + op);
        }
    }

    private static long session(Object observation) {
        return switch (observation) {
            case Op op -> op.session();
            case FiredWatch event -> event.session();
            case WatchRegistration change -> change.session();
            default -> throw new IllegalStateException("Not an observation: " + observation);
        };
    }

    private static long order(Object observation) {
        return switch (observation) {
            case Op op -> op.order();
            case FiredWatch event -> event.order();
            case WatchRegistration change -> change.order();
            default -> throw new IllegalStateException("Not an observation: " + observation);
        };
    }
}
