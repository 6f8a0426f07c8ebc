package dev.quorate.operator.plan;

import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.execute.MetadataPatch;
import dev.quorate.operator.observe.ObservedStateMapper;
import dev.quorate.operator.plan.state.ObservedPvc;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import io.fabric8.kubernetes.api.model.OwnerReference;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimCondition;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimConditionBuilder;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimSpec;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimStatus;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimStatusBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import java.time.Instant;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A PVC and its volume in the {@link ClusterModel}. Its content outlives Pods. */
final class ModelPvc {
    final String uid;

    /** Each change replaces the object, so that an earlier observation keeps the earlier one. */
    private PersistentVolumeClaim object;

    private @Nullable ObservedPvc observed;
    private @Nullable Owner observedFor;

    /** The node to which the volume is bound. */
    @Nullable
    String home;

    /** The node on which a server process really runs on this volume, whatever the API server reports. */
    @Nullable
    String processNode;

    @Nullable
    String diskOf;

    /** The file that a Job has restored into the volume. */
    @Nullable
    String backup;

    /** The last logged zxid. */
    long logged;

    /** Creates the PVC. One that the cluster cannot provide never gets a volume. */
    ModelPvc(String uid, PersistentVolumeClaim wanted, Instant now) {
        this.uid = uid;
        object = wanted.edit()
                .editMetadata()
                .withUid(uid)
                .withResourceVersion("0")
                .withCreationTimestamp(now.toString())
                .withDeletionTimestamp(null)
                .endMetadata()
                .build();
        if (ClusterModel.MISSING.equals(className())
                || ClusterModel.HUGE.equals(size())
                || wanted.getSpec().getAccessModes().contains("ReadWriteOncePod")) {
            unbind();
        } else {
            bind();
        }
    }

    PersistentVolumeClaim object() {
        return object;
    }

    ObservedPvc observe(int id, Owner owner) {
        if (observed == null || !owner.equals(observedFor)) {
            observed = ObservedStateMapper.pvc(id, object, owner);
            observedFor = owner;
        }
        return observed;
    }

    @Nullable
    String annotation(String key) {
        return object.getMetadata().getAnnotations().get(key);
    }

    ClusterIdentity identity() {
        return Objects.requireNonNull(ClusterIdentity.of(object));
    }

    @Nullable
    String bootstrapMark() {
        return annotation(Labels.FOUNDED);
    }

    @Nullable
    String restore() {
        return annotation(Labels.RESTORE);
    }

    @Nullable
    String node() {
        return annotation(Labels.NODE);
    }

    boolean removed() {
        return annotation(Labels.REMOVED) != null;
    }

    boolean toDelete() {
        return Labels.TO_DELETE.equals(annotation(Labels.REMOVED));
    }

    boolean staged() {
        return Labels.STAGED.equals(annotation(Labels.REMOVED));
    }

    boolean separateLog() {
        return annotation(Labels.SEPARATE_LOG) != null;
    }

    boolean fullMemoryRequest() {
        return annotation(Labels.FULL_MEMORY_REQUEST) != null;
    }

    boolean terminating() {
        return object.isMarkedForDeletion();
    }

    /** Whether an Ensemble owns it. */
    boolean owned() {
        return object.getMetadata().getOwnerReferences().stream()
                .anyMatch(owner -> owner.getKind().equals("Ensemble"));
    }

    boolean pending() {
        return object.getStatus().getPhase().equals("Pending");
    }

    String size() {
        return String.valueOf(object.getSpec().getResources().getRequests().get("storage"));
    }

    @Nullable
    String className() {
        return object.getSpec().getStorageClassName();
    }

    void annotate(String key, @Nullable String value) {
        change(new MetadataPatch()
                .annotate(key, value)
                .applyTo(object.getMetadata())
                .orElseThrow());
    }

    void setOwners(OwnerReference... owners) {
        change(object.getMetadata().edit().withOwnerReferences(owners).build());
    }

    void terminate() {
        change(object.getMetadata()
                .edit()
                .withDeletionTimestamp(Instant.EPOCH.toString())
                .build());
    }

    void change(ObjectMeta metadata) {
        change(metadata, object.getSpec(), object.getStatus());
    }

    void setSize(String size) {
        change(object.getSpec()
                .edit()
                .editResources()
                .addToRequests("storage", new Quantity(size))
                .endResources()
                .build());
    }

    void setClassName(String name) {
        change(object.getSpec().edit().withStorageClassName(name).build());
    }

    private void change(PersistentVolumeClaimSpec spec) {
        change(object.getMetadata().edit().build(), spec, object.getStatus());
    }

    /** Makes it a PVC that has never had a volume, and gets none. */
    void unbind() {
        change(new PersistentVolumeClaimStatusBuilder().withPhase("Pending").build());
    }

    void bind() {
        provision(size(), List.of());
    }

    /** Lets the volume grow to the requested size, unless its expansion has stalled. */
    void grow() {
        if (!pending() && object.getStatus().getConditions().isEmpty() && !size().equals(capacity())) {
            bind();
        }
    }

    /** @param condition the type of the PVC's condition, or null to let the expansion go on */
    void stallExpansion(@Nullable String condition, String message, Instant since) {
        provision(
                capacity(),
                Stream.ofNullable(condition)
                        .map(type -> new PersistentVolumeClaimConditionBuilder()
                                .withType(type)
                                .withStatus("True")
                                .withMessage(message)
                                .withLastTransitionTime(since.toString())
                                .build())
                        .toList());
    }

    String capacity() {
        return String.valueOf(object.getStatus().getCapacity().get("storage"));
    }

    private void provision(String capacity, List<PersistentVolumeClaimCondition> conditions) {
        change(new PersistentVolumeClaimStatusBuilder()
                .withPhase("Bound")
                .addToCapacity("storage", new Quantity(capacity))
                .withConditions(conditions)
                .build());
    }

    private void change(PersistentVolumeClaimStatus status) {
        change(object.getMetadata().edit().build(), object.getSpec(), status);
    }

    private void change(ObjectMeta metadata, PersistentVolumeClaimSpec spec, PersistentVolumeClaimStatus status) {
        // As in Kubernetes, no two PVCs ever have the same version.
        String before = object.getMetadata().getResourceVersion();
        metadata.setResourceVersion(uid + "." + (Integer.parseInt(before.substring(before.indexOf('.') + 1)) + 1));
        object = new PersistentVolumeClaim("v1", "PersistentVolumeClaim", metadata, spec, status);
        observed = null;
    }
}
