package dev.quorate.ensemble.zab;

import org.jspecify.annotations.Nullable;

/**
 * A member whose disk is not the one that the ensemble gave a vote: what the other one promised is not known here. It
 * founds nothing, learns from a leader, and votes again only when a change of the configuration names this disk.
 * While that change is joint the old quorum still does without it: were it ready then, another voter might be taken away.
 */
final class IncarnationMismatch {
    private IncarnationMismatch() {}

    /**
     * What such a member is, for people; null for any other.
     *
     * @param lost what happened to the other disk, where that is known
     * @param inSync whether it has the ensemble's history
     */
    static @Nullable Exclusion describe(Context context, @Nullable String lost, boolean inSync) {
        boolean another = !context.founding().isEmpty()
                && context.configuration().hasOtherIncarnation(context.id(), context.settings().incarnation());
        boolean refilled = context.history().lastZxid() != Zxid.NONE;
        if (!another && (lost == null || refilled || context.isVoter())) {
            return null;
        }
        return inSync
                ? new Exclusion.AwaitingReadmission(context.id(), lost)
                : new Exclusion.AwaitingResync(context.id(), lost, context.configuration().voters());
    }
}
