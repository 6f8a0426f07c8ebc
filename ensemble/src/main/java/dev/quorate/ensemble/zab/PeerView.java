package dev.quorate.ensemble.zab;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * An immutable view of a peer's state, for the member and for monitoring.
 *
 * @param role its current role
 * @param epoch the current epoch of its history
 * @param leader the id of the known leader, or 0
 * @param leaderLink the link to that leader; 0 if this member leads or has no leader
 * @param inSync whether it has joined, and has heard its leader, or as leader a quorum, within the peer timeout. Only
 *     then is it <em>serving</em>
 * @param joined whether it is an activated leader or an up-to-date learner, even if its peers are silent
 * @param lastLoggedZxid the end of its history
 * @param committedZxid the highest zxid that it knows to be committed
 * @param durableZxid the highest zxid that is durable on its own disk
 * @param learners on a leader, its learners that are not silent, ascending by id; otherwise empty
 * @param elections the number of elections since the process started
 * @param unplannedElections those that began when it lost its leader or its leadership without a hand-over
 * @param configuration the current configuration, committed or not
 * @param exclusion why this member is excluded from the quorum; null if it is not
 */
public record PeerView(
        RoleName role,
        long epoch,
        int leader,
        long leaderLink,
        boolean inSync,
        boolean joined,
        long lastLoggedZxid,
        long committedZxid,
        long durableZxid,
        List<LearnerView> learners,
        long elections,
        long unplannedElections,
        Configuration configuration,
        @Nullable Exclusion exclusion) {

    /** Returns the highest zxid that is both committed and durable. Every later start on this disk must recover it. */
    public long durableCommittedZxid() {
        return Math.min(committedZxid, durableZxid);
    }

    /** Leader only: returns the highest zxid that another in-sync voter has acknowledged, or {@link Zxid#NONE}. */
    public long ackedByOtherVoter() {
        long acked = Zxid.NONE;
        for (LearnerView each : learners) {
            acked = each.voter() && each.inSync() ? Math.max(acked, each.ackedZxid()) : acked;
        }
        return acked;
    }

    /**
     * Leader only: returns whether the other in-sync voters form a quorum, so that writes can commit without this
     * member's disk.
     */
    public boolean othersAreQuorum() {
        return configuration.isQuorum((voter, disk) -> learners.stream()
                .anyMatch(each -> each.id() == voter && each.incarnation() == disk && each.inSync() && each.counts()));
    }

    /** Returns whether this member is a follower or observer that has joined its leader. */
    public boolean isSyncedLearner() {
        return joined && (role == RoleName.FOLLOWING || role == RoleName.OBSERVING);
    }

    /** The role as reported outside the protocol. */
    public enum RoleName {
        BOOTSTRAPPING,
        LOOKING,
        LEADING,
        FOLLOWING,
        OBSERVING,
        STOPPED
    }

    /**
     * The leader's view of one learner.
     *
     * @param incarnation the incarnation of its disk
     * @param level the highest feature level that its build supports
     * @param voter whether it votes in the current configuration
     * @param inSync whether it has acknowledged NEWLEADER and takes part in the broadcast
     * @param counts whether its acknowledgments would count as a voter's; false if it has promised a later epoch
     * @param ackedZxid the last zxid that it has acknowledged
     * @param hasTree whether it is known to have loaded its tree
     */
    public record LearnerView(
            int id,
            long incarnation,
            int level,
            boolean voter,
            boolean inSync,
            boolean counts,
            long ackedZxid,
            boolean hasTree) {
        /** Describes a learner that has its tree as soon as it is in sync. */
        public LearnerView(
                int id, long incarnation, int level, boolean voter, boolean inSync, boolean counts, long ackedZxid) {
            this(id, incarnation, level, voter, inSync, counts, ackedZxid, inSync);
        }
    }
}
