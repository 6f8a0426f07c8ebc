package dev.quorate.ensemble.zab;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Why a member is excluded from the quorum: one record for each cause, holding only the facts. The {@code member}
 * package turns it into a stable code and a message.
 */
public sealed interface Exclusion {
    /** {@link Peer#start} has not been called yet. */
    record NotStarted() implements Exclusion {}

    /** @param operation the storage operation that failed, as reported by storage */
    record DiskFailed(String operation) implements Exclusion {}

    /**
     * Log entries are missing, and the member is trying to fetch them from its peers.
     *
     * @param holes the missing ranges, ascending
     * @param connected ids of the connected members
     * @param unreachableVoters ids of the other voters, which are not connected
     */
    record LogDamaged(List<Hole> holes, List<Integer> connected, List<Integer> unreachableVoters)
            implements Exclusion {}

    /** The member's tree differs from that of a majority. It keeps its vote. */
    record TreeDiverged() implements Exclusion {}

    /** A forced recovery continued the ensemble without this member's data. */
    record Superseded() implements Exclusion {}

    /**
     * A committed configuration has removed the member.
     *
     * @param version the version of that configuration
     * @param highestId the highest member id ever assigned
     */
    record Removed(int memberId, long version, int highestId) implements Exclusion {}

    /**
     * The member has a new disk incarnation and is not in sync with a leader.
     *
     * @param dataLoss see {@link RecoveredState#dataLoss}; null if the fate of the former disk is unknown
     * @param voters ids of the voters, a majority of which is needed to elect that leader
     */
    record AwaitingResync(int memberId, @Nullable String dataLoss, List<Integer> voters) implements Exclusion {}

    /**
     * The member has a new disk incarnation and is in sync, but the configuration still counts the former incarnation.
     *
     * @param dataLoss as in {@link AwaitingResync}
     */
    record AwaitingReadmission(int memberId, @Nullable String dataLoss) implements Exclusion {}
}
