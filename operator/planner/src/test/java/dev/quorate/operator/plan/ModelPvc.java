package dev.quorate.operator.plan;

import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.plan.state.ObservedPvc.StalledExpansion;
import org.jspecify.annotations.Nullable;

/** A PVC and its volume in the {@link ClusterModel}. Its content outlives Pods. */
final class ModelPvc {
    final String uid;
    final ClusterIdentity identity;

    @Nullable
    String bootstrapMark;

    boolean owned;

    /** Whether another controller owns it. */
    boolean foreign;

    boolean separateLog;
    boolean fullMemoryRequest;

    @Nullable
    String restore;

    @Nullable
    String restoredFrom;

    boolean removed;
    boolean toDelete;
    boolean staged;
    boolean terminating;

    @Nullable
    String node;

    int version;
    /** The node to which the volume is bound. */
    @Nullable
    String home;

    String size = "1Gi";

    @Nullable
    String capacity = "1Gi";

    @Nullable
    String className;

    /** What the PVC asks for, if the cluster cannot provide it. Such a PVC never gets a volume. */
    @Nullable
    String pendingRequest;
    /** The node on which a server process really runs on this volume, whatever the API server reports. */
    @Nullable
    String processNode;

    @Nullable
    String diskOf;

    @Nullable
    StalledExpansion stalledExpansion;

    /** The last logged zxid. */
    long logged;

    ModelPvc(String uid, ClusterIdentity identity, boolean owned) {
        this.uid = uid;
        this.identity = identity;
        this.owned = owned;
    }
}
