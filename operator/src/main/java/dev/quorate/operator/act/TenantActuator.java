package dev.quorate.operator.act;

import com.fasterxml.jackson.databind.node.JsonNodeFactory;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.EnsembleTenant;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.tenant.TenantSecret;
import dev.quorate.operator.execute.ClusterApi;
import dev.quorate.operator.execute.StaleViewException;
import dev.quorate.operator.execute.StepRefusedException;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.tenant.TenantState;
import dev.quorate.operator.plan.tenant.TenantStep;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Performs one step for an EnsembleTenant. Every write names the version on which the step was planned. */
public final class TenantActuator {
    /** The listing on which a step was planned, and the members from which it came. */
    public record Members(TenantCommands commands, TenantCommands.Listed listed) {}

    private final KubernetesClient client;
    private final EnsembleTenant resource;
    private final @Nullable Ensemble ensemble;
    private final @Nullable Members members;

    /** The Ensemble and the members may be null only if the step does not need them. */
    public TenantActuator(
            KubernetesClient client, EnsembleTenant resource, @Nullable Ensemble ensemble, @Nullable Members members) {
        this.client = client;
        this.resource = resource;
        this.ensemble = ensemble;
        this.members = members;
    }

    /** Returns a random password. */
    public static String newPassword() {
        return Actuator.randomSecret();
    }

    /**
     * @throws StaleViewException if something has changed since the step was planned
     * @throws StepRefusedException if the ensemble or the API server refuses the step
     */
    public void perform(TenantStep step, TenantState state) {
        try {
            requireCurrentResource();
            switch (step) {
                case TenantStep.Report report -> throw new IllegalArgumentException("A report changes nothing");
                case TenantStep.RecordNamespace record ->
                    annotate(client, Objects.requireNonNull(ensemble), record.annotations());
                case TenantStep.AddFinalizer add -> setFinalizers(Stream.of(Labels.DELETE_DATA));
                case TenantStep.RemoveFinalizer remove -> setFinalizers(Stream.empty());
                case TenantStep.SkipDeletion skip -> setFinalizers(Stream.empty());
                case TenantStep.DeleteData delete ->
                    members().commands.deleteData(state.name().user(), members().listed);
                case TenantStep.SetTenant set -> members().commands.set(set.tenant(), members().listed);
                case TenantStep.WriteSecret write -> write(write.secret());
                case TenantStep.DeleteCopiedSecret(TenantSecret copied) ->
                    client.resource(copied.secret())
                            .lockResourceVersion(version(copied.secret()))
                            .delete();
                case TenantStep.IssuePassword issue -> {
                    members().commands.set(issue.tenant(), members().listed);
                    write(issue.secret());
                }
            }
        } catch (KubernetesClientException e) {
            if (e.getCode() == HttpURLConnection.HTTP_CONFLICT || e.getCode() == HttpURLConnection.HTTP_NOT_FOUND) {
                throw new StaleViewException("An object was changed or deleted concurrently");
            }
            if (ClusterApi.isRefusal(e) && e.getStatus() != null) {
                throw new StepRefusedException(
                        Problem.Reason.FieldHeld,
                        "The API server refused a request: " + e.getStatus().getMessage());
            }
            throw e;
        }
    }

    private Members members() {
        return Objects.requireNonNull(members);
    }

    /** The resource comes from a cache. One that is already deleted must not get its access back. */
    private void requireCurrentResource() {
        EnsembleTenant live = client.resource(resource).get();
        if (live == null || !version(live).equals(version(resource))) {
            throw new StaleViewException("The EnsembleTenant has changed");
        }
    }

    /**
     * Adds annotations to an Ensemble.
     *
     * @throws StaleViewException if it has changed since it was read
     */
    public static void annotate(KubernetesClient client, Ensemble target, Map<String, String> annotations) {
        ObjectNode patch = patchOf(target);
        annotations.forEach(ApiCalls.metadata(patch).putObject("annotations")::put);
        try {
            client.resource(target).patch(ApiCalls.merge(Actuator.FIELD_MANAGER), patch.toString());
        } catch (KubernetesClientException e) {
            throw e.getCode() == HttpURLConnection.HTTP_CONFLICT
                    ? new StaleViewException("The Ensemble has changed")
                    : e;
        }
    }

    private void setFinalizers(Stream<String> own) {
        List<String> finalizers = Stream.concat(
                        resource.getMetadata().getFinalizers().stream()
                                .filter(name -> !name.equals(Labels.DELETE_DATA)),
                        own)
                .toList();
        ObjectNode patch = patchOf(resource);
        finalizers.forEach(ApiCalls.metadata(patch).putArray("finalizers")::add);
        client.resource(resource).patch(ApiCalls.merge(Actuator.FIELD_MANAGER), patch.toString());
    }

    private static ObjectNode patchOf(HasMetadata object) {
        ObjectNode patch = JsonNodeFactory.instance.objectNode();
        ApiCalls.metadata(patch).put("resourceVersion", version(object));
        return patch;
    }

    private static String version(HasMetadata object) {
        return object.getMetadata().getResourceVersion();
    }

    private void write(TenantSecret wanted) {
        Secret secret = wanted.secret();
        var stored = new TenantSecret(
                secret.getMetadata().getResourceVersion() == null
                        ? client.resource(secret).create()
                        : client.resource(secret)
                                .lockResourceVersion(version(secret))
                                .update());
        if (!stored.data().entrySet().containsAll(wanted.data().entrySet())
                || version(stored.secret()).equals(secret.getMetadata().getResourceVersion())) {
            throw new StepRefusedException(
                    Problem.Reason.FieldHeld,
                    "Another writer, such as an admission policy, overrides the contents of " + wanted);
        }
    }
}
