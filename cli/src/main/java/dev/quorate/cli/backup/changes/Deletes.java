package dev.quorate.cli.backup.changes;

/**
 * A set of one session's deletes.
 *
 * @param persistent how many of the {@code znodes} were not ephemeral
 * @param first the position of the first delete
 * @param undoZxid the transaction before the first delete
 * @param selected whether the reader has looked for one of them
 * @param otherSession another session that was deleting below them at the time, or 0
 */
record Deletes(
        long znodes,
        long persistent,
        Position first,
        long undoZxid,
        long firstMs,
        boolean selected,
        long otherSession) {
    static final Deletes NONE = new Deletes(0, 0, Position.END, Long.MAX_VALUE, Long.MAX_VALUE, false, 0);

    static Deletes of(Operation delete, boolean selected) {
        return new Deletes(
                1,
                delete.isEphemeral() ? 0 : 1,
                delete.position(),
                delete.logged().previousZxid(),
                delete.timeMs(),
                selected,
                0);
    }

    Deletes plus(Deletes other) {
        if (znodes == 0 || other.znodes == 0) {
            return znodes == 0 ? other : this;
        }
        return new Deletes(
                znodes + other.znodes,
                persistent + other.persistent,
                first.compareTo(other.first) < 0 ? first : other.first,
                Math.min(undoZxid, other.undoZxid),
                Math.min(firstMs, other.firstMs),
                selected || other.selected,
                otherSession == 0 ? other.otherSession : otherSession);
    }

    Deletes beside(long session) {
        return new Deletes(znodes, persistent, first, undoZxid, firstMs, selected, session);
    }

    /** Takes a part of these deletes, and leaves it out of the counts only. */
    Deletes countedWithout(Deletes part) {
        long rest = persistent - part.persistent;
        return rest <= 0 ? NONE : new Deletes(rest, rest, first, undoZxid, firstMs, selected, otherSession);
    }
}
