package dev.quorate.operator.plan.storage;

import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.storage.LogVolumes;
import dev.quorate.operator.desired.storage.StorageRequests;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.PvcOwner;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.PersistentVolumeClaim;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Applies a corrected {@code spec.storage} to PVCs that never got a volume, deletes those of removed members, and explains
 * what the others wait for. The spec of such a PVC cannot be changed. A PVC that has or had a volume is never deleted here.
 */
public final class UnboundPvcRules {
    /** Kubernetes sets this annotation when it asks a provisioner for a volume. */
    private static final String PROVISIONER = "volume.kubernetes.io/storage-provisioner";

    private UnboundPvcRules() {}

    /**
     * Deletes the outdated PVCs of initial members. The bootstrap rule creates a data PVC again, and this rule a log
     * PVC. After bootstrap only joining members have such PVCs, and they are replaced instead.
     */
    public static Optional<Step> recreate(ObservedState observed, DesiredState desired, Membership membership) {
        if (observed.isBootstrapped() || observed.spec().paused()) {
            return Optional.empty();
        }
        var uidsByPvc = new TreeMap<String, String>();
        desired.identity().initialMembers().stream()
                .filter(id -> isUnused(observed, id))
                .flatMap(id -> outdated(observed, id))
                .forEach(pvc -> uidsByPvc.put(pvc.name(), pvc.uid()));
        if (!uidsByPvc.isEmpty()) {
            return Optional.of(new Step.DeleteUnboundPvcs(uidsByPvc));
        }
        List<PersistentVolumeClaim> logs = observed.memberPvcs().stream()
                .filter(data -> needsLogPvc(observed, data))
                .map(data -> LogVolumes.pvc(
                        observed.names().logPvc(data.id()),
                        desired.pvc(data.id()),
                        observed.spec().storage()))
                .toList();
        return logs.isEmpty() ? Optional.empty() : Optional.of(new Step.Bootstrap(desired.identity(), logs));
    }

    /** Deletes the PVCs of removed members that never had a volume. They hold nothing to retain, and use up quota. */
    public static Optional<Step> prune(ObservedState observed, DesiredState desired, Membership membership) {
        if (!membership.known() || membership.changing() || observed.spec().paused()) {
            return Optional.empty();
        }
        var uidsByPvc = new TreeMap<String, String>();
        Stream.of(observed.pvcs(), observed.planningInputs().logPvcs())
                .flatMap(pvcs -> pvcs.values().stream())
                .filter(pvc -> pvc.removed()
                        && !pvc.staged()
                        && isUnbound(pvc)
                        && !membership.running().contains(pvc.id())
                        && !observed.pods().containsKey(pvc.id()))
                .forEach(pvc -> uidsByPvc.put(pvc.name(), pvc.uid()));
        return uidsByPvc.isEmpty() ? Optional.empty() : Optional.of(new Step.DeleteUnboundPvcs(uidsByPvc));
    }

    /** Whether no Pod of the member is known to have run, and no restore has finished on its volumes. */
    private static boolean isUnused(ObservedState observed, int id) {
        ObservedPvc data = observed.pvcs().get(id);
        return data == null
                || data.volume().pendingRequest() != null
                || (data.host().node() == null
                        && data.recorded().inputs() == null
                        && (data.recorded().restore() != null
                                || observed.spec().backupToRestore().isEmpty()));
    }

    private static boolean needsLogPvc(ObservedState observed, ObservedPvc data) {
        return data.separateLog()
                && !data.terminating()
                && observed.spec().storage().log() != null
                && !observed.planningInputs().logPvcs().containsKey(data.id())
                && isUnused(observed, data.id());
    }

    /** Returns the member's PVCs that never had a volume and were created for other storage than the spec asks for. */
    public static Stream<ObservedPvc> outdated(ObservedState observed, int id) {
        StorageSpec storage = observed.spec().storage();
        return unbound(observed, id)
                .filter(pvc -> LogVolumeRules.isLog(observed, pvc)
                        ? !Objects.equals(pvc.volume().pendingRequest(), StorageRequests.ofLog(storage))
                        : !Objects.equals(pvc.volume().pendingRequest(), StorageRequests.ofData(storage))
                                || pvc.separateLog() != (storage.log() != null));
    }

    private static Stream<ObservedPvc> unbound(ObservedState observed, int id) {
        return Stream.of(observed.pvcs(), observed.planningInputs().logPvcs())
                .flatMap(pvcs -> Stream.ofNullable(pvcs.get(id)))
                .filter(pvc -> isUnbound(pvc) && (!pvc.removed() || pvc.staged()));
    }

    private static boolean isUnbound(ObservedPvc pvc) {
        return pvc.volume().pendingRequest() != null
                && !pvc.terminating()
                && pvc.ownership().owner() != PvcOwner.ANOTHER;
    }

    /** Names the member's PVCs that have no volume, each with its StorageClass. Only the PVC's Events say why. */
    public static Optional<Explanation> explain(ObservedState observed, int id) {
        List<ObservedPvc> pvcs = unbound(observed, id).toList();
        if (pvcs.isEmpty()) {
            return Optional.empty();
        }
        Optional<ObservedPvc> classless =
                pvcs.stream().filter(pvc -> pvc.volume().className() == null).findFirst();
        if (classless.isPresent()) {
            // Kubernetes writes the default class into each PVC that names none, also if the class is added later.
            return Optional.of(Explanation.of("PVC " + classless.get().name()
                            + " has no volume, because the cluster has no default StorageClass. Make a class the default, "
                            + "or set spec.storage.className to one of: ")
                    .thenCommand("kubectl get storageclass"));
        }
        return Optional.of(Explanation.of(
                        pvcs.stream().map(pvc -> describe(observed, pvc)).collect(Collectors.joining(", and "))
                                + ". If that lasts, check that the class exists, that its provisioner runs and offers such a volume, or correct spec.storage: ")
                .thenCommand(observed.names().kubectl() + "describe pvc "
                        + pvcs.stream().map(ObservedPvc::name).collect(Collectors.joining(" "))));
    }

    private static String describe(ObservedState observed, ObservedPvc pvc) {
        String provisioner = observed.live("PersistentVolumeClaim", pvc.name())
                .map(live -> live.getMetadata().getAnnotations())
                .map(annotations -> annotations.get(PROVISIONER))
                .map(name -> " (provisioner " + name + ")")
                .orElse("");
        String className = Objects.toString(pvc.volume().className(), "");
        return "PVC " + pvc.name() + " has no volume "
                + (className.isEmpty() ? "and no StorageClass" : "from StorageClass " + className + provisioner);
    }
}
