package dev.quorate.operator.execute;

import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.api.model.batch.v1.Job;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The API server, for the objects of one namespace. Reads use no cache. A call that fails throws a {@link
 * KubernetesClientException}, whose code is 409 if a precondition does not hold.
 */
public interface ClusterApi {
    <T extends HasMetadata> @Nullable T get(Class<T> kind, String name);

    <T extends HasMetadata> List<T> list(Class<T> kind, Map<String, String> labels);

    /** @param volume the PersistentVolume that a process on the node may use, or null if it is unknown */
    NodeState nodeState(String node, @Nullable String volume);

    /** Returns the stored object. The precondition is that its name is free. */
    <T extends HasMetadata> T create(T object);

    /** Fails as {@link #create} would, without retries, and stores nothing. */
    void dryRun(HasMetadata object);

    /** Whether a call has used up its time, so that it should not be repeated at once. */
    default boolean isTimeout(KubernetesClientException e) {
        return false;
    }

    /** Applies an object on the server's side, over the {@code live} one, and returns the result. */
    HasMetadata apply(HasMetadata object, @Nullable HasMetadata live);

    /** Replaces a Secret that still has the given one's resource version, and returns the result. */
    Secret update(Secret secret);

    /** Returns the result, or null if the object does not exist. */
    <T extends HasMetadata> @Nullable T patch(Class<T> kind, String name, MetadataPatch patch);

    /** Sets the storage request of a PVC. */
    void resize(String pvc, String size);

    /** Suspends or resumes a Job that still has this resource version. */
    void suspend(Job job, boolean suspended);

    /** Deletes an object that still has this resource version, which implies its uid. A Job outlasts its Pods. */
    void delete(HasMetadata live);

    /** Returns false if the disruption budget does not allow the eviction. */
    boolean evict(String pod, String uid);

    /** Returns whether the API server rejected an object, so that an immediate retry would fail too. */
    static boolean isRefusal(KubernetesClientException e) {
        return e.getCode() == Codes.BAD_REQUEST || e.getCode() == Codes.FORBIDDEN || e.getCode() == Codes.INVALID;
    }

    /** Returns the API server's own explanation, or an empty text if it has not responded. */
    static String message(KubernetesClientException e) {
        return e.getStatus() == null ? "" : String.valueOf(e.getStatus().getMessage());
    }

    /** The HTTP statuses that steps tell apart. */
    final class Codes {
        public static final int BAD_REQUEST = 400;
        public static final int FORBIDDEN = 403;
        public static final int NOT_FOUND = 404;
        public static final int CONFLICT = 409;
        public static final int INVALID = 422;

        private Codes() {}
    }
}
