package dev.quorate.cli.backup.changes;

import dev.quorate.cli.terminal.CliException;
import dev.quorate.cli.terminal.Units;

/**
 * The place of one znode's change in the log. It is the same on every member, and with every filter.
 *
 * @param index counts the changes of the transaction from 0
 */
public record Position(long zxid, int index) implements Comparable<Position> {
    static final Position END = new Position(Long.MAX_VALUE, 0);

    /** Reads what {@link #toString} returns. */
    public static Position parse(String text) {
        if (!text.matches("0x[0-7]?\\p{XDigit}{1,15}-\\d{1,9}")) {
            throw CliException.usage("'" + text + "' is not the id of a change");
        }
        int dash = text.indexOf('-');
        return new Position(Long.decode(text.substring(0, dash)), Integer.parseInt(text.substring(dash + 1)));
    }

    @Override
    public int compareTo(Position other) {
        return zxid == other.zxid ? Integer.compare(index, other.index) : Long.compare(zxid, other.zxid);
    }

    @Override
    public String toString() {
        return Units.hex(zxid) + "-" + index;
    }
}
