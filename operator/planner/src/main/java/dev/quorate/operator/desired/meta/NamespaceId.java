package dev.quorate.operator.desired.meta;

import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.Objects;
import java.util.Optional;

/**
 * Identifies a namespace across Kubernetes clusters.
 *
 * @param uid empty in a record of an operator that could not read the Namespace
 */
public record NamespaceId(String name, String uid) {
    public static NamespaceId of(HasMetadata namespace) {
        return new NamespaceId(
                namespace.getMetadata().getName(),
                Objects.toString(namespace.getMetadata().getUid(), ""));
    }

    /** Reads {@link Labels#NAMESPACE}, which operators before release 0.6.0 did not write. */
    public static Optional<NamespaceId> recordedOn(HasMetadata pvc) {
        return Labels.annotation(pvc, Labels.NAMESPACE)
                .map(text -> text.split("/", 2))
                .map(parts -> new NamespaceId(parts[0], parts.length > 1 ? parts[1] : ""));
    }

    public boolean isRecordedOn(HasMetadata pvc) {
        return recordedOn(pvc)
                .filter(other ->
                        name.equals(other.name) && (uid.equals(other.uid) || uid.isEmpty() || other.uid.isEmpty()))
                .isPresent();
    }

    public String text() {
        return name + "/" + uid;
    }
}
