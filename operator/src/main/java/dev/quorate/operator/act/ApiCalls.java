package dev.quorate.operator.act;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.crds.Ensemble;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.desired.ResourceNames;
import dev.quorate.operator.desired.Owner;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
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

/** The calls of the API server that several steps are made of. */
final class ApiCalls {
    /** What the API server answers to what is well-formed and not allowed. */
    static final int UNPROCESSABLE = 422;

    private final KubernetesClient client;
    private final ObjectMapper mapper = new ObjectMapper();

    ApiCalls(KubernetesClient client) {
        this.client = client;
    }

    KubernetesClient client() {
        return client;
    }

    /** Asks once: a refusal that the client would take for a busy server is an answer, too. */
    <T> T once(Function<KubernetesClient, T> call) {
        var once = new RequestConfigBuilder(client.getConfiguration().getRequestConfig())
                .withRequestRetryBackoffLimit(0).build();
        return client.adapt(NamespacedKubernetesClient.class).withRequestConfig(once).call(call::apply);
    }

    /** The Ensemble as it is now: for one that is gone nothing is started. */
    Ensemble live(ResourceNames names, Owner owner) {
        Ensemble ensemble = client.resources(Ensemble.class).inNamespace(names.namespace())
                .withName(names.ensemble()).get();
        if (ensemble == null || !ensemble.getMetadata().getUid().equals(owner.uid())
                || ensemble.getMetadata().getDeletionTimestamp() != null) {
            throw new StaleViewException("Ensemble " + names.ensemble() + " is not there any more");
        }
        return ensemble;
    }

    /** The claims of an ensemble's members, former ones included, as they are now. */
    List<PersistentVolumeClaim> claims(ResourceNames names) {
        return client.persistentVolumeClaims().inNamespace(names.namespace())
                .withLabel(Labels.ENSEMBLE, names.ensemble()).list().getItems().stream()
                .filter(claim -> Labels.memberId(claim, names::pvc).isPresent()).toList();
    }

    /** The claim as it is then; empty where it is gone. */
    Optional<PersistentVolumeClaim> patchClaim(ResourceNames names, String claim, ObjectNode patch) {
        return unlessGone(() -> client.persistentVolumeClaims().inNamespace(names.namespace()).withName(claim)
                .patch(merge(Actuator.FIELD_MANAGER), patch.toString()));
    }

    /** Something that is gone needs no patch. */
    static <T> Optional<T> unlessGone(Supplier<@Nullable T> patch) {
        try {
            return Optional.ofNullable(patch.get());
        } catch (KubernetesClientException e) {
            if (e.getCode() != HttpURLConnection.HTTP_NOT_FOUND) {
                throw e;
            }
            return Optional.empty();
        }
    }

    /** What exists already was made by an earlier attempt; the next look tells whether it is ours. */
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

    /** Whether the API server does not want such an object, now or later. */
    static boolean isRefusal(KubernetesClientException e) {
        return e.getCode() == HttpURLConnection.HTTP_BAD_REQUEST || e.getCode() == HttpURLConnection.HTTP_FORBIDDEN
                || e.getCode() == UNPROCESSABLE;
    }

    ObjectNode annotations(String key, @Nullable String value) {
        ObjectNode patch = mapper.createObjectNode();
        metadata(patch).withObjectProperty("annotations").put(key, value);
        return patch;
    }

    /** What a claim asks for. */
    ObjectNode request(String resource, String quantity) {
        ObjectNode patch = mapper.createObjectNode();
        patch.withObjectProperty("spec").withObjectProperty("resources").withObjectProperty("requests").put(resource,
                quantity);
        return patch;
    }

    static ObjectNode metadata(ObjectNode patch) {
        return patch.withObjectProperty("metadata");
    }

    static PatchContext merge(String manager) {
        return new PatchContext.Builder().withPatchType(PatchType.JSON_MERGE).withFieldManager(manager).build();
    }

    static @Nullable String annotation(HasMetadata object, String key) {
        Map<String, String> annotations = object.getMetadata().getAnnotations();
        return annotations == null ? null : annotations.get(key);
    }
}
