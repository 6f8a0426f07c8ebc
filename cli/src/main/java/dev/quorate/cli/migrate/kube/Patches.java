package dev.quorate.cli.migrate.kube;

import com.fasterxml.jackson.databind.ObjectMapper;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Service;
import io.fabric8.kubernetes.api.model.ServiceBuilder;
import io.fabric8.kubernetes.api.model.ServiceSpec;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.dsl.Resource;
import io.fabric8.kubernetes.client.dsl.base.PatchContext;
import io.fabric8.kubernetes.client.dsl.base.PatchType;
import java.util.List;
import java.util.Map;

/**
 * Sends a migration's patches and server-side applies to Kubernetes. A patch changes single fields of an object that
 * has another owner, and leaves the rest alone.
 */
final class Patches {
    static final String MANAGER = "quorate-migration";

    private static final ObjectMapper MAPPER = new ObjectMapper();

    private Patches() {}

    /** Sends a JSON merge patch, in which null removes a field. */
    static <T> T merge(Resource<T> resource, Map<String, ?> changes) {
        return resource.patch(PatchContext.of(PatchType.JSON_MERGE), json(changes));
    }

    static String json(Map<String, ?> changes) {
        return MAPPER.valueToTree(changes).toString();
    }

    /** Replaces a Service's selector and ports as a whole, with one request. */
    static void route(KubernetesClient client, String service, ServiceSpec spec) {
        List<Map<String, Object>> operations = List.of(
                Map.of("op", "add", "path", "/spec/selector", "value", spec.getSelector()),
                Map.of("op", "add", "path", "/spec/ports", "value", spec.getPorts()),
                Map.of(
                        "op",
                        "add",
                        "path",
                        "/spec/publishNotReadyAddresses",
                        "value",
                        Boolean.TRUE.equals(spec.getPublishNotReadyAddresses())));
        // With an item at hand, the library does not read the object first.
        Service item = new ServiceBuilder()
                .withNewMetadata()
                .withName(service)
                .endMetadata()
                .build();
        client.resource(item)
                .patch(
                        PatchContext.of(PatchType.JSON),
                        MAPPER.valueToTree(operations).toString());
    }

    /** Creates or updates an object. Unlike a plain create, this can be granted for one name. */
    static <T extends HasMetadata> T apply(KubernetesClient client, T object) {
        return client.resource(object).fieldManager(MANAGER).forceConflicts().serverSideApply();
    }
}
