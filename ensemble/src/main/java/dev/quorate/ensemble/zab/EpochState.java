package dev.quorate.ensemble.zab;

/**
 * Tracks the member's accepted and current epochs, and the latest epoch and {@link RecoveryGeneration} that it has
 * heard of.
 *
 * <p>Invariant: {@code currentEpoch <= acceptedEpoch}, and neither ever decreases. Both are updated when their write is
 * requested, so a role must wait for {@link Event.EpochsSaved} before it acknowledges them to a peer.
 */
final class EpochState {
    private final int memberId;
    private final LogState log;
    private final Effects effects;
    /** The highest epoch that this member has promised. */
    private long acceptedEpoch;
    /** The epoch whose history this member holds. */
    private long currentEpoch;

    private long heardEpoch;
    private long heardGeneration;

    EpochState(int memberId, RecoveredState recovered, LogState log, Effects effects) {
        this.memberId = memberId;
        this.log = log;
        this.effects = effects;
        this.acceptedEpoch = recovered.acceptedEpoch();
        this.currentEpoch = recovered.currentEpoch();
        this.heardGeneration = RecoveryGeneration.of(acceptedEpoch);
    }

    long accepted() {
        return acceptedEpoch;
    }

    long current() {
        return currentEpoch;
    }

    void save(long accepted, long current) {
        Invariants.check(
                accepted >= acceptedEpoch && current >= currentEpoch && accepted >= current,
                "Epochs must not decrease, and the current epoch must not exceed the accepted epoch");
        acceptedEpoch = accepted;
        currentEpoch = current;
        effects.emit(new Effect.SaveEpochs(effects.generation(), accepted, current));
    }

    /**
     * Returns the latest epoch that is known to have been established. This member must not follow a leader of an
     * earlier one. A commit proves that its leader's epoch was established, even if the committed log entries are older
     * or the epoch never became durable here.
     */
    long established() {
        return Math.max(currentEpoch, log.committedEpoch());
    }

    /** Returns this member's rank as a candidate. */
    Vote ownVote() {
        return new Vote(currentEpoch, log.history().reportedZxid(), memberId);
    }

    /** Returns the highest epoch that this member has accepted, has heard of, or has log entries from. */
    long highestKnown() {
        return Math.max(
                Math.max(heardEpoch, acceptedEpoch), Zxid.epoch(log.history().reportedZxid()));
    }

    /** Records a peer's epoch, which this member must exceed when it next proposes one. */
    void observeEpoch(long epoch) {
        heardEpoch = Math.max(heardEpoch, epoch);
    }

    /** Returns the latest recovery generation that this member knows of. */
    long latestGeneration() {
        return Math.max(heardGeneration, ownVote().recoveryGeneration());
    }

    /** Records the recovery generation of a peer's epoch. Returns true if it is new and supersedes this member. */
    boolean observeGenerationOf(long epoch) {
        if (RecoveryGeneration.of(epoch) <= heardGeneration) {
            return false;
        }
        heardGeneration = RecoveryGeneration.of(epoch);
        return isSuperseded();
    }

    /**
     * Returns whether a forced recovery has happened that this member's history does not include. The member was either
     * declared lost or has not been synchronized yet. It must neither lead nor follow another superseded member.
     */
    boolean isSuperseded() {
        return heardGeneration > ownVote().recoveryGeneration();
    }
}
