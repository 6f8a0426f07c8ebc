package dev.quorate.operator.execute;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.ObjectMetaBuilder;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One write to the metadata of an object, with its preconditions. It leaves everything else as it is. */
public final class MetadataPatch {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Map<String, @Nullable String> labels = new LinkedHashMap<>();
    private final Map<String, @Nullable String> annotations = new LinkedHashMap<>();
    private @Nullable List<OwnerReference> owners;
    private @Nullable String uid;
    private @Nullable String resourceVersion;
    private boolean followsMembers;

    /** Sets an annotation. Null removes it. */
    public MetadataPatch annotate(String key, @Nullable String value) {
        annotations.put(key, value);
        return this;
    }

    public MetadataPatch label(String key, @Nullable String value) {
        labels.put(key, value);
        return this;
    }

    /** Replaces all owner references with this one, or with none. */
    public MetadataPatch ownedBy(@Nullable OwnerReference owner) {
        owners = Stream.ofNullable(owner).toList();
        return this;
    }

    public MetadataPatch ifUid(String expected) {
        uid = expected;
        return this;
    }

    public MetadataPatch ifVersion(String expected) {
        resourceVersion = expected;
        return this;
    }

    /** Marks a write of labels that follow the members' state and not the spec. They have their own field manager. */
    public MetadataPatch followingMembers() {
        followsMembers = true;
        return this;
    }

    public boolean followsMembers() {
        return followsMembers;
    }

    /** Returns the JSON merge patch. */
    public String json() {
        ObjectNode metadata = JSON.createObjectNode();
        Optional.ofNullable(uid).ifPresent(value -> metadata.put("uid", value));
        Optional.ofNullable(resourceVersion).ifPresent(value -> metadata.put("resourceVersion", value));
        Optional.ofNullable(owners).ifPresent(list -> metadata.set("ownerReferences", JSON.valueToTree(list)));
        labels.forEach((key, value) -> metadata.withObjectProperty("labels").put(key, value));
        annotations.forEach(
                (key, value) -> metadata.withObjectProperty("annotations").put(key, value));
        return JSON.createObjectNode().set("metadata", metadata).toString();
    }

    /** Returns what the API server would make of {@code live}, or empty if a precondition does not hold. */
    public Optional<ObjectMeta> applyTo(ObjectMeta live) {
        if ((uid != null && !uid.equals(live.getUid()))
                || (resourceVersion != null && !resourceVersion.equals(live.getResourceVersion()))) {
            return Optional.empty();
        }
        ObjectMeta next = new ObjectMetaBuilder(live)
                .withOwnerReferences(Objects.requireNonNullElse(owners, live.getOwnerReferences()))
                .build();
        next.setLabels(merged(live.getLabels(), labels));
        next.setAnnotations(merged(live.getAnnotations(), annotations));
        return Optional.of(next);
    }

    /** Whether the object has the labels and annotations that the patch asks for. */
    boolean isIn(ObjectMeta live) {
        return merged(live.getLabels(), labels).equals(live.getLabels())
                && merged(live.getAnnotations(), annotations).equals(live.getAnnotations());
    }

    private static Map<String, String> merged(Map<String, String> live, Map<String, @Nullable String> changes) {
        var result = new LinkedHashMap<>(live);
        changes.forEach((key, value) -> result.compute(key, (same, old) -> value));
        return result;
    }
}
