package dev.quorate.operator.forecast;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.operator.desired.meta.Selectors;
import dev.quorate.operator.execute.ClusterApi;
import dev.quorate.operator.execute.MetadataPatch;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaimStatusBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodStatusBuilder;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Stands in for Kubernetes: it stores an ensemble's objects, refuses nothing, and binds PVCs at once. */
final class SimulatedObjects implements ClusterApi {
    private static final ObjectMapper JSON = new ObjectMapper();

    private final Map<String, HasMetadata> objects = new TreeMap<>();
    private int version;

    private static String key(Class<?> kind, String name) {
        return kind.getSimpleName() + "/" + name;
    }

    /** Stores a copy, so that several simulations can start from the same objects. */
    @SuppressWarnings("unchecked")
    <T extends HasMetadata> T put(T object) {
        T copy = (T) JSON.convertValue(object, object.getClass());
        String key = key(copy.getClass(), copy.getMetadata().getName());
        copy.getMetadata().setUid(Objects.requireNonNullElse(copy.getMetadata().getUid(), key));
        copy.getMetadata().setResourceVersion(Integer.toString(++version));
        objects.put(key, copy);
        return copy;
    }

    <T extends HasMetadata> List<T> all(Class<T> kind) {
        return objects.values().stream()
                .filter(kind::isInstance)
                .map(kind::cast)
                .toList();
    }

    <T extends HasMetadata> T require(Class<T> kind, String name) {
        return Objects.requireNonNull(get(kind, name), name);
    }

    @Override
    public <T extends HasMetadata> @Nullable T get(Class<T> kind, String name) {
        return kind.cast(objects.get(key(kind, name)));
    }

    @Override
    public <T extends HasMetadata> List<T> list(Class<T> kind, Map<String, String> labels) {
        return all(kind).stream()
                .filter(object -> Selectors.matches(
                        Selectors.of(labels), object.getMetadata().getLabels()))
                .toList();
    }

    @Override
    public NodeState nodeState(String node, @Nullable String volume) {
        return NodeState.READY;
    }

    @Override
    public <T extends HasMetadata> T create(T object) {
        T stored = put(object);
        if (stored instanceof PersistentVolumeClaim pvc) {
            bind(pvc);
        }
        return stored;
    }

    @Override
    public void dryRun(HasMetadata object) {}

    @Override
    public HasMetadata apply(HasMetadata object, @Nullable HasMetadata live) {
        return put(object);
    }

    @Override
    public Secret update(Secret secret) {
        return put(secret);
    }

    @Override
    public <T extends HasMetadata> @Nullable T patch(Class<T> kind, String name, MetadataPatch patch) {
        T object = get(kind, name);
        if (object != null) {
            object.setMetadata(patch.applyTo(object.getMetadata()).orElseThrow());
        }
        return object;
    }

    @Override
    public void resize(String name, String size) {
        var pvc = require(PersistentVolumeClaim.class, name);
        pvc.getSpec().getResources().getRequests().put("storage", new Quantity(size));
        bind(pvc);
    }

    @Override
    public void suspend(Job job, boolean suspended) {
        job.getSpec().setSuspend(suspended);
    }

    @Override
    public void delete(HasMetadata live) {
        objects.remove(key(live.getClass(), live.getMetadata().getName()));
    }

    @Override
    public boolean evict(String pod, String uid) {
        delete(require(Pod.class, pod));
        return true;
    }

    /** Gives a stored PVC a volume of the size that it requests. */
    void bind(PersistentVolumeClaim pvc) {
        pvc.setStatus(new PersistentVolumeClaimStatusBuilder()
                .withPhase("Bound")
                .withCapacity(pvc.getSpec().getResources().getRequests())
                .build());
    }

    /** Lets a stored Pod run. One that has no node gets one of its own. */
    void run(Pod pod, @Nullable String node, boolean ready, Instant now) {
        pod.getMetadata().setCreationTimestamp(now.toString());
        pod.getSpec()
                .setNodeName(Objects.requireNonNullElse(node, pod.getMetadata().getName()));
        pod.setStatus(new PodStatusBuilder()
                .withPodIP("simulated")
                .addNewCondition()
                .withType("Ready")
                .withStatus(ready ? "True" : "False")
                .withLastTransitionTime(now.toString())
                .endCondition()
                .build());
    }
}
