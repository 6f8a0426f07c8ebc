package dev.quorate.operator.plan;

import static dev.quorate.operator.plan.ClusterModel.check;

import dev.quorate.crds.BackupSource;
import dev.quorate.crds.BackupStorage;
import dev.quorate.crds.PvcStorage;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.operator.desired.backup.RestoreRequest;
import dev.quorate.operator.desired.meta.Labels;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The part of a {@link ClusterModel} that restores a backup in place: the request, the Job and the switch. */
final class ModelRestore {
    private static final long SKIPPED_EPOCHS = 4L << 24;

    /** The PVCs that a switch has marked. */
    final List<ModelPvc> kept = new ArrayList<>();

    /** The file of each finished switch. */
    final List<String> restored = new ArrayList<>();

    private final ClusterModel cluster;
    private final Map<String, Long> firstEpochByCluster = new HashMap<>();

    ModelRestore(ClusterModel cluster) {
        this.cluster = cluster;
    }

    /** Requests a restore for the present cluster. */
    void request(String file) {
        var source = new BackupSource(new BackupStorage(null, new PvcStorage("backups", null), null, null), file);
        set(new RestoreSpec(source, Objects.requireNonNull(cluster.bootstrapped)));
    }

    void set(@Nullable RestoreSpec request) {
        cluster.spec = cluster.spec.toBuilder().restore(request).build();
    }

    /** Ends the Job, if a PVC waits for one. Each backup is from the first epoch. */
    void finishJob(@Nullable String failure) {
        long epoch = RestoreRequest.recordedEpoch(cluster.annotations);
        RestoreRequest.of(cluster.spec, cluster.owner, cluster.bootstrapped, epoch)
                .ifPresent(request -> cluster.pvcs.values().stream()
                        .filter(pvc -> pvc.restore() != null
                                && pvc.identity().clusterId().equals(request.clusterId()))
                        .forEach(pvc -> {
                            pvc.annotate(Labels.RESTORE, failure);
                            if (failure == null) {
                                pvc.annotate(
                                        Labels.RESTORED_FROM, request.backup().file());
                                pvc.diskOf = request.clusterId();
                                firstEpochByCluster.put(request.clusterId(), epoch + SKIPPED_EPOCHS);
                            }
                        }));
    }

    boolean mayStopMembers() {
        return !firstEpochByCluster.isEmpty();
    }

    Optional<ModelPvc> committed() {
        return cluster.pvcs.values().stream()
                .filter(pvc -> pvc.staged() && pvc.bootstrapMark() != null)
                .findFirst();
    }

    /** Checks a write of a PVC's annotations against the order of the switch, and follows the switch. */
    void beforeChange(ModelPvc pvc, Map<String, String> next) {
        int id = Integer.parseInt(pvc.object().getMetadata().getLabels().get(Labels.MEMBER_ID));
        if (pvc.staged() && pvc.bootstrapMark() == null && next.containsKey(Labels.FOUNDED)) {
            check(pvc.identity().clusterId().equals(pvc.diskOf), "The switch begins without a verified backup");
        } else if (pvc.staged() && !next.containsKey(Labels.REMOVED)) {
            check(
                    pvc.identity().clusterId().equals(cluster.bootstrapped),
                    "A restored PVC is released while its request is in force");
            if (cluster.pvcs.containsValue(pvc)) {
                activate(id, pvc);
            }
        } else if (!pvc.removed() && next.containsKey(Labels.REMOVED)) {
            check(
                    !cluster.isMember(id) || committed().isPresent(),
                    "A member's PVC is marked as removed before a switch is committed");
            committed().ifPresent(target -> kept.add(pvc));
        }
    }

    void beforeEnsembleMark(@Nullable String clusterId) {
        check(
                committed().isEmpty()
                        || !committed().get().identity().clusterId().equals(clusterId)
                        || cluster.pvcs.values().stream().allMatch(ModelPvc::removed),
                "The Ensemble names the restored cluster while old PVCs are in use");
    }

    private void activate(int id, ModelPvc target) {
        check(
                kept.stream().allMatch(pvc -> pvc.processNode == null)
                        && cluster.pods.keySet().stream().noneMatch(cluster::runs),
                "The restored member may start while an old one runs");
        check(cluster.pvcs.values().stream().allMatch(ModelPvc::removed), "An old PVC is left to start on");
        check(
                !target.separateLog()
                        || !cluster.pvc(ClusterModel.NAMES.logPvc(id)).removed(),
                "The restored member may start before its log PVC is released");
        long firstEpoch =
                Objects.requireNonNull(firstEpochByCluster.get(target.identity().clusterId()));
        check(firstEpoch > cluster.balance.epoch(), "The restored cluster repeats zxids");
        restored.add(Objects.requireNonNull(target.annotation(Labels.RESTORED_FROM)));
        cluster.continueAs(target.identity());
        cluster.balance.skipTo(firstEpoch);
    }
}
