package dev.quorate.ensemble.zab;

import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Chooses the new epoch during discovery, and counts the voters that have promised it. */
final class EpochQuorum {
    private final Configuration configuration;
    private final TreeMap<Integer, VoterState> voters = new TreeMap<>();
    private long epoch;

    /** A voter's disk, the highest epoch it had accepted before, and whether it has promised the proposed epoch. */
    private record VoterState(long incarnation, long acceptedEpoch, boolean promised) {}

    /** @param configuration the current configuration, which cannot change during discovery */
    EpochQuorum(Configuration configuration) {
        this.configuration = configuration;
    }

    /** Records the highest epoch that a voter has accepted. */
    void recordAcceptedEpoch(int voter, long incarnation, long acceptedEpoch) {
        voters.put(voter, new VoterState(incarnation, acceptedEpoch, false));
    }

    /** Forgets a voter that has left, including its promise. */
    void remove(int voter) {
        voters.remove(voter);
    }

    /**
     * Proposes an epoch above all accepted epochs, once a quorum has reported them. Proposes a higher one if a voter
     * had already accepted the proposed epoch, because that promise was made to another leader.
     *
     * @param heardEpoch another epoch that the proposal must exceed
     * @return whether there is a new proposal
     */
    boolean propose(long heardEpoch) {
        if (!configuration.isQuorum((id, incarnation) -> hasIncarnation(voters.get(id), incarnation))) {
            return false;
        }
        long highest = 0;
        for (VoterState state : voters.values()) {
            highest = Math.max(highest, state.acceptedEpoch());
        }
        if (epoch > highest) {
            return false;
        }
        epoch = Math.max(highest, heardEpoch) + 1;
        voters.replaceAll((id, state) -> new VoterState(state.incarnation(), state.acceptedEpoch(), false));
        return true;
    }

    private static boolean hasIncarnation(@Nullable VoterState state, long incarnation) {
        return state != null && state.incarnation() == incarnation;
    }

    /** Returns the proposed epoch, or 0 until a quorum has reported. */
    long epoch() {
        return epoch;
    }

    /** Records that a voter has durably promised the proposed epoch. */
    void recordPromise(int voter) {
        voters.computeIfPresent(voter, (id, state) -> new VoterState(state.incarnation(), state.acceptedEpoch(), true));
    }

    boolean isEstablished() {
        return epoch > 0
                && configuration.isQuorum((id, incarnation) -> {
                    VoterState state = voters.get(id);
                    return hasIncarnation(state, incarnation) && state != null && state.promised();
                });
    }
}
