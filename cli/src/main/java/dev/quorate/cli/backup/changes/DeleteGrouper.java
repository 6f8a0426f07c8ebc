package dev.quorate.cli.backup.changes;

import dev.quorate.cli.backup.changes.ZnodeChange.Kind;
import dev.quorate.cli.znode.ZnodePath;
import dev.quorate.ensemble.offline.LoggedTxn;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Outcome;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Groups the deletes with which a session removes a subtree into one change, a <i>fold</i>, for the rows of History and
 * the advice of {@code inspect}. An undo does not depend on it. It must see all transactions, whatever the user's
 * filter. Folds are passed on out of order, and each delete is in exactly one.
 *
 * <p>A session's deletes below one parent stay <i>open</i>, until its delete of that parent absorbs them. They
 * <i>end</i> instead when a client creates a child there, because the parent is then in use, when the session
 * pauses, or when their pace shows a consumer. The log cannot tell a consumer from a recursive delete that races with a producer, so a fold also names the
 * session's <i>earlier</i> deletes: those that have ended below its path, or else all the others of its {@link Run}.
 */
final class DeleteGrouper {
    /** Fewer deleted siblings keep a change each. */
    static final int MIN_SIBLINGS = 10;

    /** From this many deletes below one child of the root, those of different parents are one change. */
    static final int MIN_SCATTERED = 100;

    /** A session that deletes nothing below a child of the root for this long has finished there. */
    static final long MAX_PAUSE_MS = 60_000;

    /** A consumer works on each child before it deletes it. */
    private static final long MIN_WORK_MS = 100;

    /** Sequential znodes are likely to be the jobs of a queue, so less time between them counts as work. */
    private static final long MIN_JOB_WORK_MS = 20;

    /** The jobs that a session has deleted before it was idle for this long are finished. */
    private static final long MIN_IDLE_MS = 1000;

    private static final int SEQUENCE_DIGITS = 10;
    private static final int MIN_CONSUMED = 3;
    private static final int MIN_SPEED_UP = 4;
    private static final Comparator<Fold> ORDER =
            Comparator.comparing(fold -> fold.last().position());

    private final Consumer<Fold> sink;
    private final Map<Long, Session> sessions = new HashMap<>();

    /** The one with the oldest last delete first. */
    private final LinkedHashMap<Place, Run> runs = new LinkedHashMap<>();

    /** By the parent's {@link #key}, with one entry for each session. */
    private final TreeMap<String, List<Siblings>> open = new TreeMap<>();

    /** A delete until this time may continue one that was not read. */
    private long doubtUntilMs = Long.MIN_VALUE;

    private long nowMs;

    /**
     * One change.
     *
     * @param ended the session's deletes below the path that are in other folds
     * @param run the state of its run at its last delete
     * @param doubtUntilMs the session's deletes that begin until then may have begun before the log that was read
     */
    record Fold(Operation last, Kind kind, String path, Deletes own, Deletes ended, Extent run, long doubtUntilMs) {
        boolean isCut(Deletes deletes) {
            return deletes.persistent() > 0 && deletes.firstMs() <= doubtUntilMs;
        }

        Extent earlier() {
            return ended.persistent() > 0 || own.persistent() == 0
                    ? new Extent(path, ended)
                    : new Extent(run.top(), run.deletes().countedWithout(own));
        }

        /** Joins two folds below the top, which itself stays. */
        private Fold plus(Fold other, String top) {
            Fold newer = ORDER.compare(this, other) > 0 ? this : other;
            return new Fold(
                    newer.last,
                    Kind.DELETE_CHILDREN,
                    top,
                    own.plus(other.own),
                    ended.plus(other.ended),
                    newer.run,
                    doubtUntilMs);
        }
    }

    /** Deletes, and the top of a subtree that contains them. */
    record Extent(String top, Deletes deletes) {
        static final Extent NONE = new Extent(ZnodePath.ROOT, Deletes.NONE);

        private Extent plus(String path, Deletes more) {
            return new Extent(deletes.znodes() == 0 ? path : ZnodePath.commonAncestor(top, path), deletes.plus(more));
        }
    }

    private static final class Session {
        final long id;

        /** Whether its creation was read, and so all its deletes. */
        final boolean isNew;

        /** By the parent's {@link #key}. */
        final TreeMap<String, Deletes> ended = new TreeMap<>();

        Session(long id, boolean isNew) {
            this.id = id;
            this.isNew = isNew;
        }
    }

    /** @param topLevel a child of the root, or the root for the deletes of its children */
    private record Place(Session session, String topLevel) {}

    /** The deletes at a place since the last pause. They may be one recursive delete that has stopped midway. */
    private static final class Run {
        final Place place;

        /** The one with the oldest last delete first. */
        final LinkedHashMap<String, Siblings> byParent = new LinkedHashMap<>();

        /** Its persistent znodes, open or not. The children of the root have nothing to do with each other. */
        Extent soFar = Extent.NONE;

        long lastMs;

        /** The time of the last delete that followed {@link #MIN_IDLE_MS} without one. */
        long resumedMs;

        Run(Place place) {
            this.place = place;
        }
    }

    /** The open deletes of one session below one parent. */
    private static final class Siblings {
        final Run run;
        final String parent;

        /** The newest is last. Beyond {@link #MIN_SIBLINGS}, the first stands for several. */
        final List<Fold> folds = new ArrayList<>();

        long count;
        long shortestPauseMs = Long.MAX_VALUE;

        /** The number of the pauses of at least {@link #MIN_JOB_WORK_MS}, and their sum. */
        long workPauses;

        long workMs;

        Siblings(Run run, String parent) {
            this.run = run;
            this.parent = parent;
        }

        void add(Fold fold) {
            if (count > 0) {
                long pauseMs = pauseBeforeMs(fold);
                shortestPauseMs = Math.min(shortestPauseMs, pauseMs);
                if (pauseMs >= MIN_JOB_WORK_MS) {
                    workPauses++;
                    workMs += pauseMs;
                }
            }
            if (folds.size() == MIN_SIBLINGS) {
                folds.set(0, folds.getFirst().plus(folds.removeLast(), parent));
            }
            folds.add(fold);
            count++;
        }

        long pauseBeforeMs(Fold next) {
            return next.own().firstMs() - folds.getLast().last().timeMs();
        }

        /** Returns whether the newest is a client's delete of a persistent znode with a sequence number. */
        boolean endsWithJob() {
            Operation last = folds.getLast().last();
            String path = last.path();
            int digits = 0;
            while (digits < SEQUENCE_DIGITS && Character.isDigit(path.charAt(path.length() - 1 - digits))) {
                digits++;
            }
            return digits == SEQUENCE_DIGITS && !last.isEphemeral() && run.place.session().id != 0;
        }

        Fold joined() {
            return folds.stream()
                    .reduce((one, other) -> one.plus(other, parent))
                    .orElseThrow();
        }

        boolean hasPersistent() {
            return folds.stream().anyMatch(fold -> fold.own().persistent() > 0);
        }
    }

    DeleteGrouper(Consumer<Fold> sink) {
        this.sink = sink;
    }

    /** Says that transactions before this time exist, but were not read. */
    void onGap(long untilMs) {
        finish();
        sessions.clear();
        doubtUntilMs = untilMs + MAX_PAUSE_MS;
    }

    /** Takes each transaction, before its operations. */
    void onTxn(LoggedTxn logged) {
        // A clock that is set back counts as a pause.
        endIdleSince(logged.timeMs() < nowMs ? Long.MAX_VALUE : logged.timeMs() - MAX_PAUSE_MS);
        nowMs = logged.timeMs();
        if (logged.txn().command() instanceof Command.CreateSession && nowMs <= doubtUntilMs) {
            sessions.put(logged.zxid(), new Session(logged.zxid(), true));
        } else if (logged.outcome() instanceof Outcome.SessionClosed close) {
            // Its ephemeral znodes go as if by another session, so that they join none of its folds.
            sessions.put(close.sessionId(), new Session(close.sessionId(), true));
        }
    }

    /** Takes each transaction, after its operations. */
    void afterTxn(LoggedTxn logged) {
        if (logged.outcome() instanceof Outcome.SessionClosed close) {
            sessions.remove(close.sessionId());
        }
    }

    void onCreate(String path) {
        List<Siblings> inUse = open.isEmpty() ? null : open.get(path.substring(0, path.lastIndexOf('/') + 1));
        for (Siblings siblings : inUse == null ? List.<Siblings>of() : List.copyOf(inUse)) {
            end(List.of(siblings));
            // The deletes of a consumer must not keep its others open for hours.
            end(siblings.run.byParent.values().stream()
                    .takeWhile(each -> each.folds.getLast().last().timeMs() < nowMs - MAX_PAUSE_MS)
                    .toList());
        }
    }

    void onDelete(Operation delete, boolean selected) {
        Session session = sessions.computeIfAbsent(Change.sessionId(delete.logged()), id -> new Session(id, false));
        String parent = ZnodePath.parent(delete.path());
        int slash = parent.indexOf('/', 1);
        Run run = runs.computeIfAbsent(new Place(session, slash < 0 ? parent : parent.substring(0, slash)), Run::new);
        Deletes single = Deletes.of(delete, selected);
        if (!delete.isEphemeral() && !parent.equals(ZnodePath.ROOT)) {
            run.soFar = run.soFar.plus(delete.path(), single);
        }
        for (Siblings children : List.copyOf(open.getOrDefault(key(delete.path()), List.of()))) {
            if (children.run.place.session().equals(session) && children.endsWithJob()) {
                endFinishedJobs(
                        children, nowMs - children.folds.getLast().last().timeMs(), true);
            }
        }
        Fold fold = absorb(session, delete, single, run.soFar);
        Siblings siblings = run.byParent.get(parent);
        if (siblings != null && stopsConsuming(siblings, fold)) {
            endAllButNewest(siblings);
        } else if (siblings != null && siblings.endsWithJob()) {
            endFinishedJobs(siblings, siblings.pauseBeforeMs(fold), false);
        }
        siblings = run.byParent.get(parent);
        if (siblings == null) {
            siblings = start(run, parent);
        }
        siblings.add(fold);
        if (nowMs - run.lastMs >= MIN_IDLE_MS) {
            run.resumedMs = nowMs;
        }
        run.lastMs = nowMs;
        run.byParent.putLast(parent, siblings);
        runs.putLast(run.place, run);
    }

    /** It looks below the children too, because another session or the ensemble may have deleted one of them. */
    private Fold absorb(Session session, Operation delete, Deletes single, Extent run) {
        String path = delete.path();
        String key = key(path);
        Deletes own = single;
        Deletes ended = Deletes.NONE;
        if (hasSubtree(open, key)) {
            for (Siblings below :
                    subtree(open, path).values().stream().flatMap(List::stream).toList()) {
                Session deleter = below.run.place.session();
                if (deleter.equals(session)) {
                    close(below);
                    Fold joined = below.joined();
                    own = own.plus(joined.own());
                    ended = ended.plus(joined.ended());
                } else if (deleter.id != 0 && below.hasPersistent()) {
                    own = own.beside(deleter.id);
                }
            }
        }
        if (hasSubtree(session.ended, key)) {
            SortedMap<String, Deletes> below = subtree(session.ended, path);
            ended = below.values().stream().reduce(ended, Deletes::plus);
            below.clear();
        }
        return new Fold(delete, Kind.DELETE, path, own, ended, run, session.isNew ? Long.MIN_VALUE : doubtUntilMs);
    }

    /**
     * Returns whether a session that has so far deleted one child at a time, after some work on each, now deletes them
     * in a row. Only the pace tells a consumer without a producer from the recursive delete that follows it.
     */
    private static boolean stopsConsuming(Siblings siblings, Fold next) {
        long pauseMs = siblings.pauseBeforeMs(next);
        return siblings.shortestPauseMs >= MIN_WORK_MS
                && pauseMs < MIN_WORK_MS
                && pauseMs <= siblings.shortestPauseMs / MIN_SPEED_UP
                && siblings.run.byParent.size() == 1
                && siblings.count
                        > (siblings.run.place.session().ended.containsKey(key(siblings.parent)) ? 1 : MIN_CONSUMED);
    }

    /**
     * Ends the jobs that the session seems to have consumed, before it deletes another job or the queue itself. If they
     * belong to a recursive delete after all, its fold names them as earlier deletes.
     *
     * @param pauseMs the time since the newest job's delete
     */
    private void endFinishedJobs(Siblings jobs, long pauseMs, boolean deletesQueue) {
        boolean wasIdle = nowMs - jobs.run.lastMs >= MIN_IDLE_MS
                || jobs.run.resumedMs > jobs.folds.getLast().last().timeMs();
        boolean mostlyWorked = jobs.workPauses * 2 >= jobs.count;
        boolean drained = deletesQueue && pauseMs >= MIN_WORK_MS && jobs.workPauses + 1 >= MIN_CONSUMED;
        boolean speedsUp = jobs.workPauses >= MIN_CONSUMED
                && pauseMs < MIN_WORK_MS
                && pauseMs <= jobs.workMs / jobs.workPauses / MIN_SPEED_UP;
        if (wasIdle || (mostlyWorked && drained)) {
            end(List.of(jobs));
        } else if (mostlyWorked && speedsUp) {
            endAllButNewest(jobs);
        }
    }

    /** The newest is the first of the deletes that follow without a pause. */
    private void endAllButNewest(Siblings siblings) {
        Fold newest = siblings.folds.removeLast();
        siblings.count--;
        end(List.of(siblings));
        start(siblings.run, siblings.parent).add(newest);
    }

    /** The keys of a subtree are adjacent, and start with that of its top. */
    private static String key(String path) {
        return path.equals(ZnodePath.ROOT) ? path : path + "/";
    }

    private static boolean hasSubtree(NavigableMap<String, ?> byKey, String key) {
        String next = byKey.ceilingKey(key);
        return next != null && next.startsWith(key);
    }

    private static <T> SortedMap<String, T> subtree(SortedMap<String, T> byKey, String top) {
        return byKey.subMap(top + '/', top + (char) ('/' + 1));
    }

    private Siblings start(Run run, String parent) {
        var siblings = new Siblings(run, parent);
        open.computeIfAbsent(key(parent), unused -> new ArrayList<>(1)).add(siblings);
        run.byParent.put(parent, siblings);
        return siblings;
    }

    private void close(Siblings siblings) {
        open.computeIfPresent(
                key(siblings.parent), (unused, all) -> all.remove(siblings) && all.isEmpty() ? null : all);
        siblings.run.byParent.remove(siblings.parent);
    }

    /** Returns whether a change that has begun by this transaction may still be passed on. */
    boolean hasOpenDeletesUntil(long zxid) {
        return open.values().stream()
                .flatMap(List::stream)
                .anyMatch(siblings -> siblings.folds.getFirst().own().undoZxid() < zxid);
    }

    void finish() {
        endIdleSince(Long.MAX_VALUE);
    }

    private void endIdleSince(long timeMs) {
        while (!runs.isEmpty() && runs.firstEntry().getValue().lastMs < timeMs) {
            end(List.copyOf(runs.pollFirstEntry().getValue().byParent.values()));
        }
    }

    /** Takes siblings of one run. Those with only ephemeral znodes, such as released locks, join no others. */
    private void end(List<Siblings> all) {
        var lasting = new ArrayList<Siblings>();
        for (Siblings siblings : all) {
            close(siblings);
            if (siblings.hasPersistent()) {
                lasting.add(siblings);
            } else {
                folds(List.of(siblings)).forEach(sink);
            }
        }
        folds(lasting).forEach(sink);
        for (Siblings siblings : lasting) {
            Session session = siblings.run.place.session();
            if (session.id != 0) { // the ensemble never closes its session, and deletes only empty znodes
                Fold joined = siblings.joined();
                session.ended.merge(key(siblings.parent), joined.own().plus(joined.ended()), Deletes::plus);
            }
        }
    }

    /** Returns the changes that the siblings appear as. */
    private static List<Fold> folds(Collection<Siblings> all) {
        if (all.size() > 1 && all.stream().mapToLong(each -> each.count).sum() >= MIN_SIBLINGS) {
            String top = all.stream()
                    .map(siblings -> siblings.parent)
                    .reduce(ZnodePath::commonAncestor)
                    .orElseThrow();
            Fold scattered = all.stream()
                    .map(Siblings::joined)
                    .reduce((one, other) -> one.plus(other, top))
                    .orElseThrow();
            if (scattered.own().znodes() >= MIN_SCATTERED) {
                return List.of(scattered);
            }
        }
        var folds = new ArrayList<Fold>();
        all.forEach(each -> folds.addAll(each.count < MIN_SIBLINGS ? each.folds : List.of(each.joined())));
        return folds;
    }
}
