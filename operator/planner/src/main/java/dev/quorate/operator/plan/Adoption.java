package dev.quorate.operator.plan;

import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.meta.ResourceNames;
import dev.quorate.operator.plan.pods.RestoredPods;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.Adopt.Orphan;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.ObjectMeta;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Adopts what an operator created for an earlier Ensemble of this name, and what has no owner now, as after {@code
 * kubectl delete --cascade=orphan}. No member restarts. PVCs follow {@code claimPolicy} instead.
 */
final class Adoption {
    private Adoption() {}

    static Optional<Step> next(ObservedState observed) {
        List<Orphan> orphans = Stream.concat(
                        observed.pods().values().stream()
                                .filter(pod -> isOrphan(observed, pod))
                                .map(pod -> new Orphan("Pod", pod.name(), pod.uid())),
                        observed.objects().stream()
                                .filter(object -> isOrphan(observed.names(), object))
                                .map(object -> new Orphan(
                                        object.getKind(),
                                        object.getMetadata().getName(),
                                        object.getMetadata().getUid())))
                .toList();
        return orphans.isEmpty() ? Optional.empty() : Optional.of(new Step.Adopt(orphans));
    }

    /** A Pod that lost its PVC before it started is adopted in order to delete it, unless Velero still needs it. */
    private static boolean isOrphan(ObservedState observed, ObservedPod pod) {
        return pod.flags().contains(ObservedPod.Flag.OWNERLESS)
                && !pod.terminating()
                && (observed.runsOnItsPvc(pod)
                        || (pod.origin().pvcUid() != null
                                && !pod.started()
                                && !RestoredPods.isAdmittedCopy(observed, pod)
                                && !RestoredPods.isRestored(observed, pod)));
    }

    private static boolean isOrphan(ResourceNames names, HasMetadata object) {
        ObjectMeta metadata = object.getMetadata();
        boolean generated = switch (object.getKind()) {
            case "Service", "ServiceAccount", "PodDisruptionBudget", "NetworkPolicy", "Certificate" -> true;
            // These are listed by their labels, which a copy under another name has too.
            case "ConfigMap" -> metadata.getName().matches(names.config("\\p{XDigit}+"));
            // The spec may name other Secrets, which stay their author's.
            case "Secret" ->
                List.of(names.credentials(), names.binding(), names.memberCertificates(), names.operatorCa())
                        .contains(metadata.getName());
            default -> false;
        };
        return generated
                && metadata.getOwnerReferences().isEmpty()
                && !object.isMarkedForDeletion()
                && metadata.getLabels()
                        .entrySet()
                        .containsAll(Labels.common(names).entrySet());
    }
}
