package dev.quorate.localcluster.apiserver;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.localcluster.apiserver.Resources.Target;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.BigDecimal;

/** Defaulting and validation of PVCs: the default StorageClass, and the limits of resizing. */
final class PvcRules {
    private static final String CLASSES = "storageclasses.storage.k8s.io";
    private static final String CLASS = "storageClassName";
    private static final String DEFAULT = "storageclass.kubernetes.io/is-default-class";

    private PvcRules() {}

    /** Fills in the default class, where the cluster has one. */
    static void complete(ObjectNode pvc, Store store) {
        var spec = pvc.withObjectProperty("spec");
        if (!spec.has(CLASS)) {
            store.list(CLASSES, "").stream()
                    .filter(each -> each.path("metadata")
                            .path("annotations")
                            .path(DEFAULT)
                            .asText()
                            .equals("true"))
                    .findFirst()
                    .ifPresent(each ->
                            spec.put(CLASS, each.path("metadata").path("name").asText()));
        }
    }

    /** Refuses to shrink a PVC, and to expand one that is unbound or whose class forbids it. */
    static void checkUpdate(Target target, JsonNode old, JsonNode changed, Store store) {
        int growth = storage(changed).compareTo(storage(old));
        if (growth < 0) {
            throw ApiException.invalid(
                    target.type(),
                    target.name(),
                    "spec.resources.requests.storage: Forbidden: field can not be less than previous value");
        }
        if (growth > 0 && !old.path("status").path("phase").asText().equals("Bound")) {
            throw ApiException.invalid(
                    target.type(),
                    target.name(),
                    "spec: Forbidden: spec is immutable after creation except resources.requests and "
                            + "volumeAttributesClassName for bound claims");
        }
        if (growth > 0
                && store.get(new Store.Key(
                                CLASSES, "", old.path("spec").path(CLASS).asText()))
                        .filter(each -> each.path("allowVolumeExpansion").asBoolean())
                        .isEmpty()) {
            throw new ApiException(
                    403,
                    "Forbidden",
                    target.type().qualifiedPlural() + " \"" + target.name()
                            + "\" is forbidden: only dynamically provisioned pvc can be resized and the storageclass that "
                            + "provisions the pvc must support resize");
        }
    }

    private static BigDecimal storage(JsonNode pvc) {
        return Quantity.getAmountInBytes(Quantity.parse(pvc.path("spec")
                .path("resources")
                .path("requests")
                .path("storage")
                .asText("0")));
    }
}
