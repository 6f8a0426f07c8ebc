package dev.quorate.cli.backup.inspect;

import dev.quorate.cli.backup.changes.Change;
import dev.quorate.cli.terminal.Units;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;

/**
 * Folds each burst of deletes into one line, and passes on the lines in their order. A burst is what one session
 * deletes below one top-level znode without a pause.
 */
final class DeleteBursts {
    /** Shorter bursts keep a line for each delete. */
    private static final int MIN_DELETES = 10;

    private static final long PAUSE_MS = 3000;

    private final Consumer<Change> printer;
    private final Map<Key, Burst> latest = new HashMap<>();
    private final Deque<Line> waiting = new ArrayDeque<>();
    private long previousTimeMs;

    private record Key(String session, String topLevel) {}

    private record Line(Change change, Key key, Burst burst, boolean isFirst) {}

    private static final class Burst {
        final Change first;
        String subtree;
        String lastZxid = "";
        long lastTimeMs;
        long deletes;

        Burst(Change first) {
            this.first = first;
            subtree = first.path();
        }

        void add(Change change, long timeMs) {
            while (!subtree.isEmpty() && !(change.path() + "/").startsWith(subtree + "/")) {
                subtree = subtree.substring(0, Math.max(0, subtree.lastIndexOf('/')));
            }
            lastZxid = change.zxid();
            lastTimeMs = timeMs;
            deletes++;
        }

        Change summary() {
            return first.withPath(
                    subtree + " (" + Units.count(deletes, "delete") + " in this subtree, until " + lastZxid + ")");
        }
    }

    DeleteBursts(Consumer<Change> printer) {
        this.printer = printer;
    }

    void add(Change change, long timeMs) {
        if (timeMs < previousTimeMs) { // a clock that is set back ends all bursts
            printEndedBefore(Long.MAX_VALUE);
            latest.clear();
        }
        previousTimeMs = timeMs;
        printEndedBefore(timeMs - PAUSE_MS);
        int slash = change.path().indexOf('/', 1);
        var key = new Key(
                change.session(), slash < 0 ? change.path() : change.path().substring(0, slash));
        Burst burst = latest.get(key);
        if (burst == null || burst.lastTimeMs < timeMs - PAUSE_MS) {
            burst = new Burst(change);
            latest.put(key, burst);
        }
        burst.add(change, timeMs);
        if (burst.deletes < MIN_DELETES) {
            waiting.add(new Line(change, key, burst, burst.deletes == 1));
        }
    }

    /** Prints the remaining lines. */
    void finish() {
        printEndedBefore(Long.MAX_VALUE);
    }

    private void printEndedBefore(long timeMs) {
        while (!waiting.isEmpty() && waiting.element().burst().lastTimeMs < timeMs) {
            Line line = waiting.remove();
            latest.remove(line.key(), line.burst());
            if (line.burst().deletes < MIN_DELETES) {
                printer.accept(line.change());
            } else if (line.isFirst()) {
                printer.accept(line.burst().summary());
            }
        }
    }
}
