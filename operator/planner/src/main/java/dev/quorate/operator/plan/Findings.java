package dev.quorate.operator.plan;

import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Severity;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * Collects the problems of an ensemble, each with its bearing on the operator's work. The most severe problem says what is
 * wrong. It need not be the one for which the operator waits.
 */
final class Findings {
    enum Bearing {
        /** A fault that may stop other work, or work that such a fault stops. */
        ORDINARY,
        /** It stops no other work, and is no work in progress. */
        ASIDE,
        /** Work that has begun, and that goes on whatever else is wrong. */
        RUNNING
    }

    private record Finding(Problem problem, Bearing bearing) {}

    private final List<Finding> findings = new ArrayList<>();

    /** Whether the ensemble is being created, which is a change without a problem of its own. */
    private final boolean creating;

    Findings(boolean creating) {
        this.creating = creating;
    }

    void add(Problem problem) {
        add(problem, Bearing.ORDINARY);
    }

    void addAside(Problem problem) {
        add(problem, Bearing.ASIDE);
    }

    void add(Problem problem, Bearing bearing) {
        findings.add(new Finding(problem, bearing));
    }

    /** Returns all problems, most severe first. */
    List<Problem> problems() {
        return sorted(bearing -> true).toList();
    }

    /** Returns the change that is under way, or else the most severe problem. */
    Optional<Problem> awaited() {
        List<Problem> work = sorted(bearing -> bearing != Bearing.ASIDE).toList();
        boolean changing = creating || work.stream().anyMatch(problem -> problem.severity() == Severity.PLANNED);
        return work.stream()
                .findFirst()
                .filter(first -> changing && first.resolvesItself())
                .or(() -> sorted(Bearing.RUNNING::equals)
                        .filter(Problem::resolvesItself)
                        .findFirst())
                .or(() -> problems().stream().findFirst());
    }

    private Stream<Problem> sorted(Predicate<Bearing> selected) {
        return findings.stream()
                .filter(finding -> selected.test(finding.bearing))
                .map(Finding::problem)
                .sorted(Comparator.comparing(Problem::severity));
    }
}
