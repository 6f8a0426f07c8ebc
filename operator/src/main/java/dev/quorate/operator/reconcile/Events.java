package dev.quorate.operator.reconcile;

import dev.quorate.crds.Condition;
import dev.quorate.crds.Condition.Status;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.ProblemStatus;
import dev.quorate.operator.desired.config.InputHash;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.state.Problem.Severity;
import dev.quorate.operator.plan.step.StepReason;
import dev.quorate.operator.status.ProblemStatuses;
import dev.quorate.operator.status.StalledCondition;
import dev.quorate.operator.status.StatusReason;
import io.fabric8.kubernetes.api.model.Event;
import io.fabric8.kubernetes.api.model.EventBuilder;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Publishes condition transitions as Kubernetes Events. An Event with the same message increments the count of the
 * existing one, so that none overwrites the history. A failure to write an Event is only logged.
 */
public final class Events {
    private static final String NORMAL = "Normal";
    private static final String WARNING = "Warning";
    private static final Logger LOG = LoggerFactory.getLogger(Events.class);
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

    private final KubernetesClient client;

    public Events(KubernetesClient client) {
        this.client = client;
    }

    /** Writes an Event for each condition whose status or reason has changed, a new problem, and a raised feature level. */
    void publishTransitions(Ensemble ensemble, @Nullable EnsembleStatus before, EnsembleStatus after, Instant now) {
        for (Condition condition : transitions(before, after)) {
            write(ensemble, type(condition, isDegraded(after)), condition, now);
        }
        for (ProblemStatus problem : ProblemStatuses.begun(before, after)) {
            warn(ensemble, problem, now);
        }
        levelRaise(before, after).ifPresent(message -> inform(ensemble, StepReason.RaiseLevel.name(), message, now));
    }

    void warn(Ensemble ensemble, ProblemStatus problem, Instant now) {
        write(event(ensemble, WARNING, problem.code(), problem.message() + ". " + problem.nextStep(), now));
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
                    && (type(condition, isDegraded(after)).equals(NORMAL) || warned.add(condition.reason()))) {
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

    /** Writes a Normal Event for a condition of any kind of resource. */
    public void inform(HasMetadata subject, Condition condition, Instant now) {
        write(subject, NORMAL, condition, now);
    }

    /** Writes a Normal Event that is no transition of a condition. */
    public void inform(HasMetadata subject, String reason, String message, Instant now) {
        write(event(subject, NORMAL, reason, message, now));
    }

    /** Writes a Warning that is no transition of a condition. */
    public void warn(HasMetadata subject, String reason, String message, Instant now) {
        write(event(subject, WARNING, reason, message, now));
    }

    /** Writes a Warning for a condition of any kind of resource. */
    public void warn(HasMetadata subject, Condition condition, Instant now) {
        write(subject, WARNING, condition, now);
    }

    private void write(HasMetadata subject, String type, Condition condition, Instant now) {
        String message = condition.type() + " is " + condition.status() + ": " + condition.message();
        write(event(subject, type, condition.reason(), message, now));
    }

    private void write(Event event) {
        try {
            var resource = client.v1()
                    .events()
                    .inNamespace(event.getMetadata().getNamespace())
                    .withName(event.getMetadata().getName());
            try {
                client.resource(event).create();
            } catch (KubernetesClientException e) {
                if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                    throw e;
                }
                resource.edit(old -> new EventBuilder(old)
                        .withCount(old.getCount() == null ? 2 : old.getCount() + 1)
                        .withLastTimestamp(event.getLastTimestamp())
                        .build());
            }
        } catch (KubernetesClientException e) {
            LOG.warn(
                    "Failed to write Event {} for {} {}: {}",
                    event.getReason(),
                    event.getInvolvedObject().getKind(),
                    event.getInvolvedObject().getName(),
                    e.getMessage());
        }
    }

    static Event event(HasMetadata subject, String type, String reason, String message, Instant now) {
        String key = InputHash.ofText(subject.getMetadata().getUid() + type + reason + message);
        return new EventBuilder()
                .withNewMetadata()
                .withName(subject.getMetadata().getName() + "." + key)
                .withNamespace(subject.getMetadata().getNamespace())
                .endMetadata()
                .withType(type)
                .withReason(reason)
                .withMessage(message)
                .withCount(1)
                .withFirstTimestamp(now.toString())
                .withLastTimestamp(now.toString())
                .withNewSource()
                .withComponent("quorate-operator")
                .endSource()
                .withReportingComponent("quorate.dev/operator")
                .withReportingInstance("quorate-operator")
                .withAction("Report")
                .withNewInvolvedObject()
                .withApiVersion(subject.getApiVersion())
                .withKind(subject.getKind())
                .withName(subject.getMetadata().getName())
                .withNamespace(subject.getMetadata().getNamespace())
                .withUid(subject.getMetadata().getUid())
                .endInvolvedObject()
                .build();
    }

    /** Returns the Event type. Warnings often page someone, so requested changes and expected waits are Normal. */
    static String type(Condition condition, boolean degraded) {
        boolean expected = EXPECTED_REASONS.contains(condition.reason())
                || (!degraded && AMBIGUOUS_REASONS.contains(condition.reason()));
        return isHealthy(condition) || expected ? NORMAL : WARNING;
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
