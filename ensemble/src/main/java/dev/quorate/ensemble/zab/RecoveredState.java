package dev.quorate.ensemble.zab;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The protocol state that a member recovered from its disk at startup.
 *
 * @param acceptedEpoch the highest epoch that it has promised, or 0
 * @param currentEpoch the epoch whose history it holds, or 0
 * @param lastZxid the last durable log entry, or {@link Zxid#NONE}. With holes, the last one that it may have
 *     acknowledged, which it reports in elections
 * @param floorZxid the zxid after which the log is complete; a learner that is further behind needs a snapshot. {@link
 *     Zxid#NONE} if nothing was purged
 * @param epochEnds {@code floorZxid} unless it is NONE, then the last zxid of each epoch after it, ascending. The last
 *     element is {@link #intactZxid} unless that is NONE
 * @param lastTimeMs the time of the last log entry before the first hole, or 0
 * @param initialMembers the voters that bootstrapped the ensemble; empty if this disk was never part of one
 * @param holes the missing ranges, ascending; the tree can be loaded up to the first
 * @param dataLoss if the member lost its promises or its log and took a new incarnation, the reason as stored on disk;
 *     otherwise null. Opaque to the protocol
 */
public record RecoveredState(
        long acceptedEpoch,
        long currentEpoch,
        long lastZxid,
        long floorZxid,
        List<Long> epochEnds,
        long lastTimeMs,
        List<InitialMember> initialMembers,
        List<Hole> holes,
        @Nullable String dataLoss) {

    /** Returns the last zxid before the first hole. */
    public long intactZxid() {
        return holes.isEmpty() ? lastZxid : holes.getFirst().afterZxid();
    }
}
