package dev.quorate.operator.act;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.crds.Ensemble;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.NamespacedKubernetesClient;
import io.fabric8.kubernetes.client.RequestConfigBuilder;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.net.HttpURLConnection;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** API server calls that several steps share. */
final class ApiCalls {
    /** The HTTP status of an object that is well-formed but invalid. */
    static final int UNPROCESSABLE = 422;

    private final KubernetesClient client;
    private final ObjectMapper mapper = new ObjectMapper();

    ApiCalls(KubernetesClient client) {
        this.client = client;
    }

    KubernetesClient client() {
        return client;
    }

    /**
     * Makes a call without retries. The client would otherwise treat a refusal such as 429 as overload and retry it.
     */
    <T> T noRetries(Function<KubernetesClient, T> call) {
        var noRetries = new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                .withRequestRetryBackoffLimit(0)
                .build();
        return client.adapt(NamespacedKubernetesClient.class)
                .withRequestConfig(noRetries)
                .call(call::apply);
    }

    /**
     * Reads the live Ensemble.
     *
     * @throws StaleViewException if it was deleted or replaced, so that nothing may be started for it
     */
    Ensemble liveEnsemble(ResourceNames names, Owner owner) {
        Ensemble ensemble = client.resources(Ensemble.class)
                .inNamespace(names.namespace())
                .withName(names.ensemble())
                .get();
        if (ensemble == null
                || !ensemble.getMetadata().getUid().equals(owner.uid())
                || ensemble.getMetadata().getDeletionTimestamp() != null) {
            throw new StaleViewException("Ensemble " + names.ensemble() + " was deleted");
        }
        return ensemble;
    }

    /** Like {@link #liveEnsemble}, for a step that {@code claimPolicy: Delete} alone allows. */
    Ensemble liveEnsembleThatDeletesPvcs(ResourceNames names, Owner owner) {
        Ensemble ensemble = liveEnsemble(names, owner);
        if (ensemble.getSpec() == null || ensemble.getSpec().storage().claimPolicy() != ClaimPolicy.Delete) {
            throw new StaleViewException("spec.storage.claimPolicy is no longer Delete");
        }
        return ensemble;
    }

    /** Lists the live PVCs of an ensemble's current and former members. */
    List<PersistentVolumeClaim> livePvcs(ResourceNames names) {
        return client
                .persistentVolumeClaims()
                .inNamespace(names.namespace())
                .withLabel(Labels.ENSEMBLE, names.ensemble())
                .list()
                .getItems()
                .stream()
                .filter(pvc -> Labels.memberId(pvc, names::pvc).isPresent())
                .toList();
    }

    /** Lists the live Pods of an ensemble's current and former members. */
    List<Pod> livePods(ResourceNames names) {
        return client
                .pods()
                .inNamespace(names.namespace())
                .withLabel(Labels.ENSEMBLE, names.ensemble())
                .list()
                .getItems()
                .stream()
                .filter(pod -> Labels.memberId(pod, names::pod).isPresent())
                .toList();
    }

    /** Patches a PVC and returns the result, or empty if the PVC does not exist. */
    Optional<PersistentVolumeClaim> patchPvc(ResourceNames names, String pvc, ObjectNode patch) {
        return ignoreNotFound(() -> client.persistentVolumeClaims()
                .inNamespace(names.namespace())
                .withName(pvc)
                .patch(merge(Actuator.FIELD_MANAGER), patch.toString()));
    }

    /** Annotates the Ensemble, unless another one has taken its name. */
    boolean annotateEnsemble(Map<String, String> annotations, ResourceNames names, Owner owner) {
        ObjectNode patch = mapper.createObjectNode();
        metadata(patch).put("uid", owner.uid()).set("annotations", mapper.valueToTree(annotations));
        client.resources(Ensemble.class)
                .inNamespace(names.namespace())
                .withName(names.ensemble())
                .patch(merge(Actuator.FIELD_MANAGER), patch.toString());
        return true;
    }

    /** Runs a patch, and returns empty if the object does not exist. */
    static <T> Optional<T> ignoreNotFound(Supplier<@Nullable T> patch) {
        try {
            return Optional.ofNullable(patch.get());
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /**
     * Creates an object, and returns false if it exists. An earlier attempt may have created it, and the next
     * reconciliation checks its owner.
     */
    boolean create(HasMetadata object) {
        try {
            client.resource(object).create();
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_CONFLICT) {
                throw e;
            }
            return false;
        }
    }

    /** Returns whether the API server rejected an object, so that an immediate retry would fail too. */
    static boolean isRefusal(KubernetesClientException e) {
        return e.getCode() == HttpURLConnection.HTTP_BAD_REQUEST
                || e.getCode() == HttpURLConnection.HTTP_FORBIDDEN
                || e.getCode() == UNPROCESSABLE;
    }

    ObjectNode annotationPatch(String key, @Nullable String value) {
        ObjectNode patch = mapper.createObjectNode();
        metadata(patch).withObjectProperty("annotations").put(key, value);
        return patch;
    }

    /** Returns a patch that sets a resource request of a PVC. */
    ObjectNode resourceRequestPatch(String resource, String quantity) {
        ObjectNode patch = mapper.createObjectNode();
        patch.withObjectProperty("spec")
                .withObjectProperty("resources")
                .withObjectProperty("requests")
                .put(resource, quantity);
        return patch;
    }

    static ObjectNode metadata(ObjectNode patch) {
        return patch.withObjectProperty("metadata");
    }

    static PatchContext merge(String manager) {
        return new PatchContext.Builder()
                .withPatchType(PatchType.JSON_MERGE)
                .withFieldManager(manager)
                .build();
    }

    static @Nullable String annotation(HasMetadata object, String key) {
        Map<String, String> annotations = object.getMetadata().getAnnotations();
        return annotations == null ? null : annotations.get(key);
    }
}
