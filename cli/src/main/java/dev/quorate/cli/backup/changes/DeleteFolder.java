package dev.quorate.cli.backup.changes;

import dev.quorate.cli.znode.ZnodePath;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import java.util.stream.Collectors;

/**
 * Folds the deletes with which a client removes a subtree into one change. A delete absorbs the same session's
 * preceding deletes of its children. A large delete that stopped midway becomes one change of the common ancestor. A
 * fold can be undone as a whole. Changes are passed on out of order.
 */
final class DeleteFolder {
    /** Fewer deleted siblings keep a change each. */
    static final int MIN_SIBLINGS = 10;

    /** From this many deletes below one child of the root, those of different parents are one change. */
    static final int MIN_SCATTERED = 100;

    /** After a longer pause, a delete continues a fold only if nothing has changed around it since. */
    static final long PAUSE_MS = 3000;

    /** A session that deletes nothing for this long has finished. */
    static final long MAX_PAUSE_MS = 60_000;

    private final Consumer<ZnodeChange> sink;
    /** By session, the one with the oldest last delete first. */
    private final LinkedHashMap<String, Deleter> deleters = new LinkedHashMap<>();

    /** The last change at or below each path within {@link #MAX_PAUSE_MS}, the oldest first. */
    private final LinkedHashMap<String, Moment> lastChanges = new LinkedHashMap<>();

    private long previousTimeMs;

    private record Moment(long zxid, long timeMs) {}

    private static final class Deleter {
        final Map<String, Siblings> byParent = new HashMap<>();
        ZnodeChange last;

        Deleter(ZnodeChange first) {
            last = first;
        }
    }

    /** The deleted children of one parent. */
    private static final class Siblings {
        /** Up to {@link #MIN_SIBLINGS} changes. The last one is always the newest. */
        final List<ZnodeChange> changes = new ArrayList<>();

        long znodes;
        long undoZxid = Long.MAX_VALUE;

        void add(ZnodeChange change) {
            if (changes.size() == MIN_SIBLINGS) {
                changes.removeLast();
            }
            changes.add(change);
            znodes += change.znodes();
            undoZxid = Math.min(undoZxid, change.undoZxid());
        }
    }

    DeleteFolder(Consumer<ZnodeChange> sink) {
        this.sink = sink;
    }

    /** Takes the changes in the order of the log. */
    void add(ZnodeChange change) {
        // A clock that is set back counts as a pause.
        passOnIdleSince(change.timeMs() < previousTimeMs ? Long.MAX_VALUE : change.timeMs() - MAX_PAUSE_MS);
        previousTimeMs = change.timeMs();
        String session = change.author().session();
        String parent = ZnodePath.parent(change.path());
        Deleter deleter = deleters.get(session);
        if (deleter != null && change.kind() == ZnodeChange.Kind.DELETE && !continues(deleter.last, change)) {
            passOn(deleter);
            deleter = null;
        }
        remember(change);
        if (change.kind() != ZnodeChange.Kind.DELETE) {
            // A session that creates a sibling is using the parent, as for a lock, and is not removing it.
            Siblings ended = deleter != null && change.kind() == ZnodeChange.Kind.CREATE
                    ? deleter.byParent.remove(parent)
                    : null;
            if (ended != null) {
                passOn(parent, ended);
            }
            sink.accept(change);
            return;
        }
        deleter = deleter == null ? new Deleter(change) : deleter;
        deleter.last = change;
        deleters.putLast(session, deleter);
        Siblings children = deleter.byParent.remove(change.path());
        deleter.byParent
                .computeIfAbsent(parent, unused -> new Siblings())
                .add(
                        children == null
                                ? change
                                : change.summarizing(
                                        change.kind(),
                                        change.path(),
                                        children.znodes + change.znodes(),
                                        children.undoZxid));
    }

    /** An undo goes back to before the first delete, so it would also revert what was written during a pause. */
    private boolean continues(ZnodeChange last, ZnodeChange next) {
        if (next.timeMs() - last.timeMs() <= PAUSE_MS) {
            return true;
        }
        Moment changed = lastChanges.get(commonAncestor(last.path(), next.path()));
        return changed != null && changed.zxid() <= last.zxid();
    }

    /** The root is left out, so no fold continues from one of its children to another. */
    private void remember(ZnodeChange change) {
        var now = new Moment(change.zxid(), change.timeMs());
        for (String path = change.path(); !path.equals(ZnodePath.ROOT); path = ZnodePath.parent(path)) {
            lastChanges.putLast(path, now);
        }
    }

    private static String commonAncestor(String one, String other) {
        String ancestor = one;
        while (!ancestor.equals(ZnodePath.ROOT) && !(other + "/").startsWith(ancestor + "/")) {
            ancestor = ZnodePath.parent(ancestor);
        }
        return ancestor;
    }

    void finish() {
        passOnIdleSince(Long.MAX_VALUE);
    }

    private void passOnIdleSince(long timeMs) {
        while (!deleters.isEmpty() && deleters.firstEntry().getValue().last.timeMs() < timeMs) {
            passOn(deleters.pollFirstEntry().getValue());
        }
        while (!lastChanges.isEmpty() && lastChanges.firstEntry().getValue().timeMs() < timeMs) {
            lastChanges.pollFirstEntry();
        }
    }

    private void passOn(Deleter deleter) {
        deleter.byParent.entrySet().stream()
                .collect(Collectors.groupingBy(entry -> firstSegment(entry.getKey())))
                .values()
                .forEach(this::passOnRelated);
    }

    private static String firstSegment(String path) {
        int slash = path.indexOf('/', 1);
        return slash < 0 ? path : path.substring(0, slash);
    }

    private void passOnRelated(List<Map.Entry<String, Siblings>> parents) {
        List<Siblings> all = parents.stream().map(Map.Entry::getValue).toList();
        long znodes = all.stream().mapToLong(siblings -> siblings.znodes).sum();
        if (parents.size() == 1 || znodes < MIN_SCATTERED) {
            parents.forEach(parent -> passOn(parent.getKey(), parent.getValue()));
            return;
        }
        String top = parents.stream()
                .map(Map.Entry::getKey)
                .reduce(DeleteFolder::commonAncestor)
                .orElseThrow();
        long undoZxid =
                all.stream().mapToLong(siblings -> siblings.undoZxid).min().orElseThrow();
        ZnodeChange newest = all.stream()
                .map(siblings -> siblings.changes.getLast())
                .max(Comparator.comparingLong(ZnodeChange::zxid))
                .orElseThrow();
        sink.accept(newest.summarizing(ZnodeChange.Kind.DELETE_CHILDREN, top, znodes, undoZxid));
    }

    private void passOn(String parent, Siblings siblings) {
        if (siblings.changes.size() < MIN_SIBLINGS) {
            siblings.changes.forEach(sink);
        } else {
            sink.accept(siblings.changes
                    .getLast()
                    .summarizing(ZnodeChange.Kind.DELETE_CHILDREN, parent, siblings.znodes, siblings.undoZxid));
        }
    }
}
