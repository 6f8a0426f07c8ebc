package dev.quorate.operator.status;

import dev.quorate.crds.Condition;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Severity;
import dev.quorate.operator.plan.storage.VolumeRules;
import java.time.Duration;
import java.time.Instant;
import java.time.format.DateTimeParseException;
import java.util.List;
import java.util.Optional;

/**
 * Decides when an Ensemble has kstatus's condition Stalled, on which Flux and Helm stop waiting and fail. A fault that
 * another controller may still repair must last for a while first.
 */
public final class StalledCondition {
    public static final String TYPE = "Stalled";

    /** The time that another controller gets to create a Secret, or to delete an object that is in the way. */
    private static final Duration OBJECT_GRACE = Duration.ofMinutes(1);

    /** The time that members get to report the space which a finished change has given them. */
    private static final Duration REPORT_GRACE = Duration.ofMillis(ObservedState.REPORT_MAX_AGE_MS);

    private StalledCondition() {}

    /**
     * Returns the first problem that only a person can resolve.
     *
     * @param conditions the other conditions of the new status
     */
    static Optional<Problem> cause(
            ObservedState observed, List<Problem> problems, List<Condition> conditions, Instant now) {
        Duration broken = brokenFor(conditions, now);
        return problems.stream()
                .filter(problem -> problem.severity() == Severity.NEEDS_ACTION || problem.severity() == Severity.BROKEN)
                .filter(problem -> grace(observed, problem, conditions, now)
                        .filter(grace -> broken.compareTo(grace) >= 0)
                        .isPresent())
                .findFirst();
    }

    /** Returns how long a fault may last, or empty if the operator or cert-manager may be repairing it. */
    private static Optional<Duration> grace(
            ObservedState observed, Problem fault, List<Condition> conditions, Instant now) {
        Duration nodeGrace = Duration.ofSeconds(observed.spec().readyTimeoutSeconds());
        // An autoscaler may add a node, and a node may come back.
        boolean awaitsNode = observed.pods().values().stream()
                .anyMatch(pod -> pod.node() == null || observed.planningInputs().isNodeNotReady(pod.id()));
        boolean idle = !isTrue(conditions, "Progressing");
        return switch (fault.reason()) {
            case ForeignObject, AuthSecretUnusable, CertificateUnusable, RestoreFailed, StepFailed ->
                Optional.of(OBJECT_GRACE);
            // The kubelet retries a failed pull.
            case RollHalted -> Optional.of(awaitsNode ? nodeGrace : OBJECT_GRACE);
            case QuorumLost ->
                Optional.of(awaitsNode ? nodeGrace : Duration.ZERO).filter(grace -> idle);
            case PodTrouble, OldProcessMayRun, MemberStaysOut, ClaimLost, ClaimTerminating ->
                Optional.of(nodeGrace).filter(grace -> idle);
            case WaitingForClients -> Optional.of(nodeGrace);
            // These last while the operator applies the change that repairs them.
            case DiskShort ->
                Optional.of(Duration.ZERO)
                        .filter(grace -> isUnrepaired(conditions, now)
                                || VolumeRules.overdue(observed).isPresent());
            case TreeFull -> Optional.of(Duration.ZERO).filter(grace -> isUnrepaired(conditions, now));
            case CertificateExpiring -> Optional.empty();
            default -> Optional.of(Duration.ZERO);
        };
    }

    /** Whether the operator has been idle since the fault began, or for long enough after its last change. */
    private static boolean isUnrepaired(List<Condition> conditions, Instant now) {
        return conditions.stream()
                .filter(condition ->
                        condition.type().equals("Progressing") && condition.status() != Condition.Status.True)
                .map(idle -> age(idle, now))
                .anyMatch(idleFor ->
                        idleFor.compareTo(REPORT_GRACE) >= 0 || idleFor.compareTo(brokenFor(conditions, now)) >= 0);
    }

    private static boolean isTrue(List<Condition> conditions, String type) {
        return conditions.stream().anyMatch(each -> each.type().equals(type) && each.status() == Condition.Status.True);
    }

    /** Ready is also False during a long update, and Degraded is also True after a failed backup. So both count. */
    private static Duration brokenFor(List<Condition> conditions, Instant now) {
        return conditions.stream()
                .filter(condition ->
                        condition.type().equals("Ready") || condition.type().equals("Degraded"))
                .map(condition -> age(condition, now))
                .min(Duration::compareTo)
                .orElse(Duration.ZERO);
    }

    private static Duration age(Condition condition, Instant now) {
        try {
            Duration age = Duration.between(Instant.parse(condition.lastTransitionTime()), now);
            return age.isNegative() ? Duration.ZERO : age;
        } catch (DateTimeParseException edited) {
            return Duration.ZERO;
        }
    }
}
