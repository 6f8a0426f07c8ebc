package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Identity;
import org.jspecify.annotations.Nullable;

/** A volume of the {@link World}. Its content outlives Pods. */
final class ModelPvc {
    final String uid;
    final Identity identity;
    @Nullable
    String foundedMark;
    boolean owned;
    boolean removed;
    boolean toDelete;
    boolean terminating;
    @Nullable
    String node;
    int version;
    /** The node that its volume is on. */
    @Nullable
    String home;
    String size = "1Gi";
    @Nullable
    String capacity = "1Gi";
    @Nullable
    String className;
    /** Where a server process runs on it in truth, whatever the API server says. */
    @Nullable
    String processNode;
    @Nullable
    String diskOf;
    /** The end of its history. */
    long logged;

    ModelPvc(String uid, Identity identity, boolean owned) {
        this.uid = uid;
        this.identity = identity;
        this.owned = owned;
    }
}
