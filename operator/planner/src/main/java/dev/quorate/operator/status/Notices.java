package dev.quorate.operator.status;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Condition.Status;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.ProblemStatus;
import dev.quorate.crds.RestoreStatus;
import dev.quorate.operator.desired.config.ServerConfig;
import dev.quorate.operator.desired.network.NetworkPolicies;
import dev.quorate.operator.plan.objects.DefaultPolicy;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.state.Problem.Severity;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.StepReason;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Decides which Events an Ensemble gets, and which of them are Warnings. */
public final class Notices {
    private static final Set<String> EXPECTED_REASONS = Stream.concat(
                    Stream.of(Reason.values()).filter(reason -> reason.severity() == Severity.PLANNED),
                    Stream.of(
                            Reason.MaintenanceWindow,
                            Reason.UpgradePending,
                            Reason.AddressesChanging,
                            Reason.Hibernating,
                            Reason.Hibernated,
                            Reason.LevelSettling,
                            Reason.LeaderNotPreferred,
                            Reason.LevelHeld,
                            Reason.CaOverlap))
            .map(Reason::name)
            .collect(Collectors.toUnmodifiableSet());

    /** Reasons that also occur in a healthy bootstrap or hand-over. Degraded tells whether they are a fault. */
    private static final Set<String> AMBIGUOUS_REASONS = Set.of(
            Reason.MemberNotReady.name(),
            StatusReason.NoQuorum.name(),
            StatusReason.NoReadyPod.name(),
            StatusReason.NoContact.name());

    private Notices() {}

    /**
     * Returns one for each condition whose status or reason has changed, each new problem, and a raised feature level.
     *
     * @param published those that the same reconciliation has written. A condition does not repeat their reason
     */
    public static List<Notice> between(@Nullable EnsembleStatus before, EnsembleStatus after, List<Notice> published) {
        var notices = new ArrayList<Notice>();
        for (Condition condition : transitions(before, after)) {
            if (published.stream().noneMatch(notice -> notice.reason().equals(condition.reason()))
                    && !repeatsEndedRestore(condition, after)) {
                notices.add(
                        new Notice(isWarning(condition, isDegraded(after)), condition.reason(), message(condition)));
            }
        }
        ProblemStatuses.begun(before, after).forEach(problem -> notices.add(of(problem)));
        levelRaise(before, after)
                .ifPresent(message -> notices.add(new Notice(false, StepReason.RaiseLevel.name(), message)));
        return notices;
    }

    /** Ready is False again whenever a failed request returns to the spec, but its end has had its Event. */
    private static boolean repeatsEndedRestore(Condition condition, EnsembleStatus status) {
        return condition.reason().equals(Reason.RestoreFailed.name())
                && status.restore() != null
                && status.restore().phase() != RestoreStatus.Phase.Running;
    }

    public static String message(Condition condition) {
        return condition.type() + " is " + condition.status() + ": " + condition.message();
    }

    public static Notice of(ProblemStatus problem) {
        return new Notice(true, problem.code(), problem.message() + ". " + problem.nextStep());
    }

    /** Returns the notice for the end of a restore. */
    public static Notice of(RestoreStatus end) {
        String restore = "The restore of " + end.file()
                + (end.requestedAt() == null ? "" : ", requested at " + end.requestedAt() + ",");
        String cause = ". " + end.message();
        return switch (end.phase()) {
            case Succeeded -> new Notice(false, StatusReason.Restored.name(), restore + " has succeeded" + cause);
            case Failed -> new Notice(true, Reason.RestoreFailed.name(), restore + " has failed" + cause);
            case Withdrawn ->
                new Notice(true, StatusReason.RestoreWithdrawn.name(), restore + " was withdrawn" + cause);
            case Ignored -> new Notice(true, Reason.RestoreIgnored.name(), restore + " is ignored" + cause);
            case Running -> throw new IllegalArgumentException("The restore has not ended");
        };
    }

    /** Returns the notice for a step that has been performed, if it takes a port from callers who may rely on it. */
    public static Optional<Notice> of(ObservedState observed, Step step) {
        String name = observed.names().defaultNetworkPolicy();
        boolean narrows = step instanceof Step.ApplyObjects apply
                && DefaultPolicy.live(observed).filter(NetworkPolicies::isOpen).isPresent()
                && apply.objects().stream()
                        .anyMatch(object -> object instanceof NetworkPolicy policy
                                && policy.getMetadata().getName().equals(name)
                                && !NetworkPolicies.isOpen(policy));
        return narrows
                ? DefaultPolicy.other(observed)
                        .map(other -> new Notice(
                                true,
                                StatusReason.PolicyNarrowed.name(),
                                "NetworkPolicy " + other + " now selects the members, so " + name
                                        + " no longer opens any port to everyone. Prometheus needs a rule for port "
                                        + ServerConfig.ADMIN_PORT + " in " + other
                                        + ", and so do the callers of sidecars"))
                : Optional.empty();
    }

    /** A fault changes several conditions at once. Only the first of them with each reason gives a Warning. */
    static List<Condition> transitions(@Nullable EnsembleStatus before, EnsembleStatus after) {
        var published = new ArrayList<Condition>();
        var warned = new HashSet<String>();
        for (Condition condition : after.conditions()) {
            Optional<Condition> old = Stream.ofNullable(before)
                    .flatMap(status -> status.conditions().stream())
                    .filter(other -> other.type().equals(condition.type()))
                    .findFirst();
            if (shouldPublish(old, condition)
                    && (!isWarning(condition, isDegraded(after)) || warned.add(condition.reason()))) {
                published.add(condition);
            }
        }
        return published;
    }

    static Optional<String> levelRaise(@Nullable EnsembleStatus before, EnsembleStatus after) {
        Integer from = before == null ? null : before.featureLevel();
        Integer to = after.featureLevel();
        return from == null || to == null || to <= from
                ? Optional.empty()
                : Optional.of("The feature level has risen from " + from + " to " + to
                        + ". This cannot be undone, and a release that lacks it can no longer run the ensemble");
    }

    private static boolean shouldPublish(Optional<Condition> old, Condition condition) {
        // The reason of Progressing changes with every step, and the log has the steps. Only its end is published.
        boolean inProgress = condition.type().equals("Progressing") && condition.status() == Status.True;
        // Available is not published until it becomes True, however often its reason changes.
        boolean stillUnavailable = condition.type().equals("Available")
                && condition.status() != Status.True
                && old.filter(before -> before.status() == Status.True).isEmpty();
        // Another condition has already reported the cause of Stalled.
        return !condition.type().equals(StalledCondition.TYPE)
                && !inProgress
                && !stillUnavailable
                && (old.isEmpty()
                        ? condition.status() == Status.True
                        : old.get().status() != condition.status()
                                || !old.get().reason().equals(condition.reason()));
    }

    /** Requested changes and expected waits are Normal. */
    static boolean isWarning(Condition condition, boolean degraded) {
        boolean expected = EXPECTED_REASONS.contains(condition.reason())
                || (!degraded && AMBIGUOUS_REASONS.contains(condition.reason()));
        return !isHealthy(condition) && !expected;
    }

    private static boolean isDegraded(EnsembleStatus status) {
        return status.conditions().stream()
                .anyMatch(condition -> condition.type().equals("Degraded") && condition.status() == Status.True);
    }

    private static boolean isHealthy(Condition condition) {
        return switch (condition.type()) {
            case "Degraded" -> condition.status() == Status.False;
            case "Progressing" -> condition.reason().equals("Settled");
            default -> condition.status() == Status.True;
        };
    }
}
