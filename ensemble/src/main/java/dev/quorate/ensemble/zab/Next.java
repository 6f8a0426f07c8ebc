package dev.quorate.ensemble.zab;

/** What comes after a step of a role: it stays, or another role begins. */
sealed interface Next {
    Next STAY = new Stay();

    record Stay() implements Next {}

    /**
     * Look for a leader.
     *
     * @param failedToLead this member was elected but could not activate its epoch: let others try first
     * @param successor id of the member that is to lead, 0 when there is none: it has some time to call
     * @param handedOver whether a leader named it, so that it may not know yet
     */
    record Look(boolean failedToLead, int successor, boolean handedOver) implements Next {
        Look(boolean failedToLead) {
            this(failedToLead, 0, false);
        }

        static Look handedOverTo(int successor) {
            return new Look(false, successor, true);
        }

        /** Another one leads that is at least as good. */
        static Look yieldedTo(int leader) {
            return new Look(false, leader, false);
        }
    }

    record Lead() implements Next {}

    record Follow(Link leader) implements Next {}

    /** Take part in nothing, for the given reason. */
    record Stop(Exclusion reason) implements Next {}
}
