package dev.quorate.operator.plan.state;

import dev.quorate.operator.desired.Identity;
import dev.quorate.operator.desired.PodInputs;
import org.jspecify.annotations.Nullable;

/**
 * A claim of a member.
 *
 * @param identity what stands on it; null where it can't be read
 * @param foundedMark the cluster that it is marked as founded of
 * @param removed whether its member was removed for good
 * @param toDelete whether it was to be deleted when its member was removed
 * @param owner who deletes it
 * @param node where a process of its member may be running; null where none was started since the last ended
 * @param nodeSeen what is known of that node
 * @param size as requested
 * @param capacity as provided; null where none is yet
 * @param className the StorageClass that was asked for, or else its own; null where it has none
 * @param inputs the fields of the spec that its member was Ready with last; null where it never was, or can't run with
 *     them any more
 */
public record ObservedPvc(int id, String name, String uid, String resourceVersion, @Nullable Identity identity,
        @Nullable String foundedMark, boolean removed, boolean toDelete, boolean terminating, ClaimOwner owner,
        @Nullable String node,
        NodeSeen nodeSeen, String size, @Nullable String capacity, @Nullable String className,
        @Nullable PodInputs inputs) {
    /** A claim whose member was never Ready. */
    public ObservedPvc(int id, String name, String uid, String resourceVersion, @Nullable Identity identity,
            @Nullable String foundedMark, boolean removed, boolean toDelete, boolean terminating, ClaimOwner owner,
            @Nullable String node, NodeSeen nodeSeen, String size, @Nullable String capacity,
            @Nullable String className) {
        this(id, name, uid, resourceVersion, identity, foundedMark, removed, toDelete, terminating, owner, node,
                nodeSeen, size, capacity, className, null);
    }

    /** Who deletes the claim when it is deleted itself. */
    public enum ClaimOwner {
        NOBODY,
        THIS_ENSEMBLE,
        ANOTHER
    }

    /** What is known of a node. */
    public enum NodeSeen {
        /**
         * A Pod that is gone has ended: its kubelet answers, somebody declared the node to be out of service, or the
         * node is gone and the volume detached from it.
         */
        READY,
        /** It does not answer: what ran there may still run. */
        NOT_READY,
        /** It is no object of the cluster any more: what ran there may still run. */
        GONE,
        /** The operator is not allowed to look. */
        UNREADABLE
    }
}
