package dev.quorate.operator.plan;

import dev.quorate.operator.plan.rollout.AuthSecretGate;
import dev.quorate.operator.plan.rollout.MemoryLimitGate;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.tls.TlsProgress;
import dev.quorate.operator.plan.tls.TlsRollout;
import java.util.ArrayList;
import java.util.List;

/**
 * Turns the requested spec into the one that members can be given now. Each gate holds back the fields with which a
 * member could not start, hold the tree or reach the others, and reports that.
 */
final class Gates {
    private Gates() {}

    static ObservedState apply(ObservedState requested) {
        return TlsRollout.apply(MemoryLimitGate.apply(AuthSecretGate.apply(requested)));
    }

    /** @param applicable the result of {@link #apply} */
    static List<Problem> problems(ObservedState requested, ObservedState applicable) {
        var problems = new ArrayList<Problem>();
        AuthSecretGate.problem(requested).ifPresent(problems::add);
        MemoryLimitGate.problem(requested).ifPresent(problems::add);
        problems.addAll(TlsProgress.problems(requested, applicable));
        return problems;
    }
}
