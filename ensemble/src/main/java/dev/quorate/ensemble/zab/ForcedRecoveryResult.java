package dev.quorate.ensemble.zab;

/**
 * What becomes of the wish that this member goes on alone, with the data that it has, because others are lost for good.
 */
public sealed interface ForcedRecoveryResult {
    /** It can't be said yet: this member, or one of those that are left, has not come to rest. */
    record Undecided() implements ForcedRecoveryResult {}

    /** The lost ones are members no more, and this one is in sync: nothing is left to do. */
    record Done(Configuration configuration) implements ForcedRecoveryResult {}

    /**
     * It may: {@link Event.Recover} with these members is next.
     *
     * @param next this member as the only voter, and those that are left as observers
     */
    record Possible(Configuration next) implements ForcedRecoveryResult {}

    /**
     * This member has no data, and neither has anybody whom it sees: what it had set aside may be put back in its place.
     * Then it is asked again.
     */
    record Restorable() implements ForcedRecoveryResult {}

    /** @param error a sentence that says what to do */
    record Refused(Reason reason, String error) implements ForcedRecoveryResult {}

    /** Why it may not. */
    enum Reason {
        QUORUM_LEFT,
        NOT_A_MEMBER,
        DAMAGED,
        MEMBER_ALIVE,
        MEMBER_MISSING,
        MEMBER_NEWER
    }
}
