package dev.quorate.operator.plan.state;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.state.ObservedState.PlanningInputs;
import dev.quorate.operator.plan.state.ObservedState.Resource;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Builds an {@link ObservedState}. By default the Ensemble has the uid "cr", and nothing else exists. */
public final class TestState {
    static final ResourceNames NAMES = new ResourceNames("ns", "zk");

    private long nowMs;
    private Resource ensemble;
    private Map<Integer, ObservedPvc> pvcs = Map.of();
    private Map<Integer, ObservedPod> pods = Map.of();
    private Map<Integer, MemberReport> reports = Map.of();
    private List<HasMetadata> objects = List.of();
    private PlanningInputs inputs = PlanningInputs.NONE;

    public TestState(EnsembleSpec spec) {
        ensemble = new Resource(NAMES, new Owner("zk", "cr"), spec, null, null, null, List.of(), false, Defaults.NONE);
    }

    public TestState(ObservedState observed) {
        nowMs = observed.nowMs();
        ensemble = observed.ensemble();
        pvcs = observed.pvcs();
        pods = observed.pods();
        reports = observed.reports();
        objects = observed.objects();
        inputs = observed.planningInputs();
    }

    public TestState at(long nowMs) {
        this.nowMs = nowMs;
        return this;
    }

    public TestState bootstrapped(@Nullable String clusterId, @Nullable String rebootstrapToken) {
        ensemble = new Resource(
                NAMES,
                ensemble.owner(),
                ensemble.spec(),
                clusterId,
                rebootstrapToken,
                null,
                List.of(),
                false,
                Defaults.NONE);
        return this;
    }

    /** Stands for a new Ensemble of the same name. */
    public TestState recreated(String uid) {
        ensemble = new Resource(
                NAMES, new Owner("zk", uid), ensemble.spec(), null, null, null, List.of(), false, Defaults.NONE);
        return this;
    }

    public TestState pvcs(Map<Integer, ObservedPvc> pvcs) {
        this.pvcs = pvcs;
        return this;
    }

    public TestState pods(Map<Integer, ObservedPod> pods) {
        this.pods = pods;
        return this;
    }

    public TestState reports(Map<Integer, MemberReport> reports) {
        this.reports = reports;
        return this;
    }

    public TestState objects(List<HasMetadata> objects) {
        this.objects = objects;
        return this;
    }

    /** Stands for an operator that has just started. */
    public TestState withoutHistory() {
        inputs = PlanningInputs.NONE;
        return this;
    }

    public ObservedState build() {
        return new ObservedState(
                nowMs, ensemble, new TreeMap<>(pvcs), new TreeMap<>(pods), new TreeMap<>(reports), objects, inputs);
    }
}
