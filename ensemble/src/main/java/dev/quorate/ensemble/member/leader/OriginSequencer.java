package dev.quorate.ensemble.member.leader;

import java.util.HashMap;
import java.util.Map;
import java.util.function.IntFunction;

/**
 * Deduplicates writes on the leader. An <em>origin</em> is the member process that submitted a write, and it numbers
 * its writes. From each origin, only the next sequence number is admitted. A lost connection, a leader change or a
 * restart of the origin can deliver writes twice or out of order. Those are dropped here, so a resubmitted write is
 * proposed exactly once.
 */
final class OriginSequencer {
    /** The last write of an origin in the history. */
    record Last(long incarnation, long boot, long seq) {
        /** The value for an origin that has never written. */
        static final Last NONE = new Last(0, 0, 0);

        /** Whether the arguments identify a later start of the same member, or a start on another disk. */
        boolean isOlderThan(long otherIncarnation, long otherBoot) {
            return incarnation != otherIncarnation || boot < otherBoot;
        }
    }

    private final Map<Integer, Last> ordered = new HashMap<>();
    private final IntFunction<Last> applied;

    /** @param applied looks up an origin's last applied write; used until a write of that origin is admitted */
    OriginSequencer(IntFunction<Last> applied) {
        this.applied = applied;
    }

    /** Whether this write is the next one of its origin. If so, it is recorded as the last one. */
    boolean admit(int origin, long incarnation, long boot, long seq) {
        Last last = ordered.get(origin);
        if (last == null) {
            last = applied.apply(origin);
        }
        boolean sameBoot = last.incarnation() == incarnation && last.boot() == boot;
        if (!sameBoot && !last.isOlderThan(incarnation, boot)) {
            return false;
        }
        if (seq != (sameBoot ? last.seq() + 1 : 1)) {
            return false;
        }
        ordered.put(origin, new Last(incarnation, boot, seq));
        return true;
    }
}
