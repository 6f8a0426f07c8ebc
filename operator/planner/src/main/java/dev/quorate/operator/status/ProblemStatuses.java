package dev.quorate.operator.status;

import dev.quorate.admin.diagnosis.Health;
import dev.quorate.admin.diagnosis.Problem;
import dev.quorate.admin.diagnosis.Problem.Code;
import dev.quorate.admin.diagnosis.Tolerance;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.ProblemStatus;
import dev.quorate.crds.ToleranceStatus;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.state.Problem.Severity;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Puts the diagnosis into an Ensemble's status, and selects the problems that need a Warning of their own. */
public final class ProblemStatuses {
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

    private static final Set<String> CODES =
            Arrays.stream(Code.values()).map(Code::name).collect(Collectors.toUnmodifiableSet());

    /** With these, the ensemble fails all its clients or may give them wrong data. */
    private static final Set<Reason> CRITICAL_REASONS = Set.of(Reason.QuorumLost, Reason.DataLost, Reason.WrongCluster);

    private ProblemStatuses() {}

    /**
     * Returns the members' problems and each of the planner's that needs a person, or null if there is none.
     *
     * @param lacksQuorum whether the Pods show that no quorum serves. The diagnosis needs a member's report for that
     */
    public static @Nullable List<ProblemStatus> problems(
            Health health, List<dev.quorate.operator.plan.state.Problem> planned, boolean lacksQuorum) {
        Stream<ProblemStatus> diagnosed = Arrays.stream(Code.values())
                .flatMap(code -> health.problems().stream()
                        .filter(problem -> problem.code() == code)
                        .limit(MAX_PER_CODE))
                .map(ProblemStatuses::status);
        Stream<ProblemStatus> reasons = Arrays.stream(Reason.values())
                .filter(reason -> needsPerson(reason) && !isDiagnosed(reason, health))
                .flatMap(reason -> planned.stream()
                        .filter(problem -> problem.reason() == reason)
                        .distinct()
                        .limit(MAX_PER_CODE))
                .map(problem -> ofReason(
                        problem.reason().name(), CRITICAL_REASONS.contains(problem.reason()), problem.message()));
        Stream<ProblemStatus> outage =
                lacksQuorum && health.problems().stream().noneMatch(problem -> problem.code() == Code.NoQuorum)
                        ? Stream.of(ofReason(Code.NoQuorum.name(), true, "No quorum of members serves clients"))
                        : Stream.empty();
        List<ProblemStatus> problems = Stream.of(outage, diagnosed, reasons)
                .flatMap(each -> each)
                .sorted(Comparator.comparing(problem -> !problem.severity().equals(Problem.Severity.CRITICAL.text())))
                .toList();
        return problems.isEmpty() ? null : problems;
    }

    private static boolean needsPerson(Reason reason) {
        return reason.severity() == Severity.BROKEN || reason.severity() == Severity.NEEDS_ACTION;
    }

    /** The reason TreeFull begins at 90% of the limit, where the code is still TreeNearLimit. */
    private static boolean isDiagnosed(Reason reason, Health health) {
        return health.problems().stream()
                .map(Problem::code)
                .anyMatch(code ->
                        code.name().equals(reason.name()) || (reason == Reason.TreeFull && code == Code.TreeNearLimit));
    }

    public static ProblemStatus ofReason(String reason, boolean critical, String message) {
        return new ProblemStatus(
                reason,
                (critical ? Problem.Severity.CRITICAL : Problem.Severity.WARNING).text(),
                null,
                null,
                null,
                message,
                "Follow the message, or look up " + reason + " in the manual.");
    }

    /** Any process that reaches the client port can cause this, so it changes no condition, and quotes no client. */
    static Optional<ProblemStatus> failedHandshakes(ObservedState observed) {
        if (observed.freshReports().stream().noneMatch(report -> report.is(MemberReport.Flag.CLIENT_HANDSHAKES_FAIL))) {
            return Optional.empty();
        }
        return Optional.of(new ProblemStatus(
                StatusReason.ClientHandshakesFail.name(),
                Problem.Severity.WARNING.text(),
                null,
                null,
                null,
                "A client has failed its TLS handshake within the last minute",
                "Check that it uses TLS and has loaded the current ca.crt. For its address and the cause, run "
                        + observed.names().kubectl() + "logs --tail=1000 -l " + Labels.selectorText(observed.names())
                        + " | grep -F '(TLS)'"));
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
    public static List<ProblemStatus> begun(@Nullable EnsembleStatus before, EnsembleStatus after) {
        Set<List<String>> known = of(before).map(ProblemStatuses::identity).collect(Collectors.toSet());
        return of(after)
                .filter(problem -> (CODES.contains(problem.code())
                                || problem.code().equals(StatusReason.ClientHandshakesFail.name()))
                        && !IN_CONDITIONS.contains(problem.code())
                        && !known.contains(identity(problem)))
                .toList();
    }

    /** Returns the status with the warning at the end of its problems. */
    public static EnsembleStatus adding(EnsembleStatus status, Optional<ProblemStatus> warning) {
        return warning.isEmpty()
                ? status
                : new EnsembleStatus(
                        status.observedGeneration(),
                        status.clusterId(),
                        status.leader(),
                        status.readyMembers(),
                        status.replicas(),
                        status.selector(),
                        status.version(),
                        status.clientEndpoints(),
                        status.binding(),
                        status.members(),
                        status.conditions(),
                        status.tls(),
                        status.readyOfDesired(),
                        status.backup(),
                        status.image(),
                        status.replaced(),
                        status.featureLevel(),
                        Stream.concat(of(status), warning.stream()).toList(),
                        status.tolerance(),
                        status.operatorLease(),
                        status.claimPolicy(),
                        status.access(),
                        status.restore());
    }

    public static Stream<ProblemStatus> of(@Nullable EnsembleStatus status) {
        return status == null || status.problems() == null ? Stream.empty() : status.problems().stream();
    }

    /** Decodes a stored problem. Its code may be a {@link Code}, a {@link Reason}, both or neither. */
    public static Stream<Enum<?>> causes(ProblemStatus problem) {
        return Stream.<Enum<?>>concat(Arrays.stream(Code.values()), Arrays.stream(Reason.values()))
                .filter(cause -> cause.name().equals(problem.code()));
    }

    private static List<String> identity(ProblemStatus problem) {
        return List.of(problem.code(), String.valueOf(problem.tenant()), String.valueOf(problem.limit()));
    }
}
