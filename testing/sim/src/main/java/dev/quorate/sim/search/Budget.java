package dev.quorate.sim.search;

import java.util.Locale;

/** A kind of step that a trace may take only a limited number of times. Messages and disk tasks have no budget. */
@SuppressWarnings("EnumOrdinal") // the counts never leave the process
enum Budget {
    /** An activated leader proposes a transaction. */
    WRITES,
    /** An activated leader receives a {@code sync}. */
    SYNCS,
    /** An activated leader proposes a joint configuration. The final one needs no budget. */
    RECONFIGS,
    /** An activated leader is asked to hand over. */
    HAND_OVERS,
    /** A member in sync takes a snapshot, and purges its log up to it. */
    SNAPSHOTS,
    /** A looking member becomes a leader without an election, whatever its history. */
    NOMINATIONS,
    /** Half a peer timeout passes on one member. */
    TICKS,
    /** A whole peer timeout passes on one member, in which it hears nothing. */
    TIMEOUTS,
    /** A process is paused for more than a peer timeout. */
    PAUSES,
    /** A link loses its messages in flight, and is connected again. */
    RESETS,
    /** A member loses its links for good. */
    PARTITIONS,
    /** A member loses its memory, its pending writes and its links, and restarts. */
    CRASHES,
    /** A member crashes, and restarts with an empty disk. */
    EMPTIED_DISKS;

    /** Two bits count the steps of each budget, so that one {@code int} holds all counts. */
    static final int MAX = 3;

    int spentIn(int counts) {
        return counts >>> (2 * ordinal()) & MAX;
    }

    int spendIn(int counts) {
        return counts + (1 << (2 * ordinal()));
    }

    /** Whether {@link Bounds#faulty} restricts the members that this step can hit. */
    boolean isFault() {
        return compareTo(TICKS) >= 0;
    }

    String flag() {
        return name().toLowerCase(Locale.ROOT).replace('_', '-');
    }
}
