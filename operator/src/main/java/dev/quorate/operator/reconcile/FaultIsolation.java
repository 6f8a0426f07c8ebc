package dev.quorate.operator.reconcile;

import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.crds.Condition;
import dev.quorate.crds.Condition.Status;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleStatus;
import dev.quorate.crds.QuorateResource;
import dev.quorate.operator.act.Actuator;
import dev.quorate.operator.execute.ClusterApi;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.status.ProblemStatuses;
import dev.quorate.operator.status.StalledCondition;
import dev.quorate.operator.status.StatusReason;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import io.javaoperatorsdk.operator.api.reconciler.Context;
import io.javaoperatorsdk.operator.api.reconciler.UpdateControl;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Wraps the reconciliation of a custom resource. If the resource cannot be decoded or its reconciliation
 * fails repeatedly, this class writes the cause to its conditions and an Event, so that it does not keep a healthy
 * status. The kind's status must have {@code observedGeneration} and {@code conditions}.
 *
 * @param <P> the kind of resource
 */
public final class FaultIsolation<P extends QuorateResource<?, ?>> {
    /** A resource with an undecodable spec is visited this often, so that the error metric keeps rising. */
    private static final Duration REVISIT = Duration.ofSeconds(30);

    private static final Duration CACHE_DELAY = Duration.ofMillis(100);
    private static final long RECHECK_MS = 1_000;
    private static final Logger LOG = LoggerFactory.getLogger(FaultIsolation.class);

    private final KubernetesClient client;
    private final Events events;
    private final OperatorMetrics metrics;
    private final Map<String, Status> failedConditions;
    private final Consumer<P> onFault;

    /**
     * @param failedConditions the conditions of a failed resource, by type; they must include Ready, and the
     *     reconciler must write or {@linkplain #replaceReport remove} them all when it succeeds. Stalled applies only
     *     to a spec that cannot be decoded
     * @param onFault drops what the operator still exports about the resource
     */
    public FaultIsolation(
            KubernetesClient client,
            OperatorMetrics metrics,
            Map<String, Status> failedConditions,
            Consumer<P> onFault) {
        this.client = client;
        this.events = new Events(client);
        this.metrics = metrics;
        this.failedConditions = new TreeMap<>(failedConditions);
        this.onFault = onFault;
    }

    /** Runs a reconciliation if the resource was decoded. Its exceptions are rethrown, so that it is retried. */
    public UpdateControl<P> run(P resource, Context<P> context, Supplier<UpdateControl<P>> reconciliation) {
        try {
            if (resource.statusError().isPresent()) {
                discardStatus(resource, resource.statusError().get());
                return UpdateControl.<P>noUpdate().rescheduleAfter(CACHE_DELAY);
            }
            if (resource.getSpec() == null) {
                metrics.onReconciliationFailed();
                report(
                        resource,
                        Problem.Reason.InvalidSpec.name(),
                        "The operator cannot read " + name(resource) + ", and changes nothing until it is corrected: "
                                + resource.specError().orElse("spec is missing"));
                return UpdateControl.<P>noUpdate().rescheduleAfter(REVISIT);
            }
            UpdateControl<P> result = reconciliation.get();
            return context.getRetryInfo().isPresent() ? recheckSoon(result) : result;
        } catch (RuntimeException e) {
            metrics.onReconciliationFailed();
            // The first failure may come from a stale cache.
            if (context.getRetryInfo().isPresent()) {
                describe(e)
                        .ifPresent(cause -> report(
                                resource,
                                StatusReason.ReconcileFailed.name(),
                                "The operator cannot reconcile " + name(resource) + ", and keeps trying. " + cause));
            }
            throw e;
        }
    }

    /**
     * The failed attempt may have written a status and lost the response. A retry whose cache lacks that status leaves
     * it in place, and its event triggers no reconciliation.
     */
    private UpdateControl<P> recheckSoon(UpdateControl<P> result) {
        return result.getScheduleDelay()
                .map(delayMs -> result.rescheduleAfter(Math.min(delayMs, RECHECK_MS)))
                .orElse(result);
    }

    /**
     * Returns the cause of a failure, or empty if it is already reported or says nothing about this resource. The text
     * of an unexpected exception is left out, because it may quote a Secret.
     */
    private static Optional<String> describe(RuntimeException failure) {
        if (failure instanceof ReportedFailureException
                || Thread.currentThread().isInterrupted()) {
            return Optional.empty();
        }
        if (failure instanceof UnreadableObjectException) {
            return Optional.ofNullable(failure.getMessage());
        }
        if (failure instanceof KubernetesClientException call
                && !(call.getCause() instanceof JsonProcessingException)) {
            return ClusterApi.isRefusal(call)
                    ? Optional.of("The API server refused a request: "
                            + (call.getStatus() == null
                                    ? call.getCode()
                                    : call.getStatus().getMessage()))
                    : Optional.empty();
        }
        return Optional.of("It failed with " + failure.getClass().getSimpleName() + "; see the operator's log");
    }

    /** Another writer has damaged the status. The operator bases no decision on it, so it is rewritten. */
    private void discardStatus(P resource, String error) {
        patchStatus(resource, JsonNodeFactory.instance.nullNode());
        LOG.warn("Discarded the status of {}, which cannot be read: {}", name(resource), error);
    }

    private void report(P resource, String reason, String message) {
        onFault.accept(resource);
        Instant now = Instant.now().truncatedTo(ChronoUnit.SECONDS);
        long generation = resource.getMetadata().getGeneration();
        Map<String, Condition> before = conditions(resource);
        var after = new LinkedHashMap<>(before);
        var failed = new TreeMap<>(failedConditions);
        if (resource.getSpec() != null && failed.remove(StalledCondition.TYPE) != null) {
            after.remove(StalledCondition.TYPE); // A retry may succeed.
        }
        failed.forEach((type, status) -> {
            Condition old = before.get(type);
            String since = old != null && old.status() == status ? old.lastTransitionTime() : now.toString();
            after.put(type, new Condition(type, status, reason, message, since, generation));
        });
        if (after.equals(before)) {
            return;
        }
        LOG.warn("{}", message);
        ObjectNode status = JsonNodeFactory.instance.objectNode().put("observedGeneration", generation);
        status.set("conditions", convert(after.values(), JsonNode.class));
        if (resource instanceof Ensemble) {
            status.set("problems", convert(List.of(ProblemStatuses.ofReason(reason, false, message)), JsonNode.class));
        }
        try {
            patchStatus(resource, status);
        } catch (KubernetesClientException e) {
            LOG.warn("Failed to write the status of {}: {}", name(resource), e.getMessage());
        }
        events.warn(resource, Objects.requireNonNull(after.get("Ready")), now);
    }

    /** A server-side apply does not remove a condition or problem that this class has written with a merge patch. */
    void replaceReport(P resource, EnsembleStatus status) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.set("conditions", convert(status.conditions(), JsonNode.class));
        patch.set("problems", status.problems() == null ? null : convert(status.problems(), JsonNode.class));
        patchStatus(resource, patch);
    }

    private Map<String, Condition> conditions(P resource) {
        var conditions = new LinkedHashMap<String, Condition>();
        if (resource.getStatus() != null) {
            for (JsonNode json : convert(resource.getStatus(), JsonNode.class).path("conditions")) {
                Condition condition = convert(json, Condition.class);
                conditions.put(condition.type(), condition);
            }
        }
        return conditions;
    }

    private <T> T convert(Object value, Class<T> type) {
        return client.getKubernetesSerialization().convertValue(value, type);
    }

    private void patchStatus(P resource, JsonNode status) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        patch.set("status", status);
        PatchContext merge = new PatchContext.Builder()
                .withPatchType(PatchType.JSON_MERGE)
                .withFieldManager(Actuator.FIELD_MANAGER)
                .build();
        StatusWrites.write(client, resource, version -> {
            patch.putObject("metadata").put("resourceVersion", version);
            return client.resource(resource).subresource("status").patch(merge, patch.toString());
        });
    }

    private static String name(QuorateResource<?, ?> resource) {
        return resource.getKind() + " " + resource.getMetadata().getNamespace() + "/"
                + resource.getMetadata().getName();
    }
}
