package dev.quorate.cli.backup.changes;

import dev.quorate.cli.znode.ZnodePath;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Folds the deletes with which a client removes a subtree into one change. A delete absorbs the same session's
 * preceding deletes of its children. Unlike a burst of {@code inspect --deletes}, a fold therefore never includes an
 * unrelated znode, and can be undone as a whole. Changes are passed on out of order.
 */
final class DeleteFolder {
    /** Fewer deleted siblings keep a change each. */
    static final int MIN_SIBLINGS = 10;

    /** A session that deletes nothing for this long has finished. */
    static final long PAUSE_MS = 3000;

    private final Consumer<ZnodeChange> sink;
    /** By session, the one with the oldest last delete first. */
    private final LinkedHashMap<String, Deleter> deleters = new LinkedHashMap<>();

    private long previousTimeMs;

    private static final class Deleter {
        final Map<String, Siblings> byParent = new HashMap<>();
        long lastTimeMs;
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
        passOnIdleSince(change.timeMs() < previousTimeMs ? Long.MAX_VALUE : change.timeMs() - PAUSE_MS);
        previousTimeMs = change.timeMs();
        String session = change.author().session();
        String parent = ZnodePath.parent(change.path());
        Deleter deleter = deleters.get(session);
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
        deleter = deleter == null ? new Deleter() : deleter;
        deleter.lastTimeMs = change.timeMs();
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

    void finish() {
        passOnIdleSince(Long.MAX_VALUE);
    }

    private void passOnIdleSince(long timeMs) {
        while (!deleters.isEmpty() && deleters.firstEntry().getValue().lastTimeMs < timeMs) {
            deleters.pollFirstEntry().getValue().byParent.forEach(this::passOn);
        }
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
