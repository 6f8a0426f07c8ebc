package dev.quorate.cli.backup.changes;

import dev.quorate.cli.backup.changes.ZnodeChange.Kind;
import dev.quorate.cli.znode.ZnodePath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The changes on both sides of a selection's boundaries, in bounded memory. It counts all of them, and lists the nearest
 * ones that are in the path or by the selected session.
 */
public final class Surroundings {
    /** For each side of each boundary. */
    static final int MAX_LISTED = 500;

    private final boolean hasOneSession;
    private final Map<Zone, Map<Scope, Tally>> tallies = new EnumMap<>(Zone.class);
    private final ArrayDeque<Entry> before = new ArrayDeque<>();
    private final List<Entry> head = new ArrayList<>();
    private final ArrayDeque<Entry> tail = new ArrayDeque<>();
    private final List<Entry> after = new ArrayList<>();
    private long omitted;

    /** Where a change lies in the log. */
    public enum Zone {
        BEFORE,
        BETWEEN,
        AFTER
    }

    /** Which of the selection's path and session a change has. */
    public enum Scope {
        PATH_AND_SESSION,
        PATH,
        SESSION,
        NEITHER;

        static Scope of(boolean hasPath, boolean hasSession) {
            if (hasPath) {
                return hasSession ? PATH_AND_SESSION : PATH;
            }
            return hasSession ? SESSION : NEITHER;
        }
    }

    /** One change of one znode. */
    public record Entry(
            Position position, long timeMs, long session, Kind kind, String path, boolean ephemeral, Scope scope) {}

    /** Some changes, with the top of the smallest subtree that has them all. */
    public static final class Span {
        private final Entry first;
        private Entry last;
        private String top;
        private long changes = 1;

        private Span(Entry first) {
            this.first = first;
            this.last = first;
            this.top = first.path();
        }

        private Span add(Entry next) {
            last = next;
            top = ZnodePath.commonAncestor(top, next.path());
            changes++;
            return this;
        }

        public Entry first() {
            return first;
        }

        public Entry last() {
            return last;
        }

        public String top() {
            return top;
        }

        public long changes() {
            return changes;
        }
    }

    /**
     * The changes of one zone and scope.
     *
     * @param losses the deletes and overwrites of persistent znodes among them. Only counted where changes are listed
     */
    public record Tally(
            Zone zone, Scope scope, Span all, @Nullable Span losses) {}

    Surroundings(boolean hasOneSession) {
        this.hasOneSession = hasOneSession;
    }

    void add(Zone zone, Entry entry) {
        Scope scope = entry.scope();
        boolean isListed = scope != Scope.NEITHER && (hasOneSession || scope != Scope.SESSION);
        count(zone, entry, isListed && entry.kind() != Kind.CREATE && !entry.ephemeral());
        if (isListed) {
            list(zone, entry);
        }
    }

    private void count(Zone zone, Entry entry, boolean isLoss) {
        Map<Scope, Tally> byScope = tallies.computeIfAbsent(zone, unused -> new EnumMap<>(Scope.class));
        Tally old = byScope.get(entry.scope());
        Span all = old == null ? new Span(entry) : old.all().add(entry);
        Span losses = old == null ? null : old.losses();
        if (isLoss) {
            losses = losses == null ? new Span(entry) : losses.add(entry);
        }
        byScope.put(entry.scope(), new Tally(zone, entry.scope(), all, losses));
    }

    private void list(Zone zone, Entry entry) {
        if (zone == Zone.BEFORE) {
            slide(before, entry);
        } else if (zone == Zone.AFTER) {
            if (after.size() < MAX_LISTED) {
                after.add(entry);
            }
        } else if (head.size() < MAX_LISTED) {
            head.add(entry);
        } else if (slide(tail, entry)) {
            omitted++;
        }
    }

    /** Returns whether the oldest entry was dropped. */
    private static boolean slide(ArrayDeque<Entry> newest, Entry entry) {
        newest.addLast(entry);
        return newest.size() > MAX_LISTED && newest.poll() != null;
    }

    /** Returns those that are not empty, in the order of the zones. */
    public List<Tally> tallies() {
        return tallies.values().stream()
                .flatMap(byScope -> byScope.values().stream())
                .toList();
    }

    /** Each of these lists is in the order of the log. */
    public List<Entry> before() {
        return List.copyOf(before);
    }

    /** Returns the first changes between the boundaries. {@link #omitted} more follow, and then the {@link #tail}. */
    public List<Entry> head() {
        return head;
    }

    public long omitted() {
        return omitted;
    }

    public List<Entry> tail() {
        return List.copyOf(tail);
    }

    public List<Entry> after() {
        return after;
    }
}
