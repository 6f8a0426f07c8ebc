package dev.quorate.operator.plan;

import dev.quorate.crds.Ensemble;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc.PvcOwner;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import io.fabric8.kubernetes.api.model.HasMetadata;
import io.fabric8.kubernetes.api.model.Namespace;
import io.fabric8.kubernetes.api.model.OwnerReference;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Reports an object that has one of the ensemble's names but another owner. The operator never modifies it, and never
 * advises deleting a Pod, PVC or Secret: it may be a serving member, or hold the last copy of some data.
 */
final class ForeignObjects {
    private ForeignObjects() {}

    static Optional<Problem> problem(ObservedState observed) {
        Stream<Explanation> objects = sharedObjects(observed)
                .map(live ->
                        describe(observed, live.getKind(), live.getMetadata().getName(), false));
        // A terminating Pod, which may stay forever on a lost node, blocks only the member with the same name.
        Stream<Explanation> pods = observed.pods().values().stream()
                .filter(pod -> !pod.ours() && !pod.terminating())
                .map(pod -> describe(observed, "Pod", pod.name(), isOwnedMember(observed, pod)));
        Stream<Explanation> pvcs = observed.memberPvcs().stream()
                .filter(pvc -> pvc.ownership().owner() == PvcOwner.ANOTHER)
                .map(pvc -> describe(
                        observed,
                        "PersistentVolumeClaim",
                        pvc.name(),
                        pvc.recorded().identity() != null));
        return Stream.of(objects, pods, pvcs)
                .flatMap(each -> each)
                .findFirst()
                .map(explanation -> new Problem(Problem.Reason.ForeignObject, explanation));
    }

    /**
     * Returns the problem if it also stops repairs. A new ensemble may have the name of another application. A recreated
     * one must not start members on objects that Kubernetes is about to delete with the earlier Ensemble.
     */
    static Optional<Problem> stoppingRepairs(ObservedState observed) {
        return problem(observed)
                .filter(problem -> !observed.isBootstrapped()
                        || observed.live("Secret", observed.names().credentials())
                                .isEmpty()
                        || sharedObjects(observed)
                                .flatMap(live -> live.getMetadata().getOwnerReferences().stream())
                                .anyMatch(owner -> Ensemble.KIND.equals(owner.getKind())));
    }

    private static Stream<HasMetadata> sharedObjects(ObservedState observed) {
        if (observed.objects().stream().allMatch(live -> live instanceof Namespace || !observed.isForeign(live))) {
            return Stream.empty(); // without building the desired objects, which each plan would do six times
        }
        Stream<HasMetadata> generated = DesiredStates.of(observed).stream()
                .flatMap(desired ->
                        Stream.of(desired.prerequisites(), desired.supportingObjects(1), List.of(desired.binding())))
                .flatMap(List::stream)
                .flatMap(like -> observed.live(like).stream());
        // An administrator may create the credentials.
        Stream<HasMetadata> credentials = observed
                .live("Secret", observed.names().credentials())
                .stream()
                .filter(live -> live.getMetadata().getOwnerReferences().stream()
                        .map(OwnerReference::getController)
                        .anyMatch(Boolean.TRUE::equals));
        return Stream.concat(generated, credentials).filter(observed::isForeign);
    }

    private static boolean isOwnedMember(ObservedState observed, ObservedPod pod) {
        return observed.runsOnItsPvc(pod) && !pod.flags().contains(ObservedPod.Flag.OWNERLESS);
    }

    /** @param adoptable whether the object is this ensemble's in all but its owner references */
    private static Explanation describe(ObservedState observed, String kind, String name, boolean adoptable) {
        String object = kind + " " + name;
        if (adoptable) {
            return Explanation.of(object + " is part of this ensemble, but has another owner. Do not delete it. To "
                            + "return it to the operator without a restart, remove its owner: ")
                    .thenCommand(observed.names().kubectl() + "patch " + (kind.equals("Pod") ? "pod " : "pvc ") + name
                            + " --type=merge -p '{\"metadata\":{\"ownerReferences\":null}}'");
        }
        boolean holdsNoData = !List.of("Pod", "PersistentVolumeClaim", "Secret").contains(kind);
        return Explanation.of(object + " has a name that this ensemble needs, but does not belong to it. The operator "
                + "does not modify it, and waits until the name is free"
                + (!observed.isBootstrapped()
                        ? ". If another application uses it, give the Ensemble another name"
                        : holdsNoData ? ". If no other application uses it, remove it" : ""));
    }
}
