package dev.quorate.operator.act;

import com.fasterxml.jackson.databind.node.ObjectNode;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.Owner;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Executes the steps that switch an Ensemble to a restored cluster, or discard that cluster's PVCs. */
record RestoreSteps(ApiCalls api) {
    /** The first write commits the switch, and the last one ends it. A repeat skips the writes that are done. */
    boolean switchCluster(Step.SwitchCluster step, ResourceNames names, Owner owner) {
        boolean isCurrent = step.image() == null
                ? api.livePvcs(names).stream()
                        .map(PersistentVolumeClaim::getMetadata)
                        .anyMatch(pvc -> pvc.getName().equals(step.pvc())
                                && pvc.getResourceVersion().equals(step.resourceVersion()))
                : api.patchPvc(names, step.pvc(), commit(step)).isPresent();
        if (!isCurrent) {
            throw new StaleViewException("PVC " + step.pvc() + " has changed");
        }

        ObjectNode keep = api.annotationPatch(Labels.REMOVED, Labels.KEPT);
        ApiCalls.metadata(keep).putArray("ownerReferences");
        step.oldPvcs().forEach(pvc -> api.patchPvc(names, pvc, keep));
        if (!step.clusterId().equals(ApiCalls.annotation(api.liveEnsemble(names, owner), Labels.FOUNDED))) {
            api.annotateEnsemble(Map.of(Labels.FOUNDED, step.clusterId()), names, owner);
        }

        ObjectNode release = api.annotationPatch(Labels.REMOVED, null);
        if (step.logPvc() != null) {
            api.patchPvc(names, step.logPvc(), release);
        }
        api.patchPvc(names, step.pvc(), release);
        return true;
    }

    private ObjectNode commit(Step.SwitchCluster step) {
        ObjectNode patch = api.annotationPatch(Labels.FOUNDED, step.clusterId());
        ApiCalls.metadata(patch)
                .put("resourceVersion", step.resourceVersion())
                .withObjectProperty("annotations")
                .put(Labels.IMAGE, step.image());
        return patch;
    }

    /**
     * Returns the live PVC, unless the switch to its member has begun. Only the data PVC records that. An earlier attempt
     * at the same request has the same cluster id, but another member.
     */
    @Nullable
    PersistentVolumeClaim discardable(String name, ResourceNames names) {
        PersistentVolumeClaim live = api.client()
                .persistentVolumeClaims()
                .inNamespace(names.namespace())
                .withName(name)
                .get();
        if (live == null) {
            return null;
        }
        String clusterId = Objects.toString(ApiCalls.annotation(live, Labels.CLUSTER_ID), "");
        if (!Labels.isStaged(live)
                || api.livePvcs(names).stream()
                        .filter(pvc -> Objects.equals(memberId(pvc), memberId(live)))
                        .anyMatch(pvc -> clusterId.equals(ApiCalls.annotation(pvc, Labels.FOUNDED)))) {
            throw new StaleViewException("PVC " + name + " belongs to the ensemble now");
        }
        return live;
    }

    private static @Nullable String memberId(PersistentVolumeClaim pvc) {
        return pvc.getMetadata().getLabels().get(Labels.MEMBER_ID);
    }
}
