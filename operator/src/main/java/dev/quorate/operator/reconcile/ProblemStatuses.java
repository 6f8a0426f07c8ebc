package dev.quorate.operator.reconcile;

import dev.quorate.admin.diagnosis.Health;
import dev.quorate.admin.diagnosis.Problem;
import dev.quorate.admin.diagnosis.Problem.Code;
import dev.quorate.admin.diagnosis.Tolerance;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.ProblemStatus;
import dev.quorate.crds.ToleranceStatus;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Puts the diagnosis into an Ensemble's status, and selects the problems that need a Warning of their own. */
final class ProblemStatuses {
    private static final int MAX_PER_CODE = 10;
    private static final int MAX_IN_CONDITION = 3;

    /** The conditions report these with their cause in Kubernetes, and know whether a planned restart explains them. */
    private static final Set<String> IN_CONDITIONS = Stream.of(
                    Code.WrongCluster,
                    Code.NoQuorum,
                    Code.WritesRefused,
                    Code.ClosedToClients,
                    Code.MemberUnreachable,
                    Code.MemberExcluded,
                    Code.MemberNotInSync,
                    Code.NoSpareVoter,
                    Code.DiskShort)
            .map(Code::name)
            .collect(Collectors.toUnmodifiableSet());

    private ProblemStatuses() {}

    static @Nullable List<ProblemStatus> problems(Health health) {
        List<ProblemStatus> problems = Arrays.stream(Code.values())
                .flatMap(code -> health.problems().stream()
                        .filter(problem -> problem.code() == code)
                        .limit(MAX_PER_CODE))
                .map(ProblemStatuses::status)
                .toList();
        return problems.isEmpty() ? null : problems;
    }

    private static ProblemStatus status(Problem problem) {
        return new ProblemStatus(
                problem.code().name(),
                problem.severity().text(),
                problem.member(),
                problem.tenant(),
                problem.limit(),
                problem.message(),
                problem.nextStep());
    }

    static @Nullable ToleranceStatus tolerance(Health health) {
        Tolerance tolerance = health.tolerance();
        return tolerance == null
                ? null
                : new ToleranceStatus(tolerance.members(), tolerance.nodes(), tolerance.zones());
    }

    /** Returns the sentences for the message of a condition that the problems do not change; empty if there are none. */
    static String warnings(Health health) {
        List<String> messages = health.problems().stream()
                .filter(problem -> !IN_CONDITIONS.contains(problem.code().name()))
                .map(problem -> ". Warning: " + problem.message())
                .toList();
        return messages.stream().limit(MAX_IN_CONDITION).collect(Collectors.joining())
                + (messages.isEmpty() ? "" : ". See status.problems");
    }

    /** Returns the problems that have begun, and that no condition reports. */
    static List<ProblemStatus> begun(@Nullable EnsembleStatus before, EnsembleStatus after) {
        Set<List<String>> known = of(before).map(ProblemStatuses::identity).collect(Collectors.toSet());
        return of(after)
                .filter(problem -> !IN_CONDITIONS.contains(problem.code()) && !known.contains(identity(problem)))
                .toList();
    }

    static Stream<ProblemStatus> of(@Nullable EnsembleStatus status) {
        return status == null || status.problems() == null ? Stream.empty() : status.problems().stream();
    }

    private static List<String> identity(ProblemStatus problem) {
        return List.of(problem.code(), String.valueOf(problem.tenant()), String.valueOf(problem.limit()));
    }
}
