package dev.quorate.cli.backup.changes;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A set of one session's deletes. Joining two takes constant time.
 *
 * @param persistent how many of the {@code znodes} were not ephemeral
 * @param undoZxid the transaction before the first delete
 * @param selected whether the reader has looked for one of them
 * @param otherSession another session that was deleting below them at the time, or 0
 * @param values null unless the reader keeps them
 */
record Deletes(
        long znodes,
        long persistent,
        long undoZxid,
        long firstMs,
        boolean selected,
        long otherSession,
        @Nullable Values values) {
    static final Deletes NONE = new Deletes(0, 0, Long.MAX_VALUE, Long.MAX_VALUE, false, 0, null);

    /** A binary tree, with the values in its leaves. */
    sealed interface Values {}

    private record Leaf(Position position, LostZnode znode) implements Values {}

    private record Pair(Values left, Values right) implements Values {}

    static Deletes of(Operation delete, boolean selected, @Nullable LostZnode value) {
        return new Deletes(
                1,
                delete.isEphemeral() ? 0 : 1,
                delete.logged().previousZxid(),
                delete.timeMs(),
                selected,
                0,
                value == null ? null : new Leaf(delete.position(), value));
    }

    Deletes plus(Deletes other) {
        if (znodes == 0 || other.znodes == 0) {
            return znodes == 0 ? other : this;
        }
        return new Deletes(
                znodes + other.znodes,
                persistent + other.persistent,
                Math.min(undoZxid, other.undoZxid),
                Math.min(firstMs, other.firstMs),
                selected || other.selected,
                otherSession == 0 ? other.otherSession : otherSession,
                values == null || other.values == null ? null : new Pair(values, other.values));
    }

    Deletes withoutValues() {
        return values == null ? this : new Deletes(znodes, persistent, undoZxid, firstMs, selected, otherSession, null);
    }

    Deletes beside(long session) {
        return new Deletes(znodes, persistent, undoZxid, firstMs, selected, session, values);
    }

    /** Takes a part of these deletes, and leaves it out of the counts only. */
    Deletes countedWithout(Deletes part) {
        long rest = persistent - part.persistent;
        return rest <= 0 ? NONE : new Deletes(rest, rest, undoZxid, firstMs, selected, otherSession, values);
    }

    /** Returns the kept values in the order of their deletes. */
    List<LostZnode> list() {
        var leaves = new ArrayList<Leaf>();
        var unvisited = new ArrayDeque<Values>();
        if (values != null) {
            unvisited.push(values);
        }
        while (!unvisited.isEmpty()) {
            switch (unvisited.pop()) {
                case Leaf leaf -> leaves.add(leaf);
                case Pair(Values left, Values right) -> {
                    unvisited.push(right);
                    unvisited.push(left);
                }
            }
        }
        leaves.sort((one, other) -> one.position().compareTo(other.position()));
        return leaves.stream().map(Leaf::znode).toList();
    }
}
