package dev.quorate.operator.reconcile;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.desired.Credentials;
import dev.quorate.operator.desired.ResourceNames;
import io.fabric8.kubernetes.api.model.Secret;
import io.javaoperatorsdk.operator.processing.event.ResourceID;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * The Secrets of ensembles, each read by its name. To list or watch them, the operator would need a right that shows
 * it the Secrets of everybody. So nothing tells of a Secret that is deleted by hand: all are read again every five minutes.
 */
final class Secrets {
    private static final long SETTLED_MS = 300_000;
    private static final long BUSY_MS = 2_000;
    private static final int ALL = 2;

    private record Known(String uid, long generation, long readMs, List<Secret> secrets) {
        /** What has to be repaired, or belongs to somebody else, is looked at again soon. */
        private boolean isSound() {
            return Credentials.isComplete(secrets.getFirst()) && secrets.stream()
                    .flatMap(secret -> secret.getMetadata().getOwnerReferences().stream())
                    .allMatch(owner -> owner.getUid().equals(uid));
        }
    }

    private final BiFunction<String, String, Optional<Secret>> read;
    private final LongSupplier clockMs;
    private final Map<ResourceID, Known> ensembles = new ConcurrentHashMap<>();

    /** @param read gets a Secret by namespace and name */
    Secrets(BiFunction<String, String, Optional<Secret>> read, LongSupplier clockMs) {
        this.read = read;
        this.clockMs = clockMs;
    }

    /**
     * Those that are there.
     *
     * @param settled whether all members run: then it may be minutes ago that somebody looked, unless the spec changed
     */
    List<Secret> of(Ensemble ensemble, ResourceNames names, boolean settled) {
        var id = ResourceID.fromResource(ensemble);
        String uid = ensemble.getMetadata().getUid();
        long generation = ensemble.getMetadata().getGeneration();
        long nowMs = clockMs.getAsLong();
        Known known = ensembles.get(id);
        if (known == null || known.secrets().size() < ALL || !known.uid().equals(uid)
                || known.generation() != generation
                || nowMs - known.readMs() >= (settled && known.isSound() ? SETTLED_MS : BUSY_MS)) {
            known = new Known(uid, generation, nowMs, Stream.of(names.credentials(), names.binding())
                    .flatMap(name -> read.apply(names.namespace(), name).stream()).toList());
            ensembles.put(id, known);
        }
        return known.secrets();
    }

    void forget(ResourceID ensemble) {
        ensembles.remove(ensemble);
    }
}
