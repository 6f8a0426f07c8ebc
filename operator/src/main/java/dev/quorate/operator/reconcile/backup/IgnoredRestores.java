package dev.quorate.operator.reconcile.backup;

import dev.quorate.crds.BackupSource;
import dev.quorate.crds.Ensemble;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.ResourceNames;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Predicate;

/**
 * Detects a {@code spec.bootstrap.fromBackup} that has no effect because the ensemble already has data. The field stays
 * in the spec after a restore, which is not such a case.
 */
final class IgnoredRestores {
    private record Seen(String uid, Optional<BackupSource> backup) {}

    private final Map<ResourceNames, Seen> seen = new ConcurrentHashMap<>();
    private final Predicate<ResourceNames> exists;

    /** @param exists whether the Ensemble of these names still exists */
    IgnoredRestores(Predicate<ResourceNames> exists) {
        this.exists = exists;
    }

    /**
     * Returns true once for each value that is ignored.
     *
     * @param pvcs the ensemble's PVCs, needed only if the spec names a backup
     */
    boolean isNewlyIgnored(Ensemble ensemble, List<PersistentVolumeClaim> pvcs) {
        var current =
                new Seen(ensemble.getMetadata().getUid(), ensemble.getSpec().backupToRestore());
        // Until the Ensemble has the mark, the planner may still hold its members back for the backup.
        if (current.backup().isPresent()
                && (pvcs.isEmpty()
                        || Labels.annotation(ensemble, Labels.FOUNDED).isEmpty())) {
            return false;
        }
        Seen before = seen.put(
                new ResourceNames(
                        ensemble.getMetadata().getNamespace(),
                        ensemble.getMetadata().getName()),
                current);
        if (before == null) {
            seen.keySet().removeIf(exists.negate());
        }
        if (current.backup().isEmpty()
                || current.equals(before)
                || pvcs.stream().anyMatch(pvc -> isFor(pvc, current.backup().get()))) {
            return false;
        }
        return (before != null && before.uid().equals(current.uid()))
                || pvcs.stream().anyMatch(pvc -> wasNotRestored(pvc, ensemble));
    }

    private static boolean isFor(PersistentVolumeClaim pvc, BackupSource backup) {
        Map<String, String> annotations = pvc.getMetadata().getAnnotations();
        return annotations.containsKey(Labels.RESTORE) || backup.file().equals(annotations.get(Labels.RESTORED_FROM));
    }

    /** A restore creates its own PVC, for a cluster with one initial member. */
    private static boolean wasNotRestored(PersistentVolumeClaim pvc, Ensemble ensemble) {
        ClusterIdentity identity = ClusterIdentity.of(pvc);
        return (identity != null && identity.initialMembers().size() > 1)
                || Instant.parse(pvc.getMetadata().getCreationTimestamp())
                        .isBefore(Instant.parse(ensemble.getMetadata().getCreationTimestamp()));
    }
}
