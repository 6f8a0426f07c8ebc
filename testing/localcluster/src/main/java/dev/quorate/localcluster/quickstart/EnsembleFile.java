package dev.quorate.localcluster.quickstart;

import dev.quorate.crds.Ensemble;
import io.fabric8.kubernetes.api.model.apiextensions.v1.JSONSchemaProps;
import io.fabric8.kubernetes.client.CustomResource;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.utils.Serialization;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The user's Ensemble manifest. It is applied like {@code kubectl apply --server-side}, and again after each edit. */
final class EnsembleFile {
    private static final String FIELD_MANAGER = "quickstart";

    private final Path path;
    private @Nullable FileTime applied;

    EnsembleFile(Path path) {
        this.path = path;
    }

    /** True if the file changed since it was last applied. An editor may remove it briefly. */
    boolean hasChanged() {
        try {
            return !Files.getLastModifiedTime(path).equals(applied);
        } catch (IOException away) {
            return false;
        }
    }

    /**
     * Applies the file.
     *
     * @return the Ensemble as the API server stored it
     * @throws Refused with a message for the file's author
     */
    Ensemble apply(KubernetesClient client, String namespace) throws Refused {
        try {
            applied = Files.getLastModifiedTime(path);
            var text = Files.readString(path);
            var ensemble = Serialization.unmarshal(text, Ensemble.class);
            if (ensemble == null
                    || ensemble.getMetadata() == null
                    || ensemble.getMetadata().getName() == null) {
                throw new Refused(path + " holds no Ensemble with a name");
            }
            var unknown = unknownField(
                    "spec", Serialization.unmarshal(text, Map.class).get("spec"), spec(client));
            if (unknown != null) {
                throw new Refused(path + ": " + unknown);
            }
            ensemble.getMetadata().setNamespace(namespace);
            return client.resource(ensemble)
                    .fieldManager(FIELD_MANAGER)
                    .forceConflicts()
                    .serverSideApply();
        } catch (KubernetesClientException refused) {
            throw new Refused(Optional.ofNullable(refused.getStatus())
                    .map(status -> status.getMessage())
                    .orElse(String.valueOf(refused.getMessage())));
        } catch (IOException | RuntimeException unreadable) {
            throw new Refused(path + " can't be read: " + unreadable.getMessage());
        }
    }

    private static @Nullable JSONSchemaProps spec(KubernetesClient client) {
        var definition = client.apiextensions()
                .v1()
                .customResourceDefinitions()
                .withName(CustomResource.getCRDName(Ensemble.class))
                .require();
        return definition
                .getSpec()
                .getVersions()
                .getFirst()
                .getSchema()
                .getOpenAPIV3Schema()
                .getProperties()
                .get("spec");
    }

    /** Finds a field that the CRD does not define. The API server would drop it silently, while kubectl reports it. */
    private static @Nullable String unknownField(
            String name, @Nullable Object value, @Nullable JSONSchemaProps schema) {
        if (schema == null || Boolean.TRUE.equals(schema.getXKubernetesPreserveUnknownFields())) {
            return null;
        }
        if (value instanceof List<?> list) {
            return list.stream()
                    .flatMap(item -> Stream.ofNullable(
                            unknownField(name, item, schema.getItems().getSchema())))
                    .findFirst()
                    .orElse(null);
        }
        var fields = schema.getProperties();
        if (fields == null || fields.isEmpty() || !(value instanceof Map<?, ?> map)) {
            return null;
        }
        for (var field : map.entrySet()) {
            var key = String.valueOf(field.getKey());
            if (!fields.containsKey(key)) {
                return name + " has no field " + key + "; it has " + new TreeSet<>(fields.keySet());
            }
            var below = unknownField(name + "." + key, field.getValue(), fields.get(key));
            if (below != null) {
                return below;
            }
        }
        return null;
    }

    /** The file can't be applied as it is. */
    static final class Refused extends Exception {
        private static final long serialVersionUID = 1L;

        Refused(String sentence) {
            super(sentence);
        }
    }
}
