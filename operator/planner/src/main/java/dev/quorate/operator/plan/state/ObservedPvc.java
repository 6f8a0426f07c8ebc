package dev.quorate.operator.plan.state;

import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import java.time.Instant;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The observed state of a member's PVC. */
public record ObservedPvc(
        int id,
        String name,
        String uid,
        Set<Flag> flags,
        Ownership ownership,
        Recorded recorded,
        Volume volume,
        Host host) {
    /** What may be true of a PVC. */
    public enum Flag {
        /** Its member was permanently removed. */
        REMOVED,
        /** The policy was to delete it when its member was removed. */
        TO_DELETE,
        /** It is being prepared for a restore, and counts as removed until then. */
        STAGED,
        TERMINATING,
        /** Its member keeps the transaction log on a second PVC. */
        SEPARATE_LOG,
        /** Its member's default memory request is its limit. */
        FULL_MEMORY_REQUEST
    }

    /** The object whose deletion also deletes the PVC, and the resource version that a change of owner must name. */
    public record Ownership(PvcOwner owner, String resourceVersion) {}

    /**
     * What the operator has recorded in the PVC's annotations.
     *
     * @param identity null if the annotations cannot be parsed
     * @param bootstrapMark the cluster id in {@code quorate.dev/founded}
     * @param inputs the spec fields with which its member was last Ready; null if it never was, or can no longer run
     *     with them
     * @param restore the value of {@code quorate.dev/restore}, or null if the PVC does not wait for a restore
     * @param restoredFrom the value of {@code quorate.dev/restored-from}
     */
    public record Recorded(
            @Nullable ClusterIdentity identity,
            @Nullable String bootstrapMark,
            @Nullable PodInputs inputs,
            @Nullable String restore,
            @Nullable String restoredFrom) {}

    /**
     * The storage behind the PVC.
     *
     * @param size the requested size
     * @param capacity the provisioned size, or null if no volume is bound yet
     * @param className the StorageClass that the spec asked for, or else the PVC's own, or null
     * @param stalledExpansion why the volume has not reached the requested size, or null if Kubernetes reports no cause
     * @param pendingRequest the storage that the PVC was created for, or null if it has or had a volume and may hold data
     */
    public record Volume(
            String size,
            @Nullable String capacity,
            @Nullable String className,
            @Nullable StalledExpansion stalledExpansion,
            @Nullable String pendingRequest) {}

    /** The node on which the member's process may be running, or null if the last process has exited, and its state. */
    public record Host(@Nullable String node, NodeState state) {
        /** Whether the process of a Pod that is gone may still be running. */
        public boolean mayRunOldProcess() {
            return node != null && state != NodeState.READY;
        }
    }

    public ObservedPvc {
        flags = Set.copyOf(flags);
    }

    public ObservedPvc with(Host other) {
        return new ObservedPvc(id, name, uid, flags, ownership, recorded, volume, other);
    }

    public boolean removed() {
        return flags.contains(Flag.REMOVED);
    }

    public boolean toDelete() {
        return flags.contains(Flag.TO_DELETE);
    }

    public boolean staged() {
        return flags.contains(Flag.STAGED);
    }

    public boolean terminating() {
        return flags.contains(Flag.TERMINATING);
    }

    public boolean separateLog() {
        return flags.contains(Flag.SEPARATE_LOG);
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
