package dev.quorate.operator.execute;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.RestoreStatus;
import dev.quorate.crds.RestoreStatus.Phase;
import dev.quorate.operator.desired.backup.RestoreResult;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.storage.RestoreOutcome;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Stores each {@link RestoreOutcome} on the Ensemble. It runs before each step, in the step's thread, and decides only on
 * uncached reads. So it never calls a request withdrawn or failed whose switch has been committed.
 */
public record RestoreReporter(ClusterApi api) {
    /**
     * Returns the observed state with the current result.
     *
     * @param cached the Ensemble from which the state was observed
     * @param onEnd gets each end of a request that was running or is ignored, once it is stored
     */
    public ObservedState update(Ensemble cached, ObservedState observed, Instant now, Consumer<RestoreStatus> onEnd) {
        Map<String, String> annotations = new TreeMap<>(cached.getMetadata().getAnnotations());
        List<PersistentVolumeClaim> cachedPvcs = observed.objects().stream()
                .flatMap(object -> object instanceof PersistentVolumeClaim pvc ? Stream.of(pvc) : Stream.empty())
                .toList();
        Optional<String> text = new RestoreOutcome(cached.getSpec(), observed.owner(), annotations, cachedPvcs, now)
                        .next()
                        .isPresent()
                ? store(new LiveObjects(api, observed.names(), observed.owner()), now, onEnd)
                : Labels.annotation(cached, Labels.RESTORE_RESULT);
        return text.map(result -> observed.withAnnotation(Labels.RESTORE_RESULT, result))
                .orElse(observed);
    }

    private static Optional<String> store(LiveObjects live, Instant now, Consumer<RestoreStatus> onEnd) {
        Ensemble ensemble = live.ensemble();
        if (ensemble.getSpec() == null) {
            throw new StaleViewException("The spec of Ensemble " + live.names().ensemble() + " is no longer readable");
        }
        Map<String, String> annotations = new TreeMap<>(ensemble.getMetadata().getAnnotations());
        var outcome = new RestoreOutcome(ensemble.getSpec(), live.owner(), annotations, live.pvcs(), now);
        var ends = new ArrayList<RestoreStatus>();
        for (var next = outcome.next(); next.isPresent(); next = outcome.next()) {
            RestoreStatus status = next.get().status();
            boolean wasRunning = RestoreResult.of(annotations)
                    .filter(last -> last.status().phase() == Phase.Running)
                    .isPresent();
            // The condition Ready announces any other failure, or has done so under an earlier operator.
            if (status.phase() == Phase.Ignored || (wasRunning && status.phase() != Phase.Running)) {
                ends.add(status);
            }
            annotations.put(Labels.RESTORE_RESULT, next.get().text());
        }
        Optional<String> text = Optional.ofNullable(annotations.get(Labels.RESTORE_RESULT));
        if (!text.equals(Labels.annotation(ensemble, Labels.RESTORE_RESULT))) {
            live.patchEnsemble(new MetadataPatch().annotate(Labels.RESTORE_RESULT, text.orElseThrow()));
            ends.forEach(onEnd);
        }
        return text;
    }
}
