package dev.quorate.ensemble.zab;

import java.util.Collection;
import java.util.List;

/**
 * Converts between member ids and the numbers that users write in {@code server.N} and {@code myid}. They are equal,
 * except for {@code server.0}: as an id, 0 stands for "no member", and for the leader as the origin of a transaction.
 */
public final class MemberIds {
    /** The id of {@code server.0}. It sorts first, and never counts as the highest id that was assigned. */
    public static final int SERVER_ZERO = Integer.MIN_VALUE;

    private MemberIds() {}

    /** @param number the N of {@code server.N}, not negative */
    public static int fromNumber(int number) {
        return number == 0 ? SERVER_ZERO : number;
    }

    /** Returns the number to show to users. */
    public static int number(int id) {
        return id == SERVER_ZERO ? 0 : id;
    }

    public static List<Integer> numbers(Collection<Integer> ids) {
        return ids.stream().map(MemberIds::number).toList();
    }

    /** Returns the number of the leader. "No leader" is 0, or -1 in an ensemble where 0 is a member's number. */
    public static int leaderNumber(int leader, Configuration configuration) {
        return leader == 0 && configuration.member(SERVER_ZERO) != null ? -1 : number(leader);
    }

    static boolean isValid(int id) {
        return id > 0 || id == SERVER_ZERO;
    }
}
