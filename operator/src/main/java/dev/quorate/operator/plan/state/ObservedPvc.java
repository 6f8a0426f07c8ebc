package dev.quorate.operator.plan.state;

import dev.quorate.operator.desired.ClusterIdentity;
import dev.quorate.operator.desired.PodInputs;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/**
 * The observed state of a member's PVC.
 *
 * @param identity the cluster identity in its annotations, or null if they cannot be parsed
 * @param bootstrapMark the cluster id in its {@code quorate.dev/founded} annotation
 * @param removed whether its member was permanently removed
 * @param toDelete whether the policy was to delete it when its member was removed
 * @param owner the object whose deletion also deletes the PVC
 * @param node the node on which the member's process may be running, or null if the last process has exited
 * @param nodeState the state of that node
 * @param size the requested size
 * @param capacity the provisioned size, or null if no volume is bound yet
 * @param className the StorageClass that the spec asked for, or else the PVC's own, or null
 * @param inputs the spec fields with which its member was last Ready; null if it never was, or can no longer run with
 *     them
 * @param stalledExpansion why the volume has not reached the requested size, or null if Kubernetes reports no cause
 * @param separateLog whether its member keeps the transaction log on a second PVC
 * @param restore the value of {@code quorate.dev/restore}, or null if the PVC does not wait for a restore
 */
public record ObservedPvc(
        int id,
        String name,
        String uid,
        String resourceVersion,
        @Nullable ClusterIdentity identity,
        @Nullable String bootstrapMark,
        boolean removed,
        boolean toDelete,
        boolean terminating,
        PvcOwner owner,
        @Nullable String node,
        NodeState nodeState,
        String size,
        @Nullable String capacity,
        @Nullable String className,
        @Nullable PodInputs inputs,
        @Nullable StalledExpansion stalledExpansion,
        boolean separateLog,
        @Nullable String restore) {
    /** Creates a PVC whose member has never been Ready. */
    public ObservedPvc(
            int id,
            String name,
            String uid,
            String resourceVersion,
            @Nullable ClusterIdentity identity,
            @Nullable String bootstrapMark,
            boolean removed,
            boolean toDelete,
            boolean terminating,
            PvcOwner owner,
            @Nullable String node,
            NodeState nodeState,
            String size,
            @Nullable String capacity,
            @Nullable String className) {
        this(
                id,
                name,
                uid,
                resourceVersion,
                identity,
                bootstrapMark,
                removed,
                toDelete,
                terminating,
                owner,
                node,
                nodeState,
                size,
                capacity,
                className,
                null,
                null,
                false,
                null);
    }

    /**
     * An expansion that the storage provider has not finished.
     *
     * @param failed whether it failed; otherwise only the file system has not grown yet, which may need a new Pod
     * @param message the provider's explanation
     * @param since when this state began, on the clock of a Kubernetes controller
     */
    public record StalledExpansion(boolean failed, String message, Instant since) {}

    /** The owner of a PVC for the purpose of garbage collection. */
    public enum PvcOwner {
        NONE,
        THIS_ENSEMBLE,
        ANOTHER
    }

    /** What the operator knows about a node. */
    public enum NodeState {
        /**
         * The processes of a deleted Pod have exited: the kubelet is responding, the node is tainted as out of service,
         * or the node is gone and the volume is detached from it.
         */
        READY,
        /** The node is not responding. Its processes may still be running. */
        NOT_READY,
        /** The Node object no longer exists. Its processes may still be running. */
        GONE,
        /** The operator is not allowed to read nodes. */
        UNREADABLE
    }
}
