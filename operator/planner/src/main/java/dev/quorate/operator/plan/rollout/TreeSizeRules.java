package dev.quorate.operator.plan.rollout;

import dev.quorate.admin.Limit;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedHealth;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import java.util.Optional;

/** Reports a tree that has reached its size limit, or would have reached it at the next feature level. */
public final class TreeSizeRules {
    /** The feature level from which members enforce the limit. */
    private static final int LIMIT_LEVEL = 2;

    private static final String REMEDY = "Delete znodes, or raise spec.resources.limits.memory";

    private TreeSizeRules() {}

    /** Returns a problem if the ensemble refuses writes that grow the tree, or soon will. */
    public static Optional<Problem> full(ObservedState observed, Membership membership) {
        if (membership.level() < LIMIT_LEVEL || !isFull(observed)) {
            return Optional.empty();
        }
        return ObservedHealth.of(observed).problems().stream()
                .filter(problem -> Limit.TREE_BYTES.id().equals(problem.limit()))
                .findFirst()
                .map(problem -> new Problem(Reason.TreeFull, problem.withNextStep()));
    }

    /** Returns a problem if the next feature level would make the ensemble refuse writes that it accepts now. */
    static Optional<Problem> blocksNextLevel(ObservedState observed, Membership membership) {
        return membership.level() + 1 == LIMIT_LEVEL && isFull(observed)
                ? Optional.of(new Problem(
                        Reason.TreeTooLargeForLevel,
                        "The ensemble stays at feature level " + membership.level()
                                + ", because the tree is near or above the size limit that the next level enforces. "
                                + REMEDY))
                : Optional.empty();
    }

    private static boolean isFull(ObservedState observed) {
        return observed.freshReports().stream()
                .filter(MemberReport::inSync)
                .anyMatch(report -> report.is(MemberReport.Flag.TREE_FULL));
    }
}
