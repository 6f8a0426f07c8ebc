package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.plan.RollingUpdateRules.Roll;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import java.util.Optional;

/**
 * The ensemble takes up the rules and formats of a new release when every member has served with a build that knows
 * them for the time that the spec says. Before that the release before may be set again, and after that never.
 */
final class LevelRules {
    private LevelRules() {}

    static Optional<Step> raise(Observed seen, Desired desired, Membership membership) {
        return Roll.mayGoOn(seen, membership) && isKnown(seen, membership) && hasSettled(seen, membership)
                ? Contacts.leader(seen).map(leader -> new Step.RaiseLevel(membership.level() + 1, leader))
                : Optional.empty();
    }

    /** Whether all members serve as the spec says, with builds that know the next level. */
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

    /** The way back that is still open, and for how long. */
    static Optional<Problem> settling(Observed seen, Membership membership) {
        return isKnown(seen, membership) && !hasSettled(seen, membership)
                ? Optional.of(new Problem(Reason.LevelSettling, "All members know level " + (membership.level() + 1)
                        + " of rules and formats. It comes into force when they have served for "
                        + seen.spec().levelSettleSeconds() + " s; until then the release before can be set again"))
                : Optional.empty();
    }
}
