package dev.quorate.ensemble.zab;

/** The answer to a request to recover the ensemble from this member's data after other members are permanently lost. */
public sealed interface ForcedRecoveryResult {
    /** Ask again later: this member or a surviving peer may still find a leader. */
    record Undecided() implements ForcedRecoveryResult {}

    /** Nothing is left to do: the lost members are removed and this member is in sync. */
    record Done(Configuration configuration) implements ForcedRecoveryResult {}

    /**
     * Recovery may proceed. The next step is {@link Event.Recover} with this configuration.
     *
     * @param next this member as the only voter, and the surviving members as observers
     */
    record Possible(Configuration next) implements ForcedRecoveryResult {}

    /**
     * Neither this member nor any connected peer has data, so its quarantined data may be restored. The caller then
     * asks again.
     */
    record Restorable() implements ForcedRecoveryResult {}

    /** @param error explains the refusal and what to do instead */
    record Refused(Reason reason, String error) implements ForcedRecoveryResult {}

    /** Why recovery is refused. */
    enum Reason {
        QUORUM_LEFT,
        NOT_A_MEMBER,
        DAMAGED,
        MEMBER_ALIVE,
        MEMBER_MISSING,
        MEMBER_NEWER
    }
}
