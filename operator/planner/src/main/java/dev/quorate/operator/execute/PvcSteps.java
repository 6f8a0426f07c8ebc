package dev.quorate.operator.execute;

import dev.quorate.crds.Ensemble;
import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.backup.RestoreHistory;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.desired.meta.ClusterIdentity;
import dev.quorate.operator.desired.meta.Defaults;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.pod.PodStartGate;
import dev.quorate.operator.desired.storage.StorageRequests;
import dev.quorate.operator.execute.ClusterApi.Codes;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.ConfigMap;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Quantity;
import io.fabric8.kubernetes.client.KubernetesClientException;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Executes the steps that create, expand and delete PVCs, and those that record the operator's state on them. */
record PvcSteps(LiveObjects live, MemberSteps members) {
    /** Whether a member may start on the PVC, or join with it. */
    static boolean isUsable(PersistentVolumeClaim pvc) {
        return !pvc.isMarkedForDeletion() && !isRemoved(pvc);
    }

    static boolean isRemoved(PersistentVolumeClaim pvc) {
        return Labels.annotation(pvc, Labels.REMOVED).isPresent();
    }

    /** Checks live state, because a stale cache could otherwise cause a second bootstrap of the same ensemble. */
    boolean bootstrap(Step.Bootstrap step) {
        ClusterIdentity identity = step.identity();
        if (Labels.isBootstrappedAs(live.ensemble(), identity.clusterId())) {
            throw new StaleViewException("Cluster " + identity.clusterId() + " is already bootstrapped");
        }
        List<String> initial =
                identity.initialMembers().stream().map(live.names()::pvc).toList();
        for (PersistentVolumeClaim pvc : live.pvcs()) {
            String name = pvc.getMetadata().getName();
            boolean foreign = !identity.equals(ClusterIdentity.of(pvc)) && (!isRemoved(pvc) || initial.contains(name));
            if (foreign || Labels.isBootstrappedAs(pvc, identity.clusterId())) {
                throw new StaleViewException("PVC " + name + " was not in the planner's view");
            }
        }
        return createAll(step.missing());
    }

    /** PVCs of two clusters would make the ensemble's identity ambiguous. */
    boolean addLearners(Step.AddLearners step) {
        live.ensemble();
        for (PersistentVolumeClaim pvc : live.pvcs()) {
            if (!isRemoved(pvc) && !step.identity().equals(ClusterIdentity.of(pvc))) {
                throw new StaleViewException("PVC " + pvc.getMetadata().getName() + " belongs to another cluster");
            }
        }
        return createAll(step.pvcs());
    }

    /** Stops at the first failure, because a data PVC must not exist without the log PVC before it. */
    private boolean createAll(List<PersistentVolumeClaim> pvcs) {
        boolean changed = false;
        for (PersistentVolumeClaim pvc : pvcs) {
            changed |= live.create(pvc);
        }
        return changed;
    }

    /**
     * Marks the Ensemble first, because its mark prevents a second bootstrap. Marks the PVCs last, because the step
     * repeats while a PVC lacks the mark.
     */
    boolean markBootstrapped(Step.MarkBootstrapped step) {
        if (step.ensemble()) {
            var mark = new MetadataPatch().annotate(Labels.FOUNDED, step.clusterId());
            List<PersistentVolumeClaim> pvcs = live.pvcs();
            Defaults.stored(Map.of(), pvcs).map(Defaults::text).ifPresent(text -> mark.annotate(Labels.DEFAULTS, text));
            RestoreHistory.merge(Stream.concat(pvcs.stream(), Stream.of(live.ensemble()))
                            .map(object -> object.getMetadata().getAnnotations())
                            .toList())
                    .forEach(mark::annotate);
            live.patchEnsemble(mark);
        }
        for (Pod pod : live.pods()) {
            if (!Labels.isBootstrappedAs(pod, "true")) {
                live.api()
                        .patch(
                                Pod.class,
                                pod.getMetadata().getName(),
                                new MetadataPatch().annotate(Labels.FOUNDED, "true"));
            }
        }
        return annotate(step.pvcs(), Labels.FOUNDED, step.clusterId());
    }

    boolean annotate(List<String> pvcs, String key, @Nullable String value) {
        pvcs.forEach(pvc -> live.patchPvc(pvc, new MetadataPatch().annotate(key, value)));
        return true;
    }

    /** Records the node on which each member may be running, and then admits the Pod that waits for that. */
    boolean recordNodes(Step.RecordNodes step) {
        return LiveObjects.forEach(step.notes(), note -> {
            if (note.node() == null && hasActivePod(note.pvc())) {
                throw new StaleViewException("A new Pod uses PVC " + note.pvc() + " now");
            }
            var patch = new MetadataPatch()
                    .ifUid(note.pvcUid())
                    .annotate(Labels.NODE, note.node())
                    .annotate(Labels.NODE_CLAIM, note.node() == null ? null : note.pvcUid());
            // The Pod is scheduled, so a PVC that is not terminating now exists at least as long as the Pod.
            if (live.patchPvc(note.pvc(), patch)
                            .filter(pvc -> !pvc.isMarkedForDeletion())
                            .isPresent()
                    && note.waiting() != null) {
                admit(note.waiting());
            }
            return true;
        });
    }

    /** The node of a stopped Pod must not be cleared once its successor may have been admitted. */
    private boolean hasActivePod(String pvc) {
        int id = Integer.parseInt(pvc.substring(pvc.lastIndexOf('-') + 1));
        Pod pod = live.api().get(Pod.class, live.names().pod(id));
        return pod != null && !pod.isMarkedForDeletion() && !ObservedPod.isTerminal(pod);
    }

    /** Creates the ConfigMap without which the Pod's container cannot start. */
    private void admit(Step.RecordNodes.Waiting pod) {
        ConfigMap admission = PodStartGate.configMap(live.names(), pod.admission(), pod.pod(), pod.podUid());
        admission.setMetadata(live.owner().common().addTo(admission.getMetadata()));
        live.create(admission);
        try {
            live.api()
                    .patch(
                            Pod.class,
                            pod.pod(),
                            new MetadataPatch().ifUid(pod.podUid()).annotate(Labels.ADMITTED, "true"));
        } catch (KubernetesClientException e) {
            // Any change of the Pod wakes a kubelet that has missed the ConfigMap. Without one, it retries after 10 s.
        }
    }

    boolean recordNamespace(Step.RecordNamespace step) {
        step.pvcUids()
                .forEach((pvc, uid) -> live.patchPvc(
                        pvc,
                        new MetadataPatch()
                                .ifUid(uid)
                                .annotate(Labels.NAMESPACE, step.namespace().text())
                                .annotate(Labels.COPY_OF, step.copyOf())));
        return true;
    }

    boolean recordInputs(Step.RecordInputs step) {
        for (Step.RecordInputs.ReadyWith note : step.notes()) {
            PodInputs inputs = note.inputs();
            live.patchPvc(
                    note.pvc(),
                    inputs == null
                            ? new MetadataPatch().annotate(Labels.INPUTS, null).annotate(Labels.INPUTS_OF, null)
                            : new MetadataPatch()
                                    .annotate(Labels.INPUTS, inputs.text())
                                    .annotate(Labels.INPUTS_OF, live.owner().uid())
                                    .annotate(Labels.IMAGE, inputs.image()));
        }
        return true;
    }

    boolean setOwners(Step.SetPvcOwners step) {
        if (step.pvcs().stream().anyMatch(each -> each.owner() != null)) {
            Ensemble ensemble = live.ensemble();
            if (ensemble.getSpec() == null || ensemble.getSpec().storage().claimPolicy() != ClaimPolicy.Delete) {
                throw new StaleViewException("spec.storage.claimPolicy is no longer Delete");
            }
            // The admission policy reads the status, so that must announce an owner before a PVC with data gets one.
            if (ensemble.getStatus() != null && ensemble.getStatus().claimPolicy() == ClaimPolicy.Retain) {
                throw new StaleViewException("status.claimPolicy is not Delete yet");
            }
        }
        // The patch replaces the whole list, so it must fail if the list has changed since it was read.
        step.pvcs()
                .forEach(each -> live.patchPvc(
                        each.pvc(),
                        new MetadataPatch().ifVersion(each.resourceVersion()).ownedBy(each.owner())));
        return true;
    }

    boolean markRemoved(Step.MarkPvcsRemoved step) {
        members.requireRemoved(step.ids(), step.leader());
        return annotate(step.pvcs(), Labels.REMOVED, step.kept() ? Labels.KEPT : Labels.TO_DELETE);
    }

    boolean delete(Step.DeletePvc step) {
        members.requireRemoved(List.of(step.id()), step.leader());
        live.api().delete(live.requirePvc(step.pvc(), pvc -> LiveObjects.hasUid(pvc, step.uid()) && isRemoved(pvc)));
        return true;
    }

    /** The deletion names the resource version, so it fails if the PVC gets a volume after the check. */
    boolean deleteUnbound(Step.DeleteUnboundPvcs step) {
        step.uidsByPvc()
                .forEach((name, uid) -> live.api()
                        .delete(live.requirePvc(
                                name, pvc -> LiveObjects.hasUid(pvc, uid) && StorageRequests.isNeverBound(pvc))));
        return true;
    }

    /** Raises a PVC's storage request. If the StorageClass does not allow that, the API server's reason is reported. */
    boolean expand(Step.ExpandPvc step) {
        Quantity size = Quantity.parse(step.size());
        live.requirePvc(
                step.pvc(),
                pvc -> LiveObjects.hasUid(pvc, step.uid())
                        && pvc.getSpec()
                                        .getResources()
                                        .getRequests()
                                        .getOrDefault("storage", new Quantity("0"))
                                        .compareTo(size)
                                < 0);
        try {
            live.api().resize(step.pvc(), step.size());
            return true;
        } catch (KubernetesClientException e) {
            if (e.getCode() != Codes.FORBIDDEN && e.getCode() != Codes.INVALID) {
                throw e;
            }
            throw new StepRefusedException(Problem.Reason.VolumeCannotGrow, step.refusal(ClusterApi.message(e)));
        }
    }
}
