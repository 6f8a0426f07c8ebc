package dev.quorate.operator.execute;

import dev.quorate.operator.desired.backup.RestoreHistory;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Executes the steps that switch an Ensemble to a restored cluster, or discard that cluster's PVCs. */
record RestoreSteps(LiveObjects live) {
    boolean recordEpoch(Step.RecordEpoch step) {
        recordHistory(Map.of(Labels.EPOCH, Long.toString(step.epoch())), new MetadataPatch());
        return true;
    }

    /** Writes a {@link RestoreHistory} to the PVCs, and last to the Ensemble, because the caller repeats until it is there. */
    void recordHistory(Map<String, String> history, MetadataPatch forEnsemble) {
        for (PersistentVolumeClaim pvc : live.pvcs()) {
            if (!PvcSteps.isRemoved(pvc)) {
                var copy = new MetadataPatch();
                history.forEach(copy::annotate);
                live.patchPvc(pvc.getMetadata().getName(), copy);
            }
        }
        history.forEach(forEnsemble::annotate);
        live.patchEnsemble(forEnsemble);
    }

    /** The first write commits the switch, and the last one ends it. A repeat skips the writes that are done. */
    boolean switchCluster(Step.SwitchCluster step) {
        if (step.image() == null) {
            live.requirePvc(
                    step.pvc(), pvc -> pvc.getMetadata().getResourceVersion().equals(step.resourceVersion()));
        } else {
            commit(step);
        }
        var keep = new MetadataPatch().annotate(Labels.REMOVED, Labels.KEPT).ownedBy(null);
        step.oldPvcs().forEach(pvc -> live.patchPvc(pvc, keep));
        if (!Labels.isBootstrappedAs(live.ensemble(), step.clusterId())) {
            live.patchEnsemble(new MetadataPatch()
                    .annotate(Labels.FOUNDED, step.clusterId())
                    .annotate(Labels.RESTORED_AT, step.now().toString())
                    .annotate(Labels.RESTORE_REQUEST, null));
        }
        var release = new MetadataPatch().annotate(Labels.REMOVED, null);
        if (step.logPvc() != null) {
            live.patchPvc(step.logPvc(), release);
        }
        live.patchPvc(step.pvc(), release);
        return true;
    }

    private void commit(Step.SwitchCluster step) {
        var patch = new MetadataPatch()
                .ifVersion(step.resourceVersion())
                .annotate(Labels.FOUNDED, step.clusterId())
                .annotate(Labels.IMAGE, step.image());
        if (live.patchPvc(step.pvc(), patch).isEmpty()) {
            throw new StaleViewException("PVC " + step.pvc() + " is gone");
        }
    }

    /**
     * Returns the live PVC, unless the switch to its member has begun. Only the data PVC records that. An earlier attempt
     * at the same request has the same cluster id, but another member.
     */
    @Nullable
    PersistentVolumeClaim discardable(String name) {
        PersistentVolumeClaim found = live.api().get(PersistentVolumeClaim.class, name);
        if (found == null) {
            return null;
        }
        String clusterId = Labels.annotation(found, Labels.CLUSTER_ID).orElse("");
        if (!Labels.isStaged(found)
                || live.pvcs().stream()
                        .filter(pvc -> Objects.equals(memberId(pvc), memberId(found)))
                        .anyMatch(pvc -> Labels.isBootstrappedAs(pvc, clusterId))) {
            throw new StaleViewException("PVC " + name + " belongs to the ensemble now");
        }
        return found;
    }

    private static @Nullable String memberId(PersistentVolumeClaim pvc) {
        return pvc.getMetadata().getLabels().get(Labels.MEMBER_ID);
    }
}
