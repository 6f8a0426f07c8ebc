package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import java.util.Optional;

/**
 * Raises the ensemble's feature level once every member has served for {@code levelSettleSeconds} on a release that
 * supports the next one. A rollback to the previous release is possible until then, and never afterwards.
 */
final class LevelRules {
    private LevelRules() {}

    static Optional<Step> raise(Observed seen, Desired desired, Membership membership) {
        return Roll.mayGoOn(seen, membership) && isKnown(seen, membership) && hasSettled(seen, membership)
                ? Contacts.leader(seen).map(leader -> new Step.RaiseLevel(membership.level() + 1, leader))
                : Optional.empty();
    }

    /** Whether all members are Ready, run the current spec, and support the next feature level. */
    private static boolean isKnown(Observed seen, Membership membership) {
        return membership.known() && !membership.changing() && Diagnosis.areReady(seen, membership, 0)
                && Roll.outdated(seen, membership).isEmpty() && membership.level() > 0
                && membership.all().stream().allMatch(id -> seen.answer(id)
                        .filter(answer -> answer.supportedLevel() > membership.level()).isPresent());
    }

    private static boolean hasSettled(Observed seen, Membership membership) {
        long settleMs = seen.spec().levelSettleSeconds() * 1000L;
        return membership.all().stream().allMatch(id -> seen.asides().steadyMs(id) >= settleMs);
    }

    /** Reports that a rollback is still possible, and for how long. */
    static Optional<Problem> settling(Observed seen, Membership membership) {
        return isKnown(seen, membership) && !hasSettled(seen, membership)
                ? Optional.of(new Problem(Reason.LevelSettling, "All members support feature level " + (membership.level() + 1) + ". The operator activates it when they have served for " + seen.spec().levelSettleSeconds() + " s. Until then you can roll back to the previous release"))
                : Optional.empty();
    }
}
