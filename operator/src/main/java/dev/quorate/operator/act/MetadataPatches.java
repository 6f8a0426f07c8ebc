package dev.quorate.operator.act;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.KubernetesClient;
import java.util.ArrayList;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Patches the labels and annotations of objects, and leaves everything else as it is. */
final class MetadataPatches {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final KubernetesClient client;

    MetadataPatches(KubernetesClient client) {
        this.client = client;
    }

    boolean update(Step.UpdateMetadata step, ResourceNames names) {
        var held = new ArrayList<String>();
        for (Step.UpdateMetadata.Change change : step.changes()) {
            ObjectNode patch = JSON.createObjectNode();
            // The UID is a precondition.
            ObjectNode metadata = ApiCalls.metadata(patch).put("uid", change.uid());
            change.patch().labels().forEach(metadata.withObjectProperty("labels")::put);
            change.patch().annotations().forEach(metadata.withObjectProperty("annotations")::put);
            ApiCalls.<HasMetadata>ignoreNotFound(() -> client.resources(type(change.kind()))
                            .inNamespace(names.namespace())
                            .withName(change.name())
                            .patch(ApiCalls.merge(Actuator.FIELD_MANAGER), patch.toString()))
                    .map(HasMetadata::getMetadata)
                    .filter(after -> !has(after.getLabels(), change.patch().labels())
                            || !has(after.getAnnotations(), change.patch().annotations()))
                    .ifPresent(after -> held.add(change.kind() + " " + change.name()));
        }
        if (!held.isEmpty()) {
            throw new StepRefusedException(
                    Reason.FieldHeld,
                    "Another writer, such as an admission policy, overrides the common labels or annotations of "
                            + String.join(", ", held));
        }
        return true;
    }

    private static boolean has(@Nullable Map<String, String> live, Map<String, @Nullable String> wanted) {
        return wanted.entrySet().stream()
                .allMatch(entry -> Objects.equals(live == null ? null : live.get(entry.getKey()), entry.getValue()));
    }

    private static Class<? extends HasMetadata> type(String kind) {
        return switch (kind) {
            case "Pod" -> Pod.class;
            case "PersistentVolumeClaim" -> PersistentVolumeClaim.class;
            case "Secret" -> Secret.class;
            case "ConfigMap" -> ConfigMap.class;
            default -> throw new IllegalStateException("No rule patches the metadata of a " + kind);
        };
    }
}
