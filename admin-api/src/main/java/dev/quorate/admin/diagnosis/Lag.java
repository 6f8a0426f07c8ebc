package dev.quorate.admin.diagnosis;

import dev.quorate.admin.MemberStatus;
import org.jspecify.annotations.Nullable;

/** Why a member that responds is behind the leader. */
public record Lag(String cause, String nextStep) {
    private static final double SLOW_FSYNC_MS = 200;
    private static final double BUSY_GC_SHARE = 0.25;

    /**
     * What a member's metrics show between two polls.
     *
     * @param fsyncMs the mean, or null if no fsync has finished
     * @param stalledBytes what waits to be written, if some did at both polls; otherwise 0
     * @param gcShare the share of the time that it spent collecting garbage
     */
    public record Work(@Nullable Double fsyncMs, long stalledBytes, double gcShare) {
        public static final Work UNKNOWN = new Work(null, 0, 0);
    }

    /**
     * Returns null unless the member is behind. Lag in transactions grows with the load, so this goes by time.
     *
     * @param earlierCommittedZxid what the leader had committed at the previous poll
     */
    public static @Nullable Lag of(MemberStatus member, MemberStatus leader, long earlierCommittedZxid, Work work) {
        MemberStatus.Learner learner = leader.learners().stream()
                .filter(each -> each.id() == member.id())
                .findFirst()
                .orElse(null);
        // A member applies what a quorum has committed, even before its own disk has it.
        long acknowledgedZxid = learner == null ? member.appliedZxid() : leader.lastLoggedZxid() - learner.lag();
        boolean keepsUp = Math.min(acknowledgedZxid, member.appliedZxid()) >= earlierCommittedZxid;
        boolean slowDisk = work.fsyncMs() != null && work.fsyncMs() >= SLOW_FSYNC_MS;
        boolean trailsItsDisk = slowDisk && learner != null && learner.lag() > 0;
        if (member.id() == leader.id()
                || member.stayOutReason() != null
                || (keepsUp && member.inSync() && !trailsItsDisk)) {
            return null;
        }
        String disconnected = "it has no connection to the leader, member " + leader.id();
        String disk = diskProblem(work);
        if (disk != null) {
            // A member rejoins only after its disk has written what it received.
            return new Lag(
                    learner == null ? disk + ", and " + disconnected : disk,
                    "Check its volume for throttling, and for other users of the same disk.");
        } else if (learner == null) {
            return new Lag(
                    disconnected,
                    "Check that it reaches the leader's peer port, and that both have the same peer key and CA. Its log"
                            + " names the cause.");
        } else if (work.gcShare() >= BUSY_GC_SHARE) {
            return new Lag(
                    "it spends " + Math.round(100 * work.gcShare()) + "% of its time collecting garbage",
                    "Give it more memory, or shrink the tree.");
        } else if (!learner.inSync() || !member.inSync()) {
            return new Lag(
                    "it is still receiving the leader's snapshot or log", "Wait, and stop no other voter meanwhile.");
        } else if (member.committedZxid() >= earlierCommittedZxid) {
            return new Lag(
                    "it has the transactions, but applies them too slowly",
                    "Check its CPU limit, and the load that its own clients cause.");
        }
        return new Lag(
                "the leader's transactions reach it late",
                "Check the network between it and member " + leader.id() + ", and its CPU limit.");
    }

    private static @Nullable String diskProblem(Work work) {
        Double fsyncMs = work.fsyncMs();
        if (fsyncMs != null) {
            return fsyncMs >= SLOW_FSYNC_MS ? "its disk is slow, at " + Math.round(fsyncMs) + " ms for an fsync" : null;
        }
        return work.stalledBytes() > 0
                ? "its disk is stalled, with " + Words.bytes(work.stalledBytes()) + " waiting to be written"
                : null;
    }
}
