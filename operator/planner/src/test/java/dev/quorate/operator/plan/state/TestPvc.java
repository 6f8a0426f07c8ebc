package dev.quorate.operator.plan.state;

import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.plan.state.ObservedPvc.Host;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import dev.quorate.operator.plan.state.ObservedPvc.Ownership;
import dev.quorate.operator.plan.state.ObservedPvc.PvcOwner;
import dev.quorate.operator.plan.state.ObservedPvc.Recorded;
import dev.quorate.operator.plan.state.ObservedPvc.Volume;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** Builds an {@link ObservedPvc}. By default it belongs to the bootstrapped cluster "cr" with the members 1 to 3. */
public final class TestPvc {
    private final int id;
    private Recorded recorded = new Recorded(identity("cr"), "cr", null, null, null);
    private Host host = new Host(null, NodeState.READY);
    private String size = "10Gi";

    public TestPvc(int id) {
        this.id = id;
    }

    public TestPvc cluster(String clusterId, @Nullable String bootstrapMark) {
        recorded = new Recorded(identity(clusterId), bootstrapMark, null, null, null);
        return this;
    }

    public TestPvc host(@Nullable String node, NodeState state) {
        host = new Host(node, state);
        return this;
    }

    public TestPvc size(String size) {
        this.size = size;
        return this;
    }

    public ObservedPvc build() {
        var ownership = new Ownership(PvcOwner.NONE, "1");
        var volume = new Volume(size, size, null, null, null);
        return new ObservedPvc(id, TestState.NAMES.pvc(id), "u" + id, Set.of(), ownership, recorded, volume, host);
    }

    private static ClusterIdentity identity(String clusterId) {
        return new ClusterIdentity(clusterId, List.of(1, 2, 3));
    }
}
