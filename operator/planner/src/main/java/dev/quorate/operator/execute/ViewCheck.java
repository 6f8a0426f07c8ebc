package dev.quorate.operator.execute;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import io.fabric8.kubernetes.api.model.HasMetadata;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.stream.Stream;

/**
 * Compares the view from which a step was planned with uncached reads. It throws a {@link StaleViewException} if the
 * stored Ensemble asks for something else, or has a Pod or PVC that the planner has not seen and so takes for lost.
 */
public final class ViewCheck implements Runnable {
    private static final String OWN_ANNOTATIONS = "quorate.dev/";

    private final LiveObjects live;
    private final Ensemble cached;
    private final ObservedState observed;
    private final BooleanSupplier isRolloutCurrent;

    /** @param isRolloutCurrent whether the stored EnsembleRollout, if any, still assigns the same image */
    public ViewCheck(ClusterApi api, Ensemble cached, ObservedState observed, BooleanSupplier isRolloutCurrent) {
        this.live = new LiveObjects(api, observed.names(), observed.owner());
        this.cached = cached;
        this.observed = observed;
        this.isRolloutCurrent = isRolloutCurrent;
    }

    /** Reads the Ensemble last, so that its read is the closest to the step. */
    @Override
    public void run() {

        requireSeen(live.pvcs(), observed.pvcs().values().stream().map(ObservedPvc::uid));
        requireSeen(live.pods(), observed.pods().values().stream().map(ObservedPod::uid));
        if (!isRolloutCurrent.getAsBoolean()) {
            throw new StaleViewException("The EnsembleRollout has changed");
        }
        if (!asksForTheSame(live.ensemble())) {
            throw new StaleViewException("The Ensemble has changed");
        }
    }

    private static void requireSeen(List<? extends HasMetadata> stored, Stream<String> seenUids) {
        List<String> seen = seenUids.toList();
        for (HasMetadata object : stored) {
            if (!seen.contains(object.getMetadata().getUid())) {
                throw new StaleViewException(
                        object.getKind() + " " + object.getMetadata().getName() + " was not in the planner's view");
            }
        }
    }

    /** Compares the specs, because after a restore of etcd another spec may have the same generation. */
    private boolean asksForTheSame(Ensemble stored) {
        return stored.getMetadata()
                        .getResourceVersion()
                        .equals(cached.getMetadata().getResourceVersion())
                || (Objects.equals(stored.getSpec(), cached.getSpec())
                        && ownAnnotations(stored).equals(ownAnnotations(cached)));
    }

    private static Map<String, String> ownAnnotations(Ensemble ensemble) {
        var annotations =
                new TreeMap<>(Objects.requireNonNullElse(ensemble.getMetadata().getAnnotations(), Map.of()));
        annotations.keySet().removeIf(key -> !key.startsWith(OWN_ANNOTATIONS));
        return annotations;
    }
}
