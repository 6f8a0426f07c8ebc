package dev.quorate.ensemble.zab;

import org.jspecify.annotations.Nullable;

/**
 * Detects that a member runs on a different disk than the one that the configuration lists as a voter.
 *
 * <p>Such a member does not know the promises of its former disk. It never bootstraps an ensemble, replicates from a
 * leader, and votes again only after a configuration change lists the new disk. It remains excluded while that change
 * is joint, because the old quorum still cannot count on it. If it reported ready then, another voter might be taken
 * down.
 */
final class IncarnationMismatch {
    private IncarnationMismatch() {}

    /**
     * Returns the exclusion for such a member, or null for any other member.
     *
     * @param dataLoss what happened to the former disk, if known
     * @param inSync whether the member is in sync with a leader
     */
    static @Nullable Exclusion detect(Context context, @Nullable String dataLoss, boolean inSync) {
        boolean hasOtherDisk = context.membership().isBootstrapped()
                && (context.configuration()
                                .hasOtherIncarnation(
                                        context.id(), context.settings().incarnation())
                        || (!inSync && context.membership().hasOtherDiskInNewerConfiguration()));
        boolean resynchronized = context.history().lastZxid() != Zxid.NONE;
        if (!hasOtherDisk
                && (dataLoss == null || resynchronized || context.membership().isVoter())) {
            return null;
        }
        return inSync
                ? new Exclusion.AwaitingReadmission(context.id(), dataLoss)
                : new Exclusion.AwaitingResync(
                        context.id(), dataLoss, context.membership().presumedVoters());
    }
}
