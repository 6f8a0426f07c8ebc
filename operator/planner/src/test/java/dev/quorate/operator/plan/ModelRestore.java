package dev.quorate.operator.plan;

import static dev.quorate.operator.plan.ClusterModel.check;

import dev.quorate.crds.BackupSource;
import dev.quorate.crds.BackupStorage;
import dev.quorate.crds.PvcStorage;
import dev.quorate.crds.RestoreSpec;
import dev.quorate.operator.desired.backup.RestoreRequest;
import dev.quorate.operator.plan.step.Step;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The part of a {@link ClusterModel} that restores a backup in place: the request, the Job and the switch. */
final class ModelRestore {
    private static final long SKIPPED_EPOCHS = 4L << 24;

    /** The PVCs that a switch has marked. */
    final List<ModelPvc> kept = new ArrayList<>();

    /** The file of each finished switch. */
    final List<String> restored = new ArrayList<>();

    /** After how many of its writes the operator is killed in a switch. */
    int writesUntilKill = Integer.MAX_VALUE;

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
                        .filter(pvc ->
                                pvc.restore != null && pvc.identity.clusterId().equals(request.clusterId()))
                        .forEach(pvc -> {
                            pvc.restore = failure;
                            pvc.version++;
                            if (failure == null) {
                                pvc.restoredFrom = request.backup().file();
                                pvc.diskOf = request.clusterId();
                                firstEpochByCluster.put(request.clusterId(), epoch + SKIPPED_EPOCHS);
                            }
                        }));
    }

    boolean hasVerifiedBackup() {
        return !firstEpochByCluster.isEmpty();
    }

    Optional<ModelPvc> committed() {
        return cluster.pvcs.values().stream()
                .filter(pvc -> pvc.staged && pvc.bootstrapMark != null)
                .findFirst();
    }

    void discard(Step.DeleteObject step) {
        ModelPvc pvc = cluster.findPvc(step.name());
        if (pvc != null
                && pvc.uid.equals(step.uid())
                && pvc.staged
                && cluster.pvcs.values().stream()
                        .filter(other -> other.identity.equals(pvc.identity))
                        .noneMatch(other -> pvc.identity.clusterId().equals(other.bootstrapMark))) {
            Stream.of(cluster.pvcs, cluster.logPvcs).forEach(all -> all.values().remove(pvc));
        }
    }

    void switchCluster(Step.SwitchCluster step) {
        ModelPvc target = cluster.findPvc(step.pvc());
        if (target == null || !Integer.toString(target.version).equals(step.resourceVersion())) {
            return;
        }
        check(step.clusterId().equals(target.diskOf), "The switch begins without a verified backup");
        var writes = new ArrayList<Runnable>();
        writes.add(() -> {
            target.bootstrapMark = step.clusterId();
            target.version++;
        });
        step.oldPvcs().forEach(name -> writes.add(() -> keep(name)));
        writes.add(() -> cluster.bootstrapped = step.clusterId());
        Optional.ofNullable(step.logPvc()).ifPresent(name -> writes.add(() -> release(cluster.pvc(name))));
        writes.add(() -> activate(target));
        writes.stream().limit(writesUntilKill).forEach(Runnable::run);
    }

    private void keep(String name) {
        ModelPvc pvc = cluster.findPvc(name);
        if (pvc != null) {
            pvc.removed = true;
            pvc.toDelete = false;
            pvc.owned = false;
            pvc.version++;
            kept.add(pvc);
        }
    }

    private static void release(ModelPvc pvc) {
        pvc.removed = false;
        pvc.staged = false;
        pvc.version++;
    }

    private void activate(ModelPvc target) {
        check(
                kept.stream().allMatch(pvc -> pvc.processNode == null)
                        && cluster.pods.keySet().stream().noneMatch(cluster::runs),
                "The restored member may start while an old one runs");
        check(cluster.pvcs.values().stream().allMatch(pvc -> pvc.removed), "An old PVC is left to start on");
        long firstEpoch = Objects.requireNonNull(firstEpochByCluster.get(target.identity.clusterId()));
        check(firstEpoch > cluster.balance.epoch(), "The restored cluster repeats zxids");
        release(target);
        restored.add(Objects.requireNonNull(target.restoredFrom));
        cluster.continueAs(target.identity);
        cluster.balance.skipTo(firstEpoch);
    }
}
