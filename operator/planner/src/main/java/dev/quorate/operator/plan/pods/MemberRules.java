package dev.quorate.operator.plan.pods;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.desired.pod.AntiAffinity;
import dev.quorate.operator.plan.membership.PlacementRules;
import dev.quorate.operator.plan.membership.ScaleRules;
import dev.quorate.operator.plan.membership.TargetMembership;
import dev.quorate.operator.plan.rollout.StartupSpecSelector;
import dev.quorate.operator.plan.state.CopyDetector;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.PvcOwner;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.MemberContacts;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Rules that start, clean up and label the Pods of single members. None of them stops a serving member. */
public final class MemberRules {
    private MemberRules() {}

    /** Records on each PVC the node on which its member's process may be running, and only then admits the Pod. */
    public static Optional<Step> recordNodes(ObservedState observed) {
        List<Step.RecordNodes.Note> notes = pendingNotes(observed);
        return areRecorded(observed, notes) ? Optional.empty() : Optional.of(new Step.RecordNodes(notes));
    }

    /**
     * Admits Pods whose nodes are already recorded. This is a rule of its own because a quota may reject the admission
     * ConfigMap, while the other rules depend only on the annotations.
     */
    public static Optional<Step> admitPods(ObservedState observed) {
        List<Step.RecordNodes.Note> notes = pendingNotes(observed);
        return !notes.isEmpty() && areRecorded(observed, notes)
                ? Optional.of(new Step.RecordNodes(notes))
                : Optional.empty();
    }

    private static List<Step.RecordNodes.Note> pendingNotes(ObservedState observed) {
        return observed.pods().values().stream()
                .flatMap(pod -> note(observed, pod).stream())
                .toList();
    }

    private static boolean areRecorded(ObservedState observed, List<Step.RecordNodes.Note> notes) {
        return notes.stream()
                .allMatch(note -> observed.memberPvcs().stream()
                        .anyMatch(pvc -> pvc.name().equals(note.pvc())
                                && Objects.equals(pvc.host().node(), note.node())));
    }

    /**
     * A Pod that has no node or still waits for admission has no process. An earlier Pod may have one, so the
     * annotation stays.
     */
    private static Optional<Step.RecordNodes.Note> note(ObservedState observed, ObservedPod pod) {
        ObservedPvc pvc = observed.pvcs().get(pod.id());
        String node = pod.stopped() ? null : pod.node();
        if (pvc == null || pvc.ownership().owner() == PvcOwner.ANOTHER || pod.node() == null) {
            return Optional.empty();
        }
        if (!pod.ours() && pvc.recorded().identity() == null) {
            return Optional.empty(); // Both belong to another application, such as a StatefulSet of the same name.
        }
        if (pod.origin().admission() != null && waitsForAdmission(observed, pod)) {
            boolean mayRun =
                    pod.ours() && !pod.terminal() && !pod.terminating() && !pvc.terminating() && !pvc.removed();
            return mayRun && !pod.hasLost(pvc)
                    ? Optional.of(new Step.RecordNodes.Note(
                            pvc.name(),
                            pvc.uid(),
                            node,
                            new Step.RecordNodes.Waiting(
                                    pod.name(), pod.uid(), pod.origin().admission())))
                    : Optional.empty();
        }
        return Objects.equals(node, pvc.host().node())
                ? Optional.empty()
                : Optional.of(new Step.RecordNodes.Note(pvc.name(), pvc.uid(), node, null));
    }

    static boolean waitsForAdmission(ObservedState observed, ObservedPod pod) {
        return pod.origin().admission() != null
                && observed.live("ConfigMap", pod.origin().admission()).isEmpty();
    }

    /**
     * Deletes a Pod that has never run and whose PVC is gone.
     *
     * <p>Kubernetes deletes a PVC immediately while its Pod has no node. On a PVC restored under the same name the
     * member would vote with stale data, so the Pod is never admitted and has to be recreated.
     */
    public static Optional<Step> removePodWithLostPvc(ObservedState observed) {
        return observed.pods().values().stream()
                .filter(pod -> pod.ours()
                        && !pod.terminating()
                        && !pod.terminal()
                        && !pod.started()
                        && (pod.node() == null || waitsForAdmission(observed, pod))
                        && pod.hasLost(observed.pvcs().get(pod.id())))
                .findFirst()
                .map(pod -> new Step.DeleteObject(
                        "Pod", pod.name(), pod.uid(), "the PVC for which it was created is gone"));
    }

    /** Deletes a Pod in a terminal phase, which never restarts its containers. The node annotation on its PVC stays. */
    public static Optional<Step> removeTerminalPod(
            ObservedState observed, DesiredState desired, Membership membership) {
        return observed.pods().values().stream()
                .filter(pod -> pod.ours() && pod.terminal() && !pod.terminating() && !observed.isBackingOff(pod))
                .findFirst()
                .map(pod -> new Step.DeleteObject(
                        "Pod", pod.name(), pod.uid(), "it has terminated and will be recreated on the same PVC"));
    }

    /** Starts every current or joining member that has a PVC, no Pod, and provably no running process. */
    public static Optional<Step> startMembers(ObservedState observed, DesiredState desired, Membership membership) {
        boolean bootstrapped = observed.isBootstrapped();
        List<Integer> leaving = TargetMembership.of(observed, membership).leaving(membership);
        var starts = new ArrayList<Step.StartMembers.Start>();
        for (ObservedPvc pvc : startable(observed, membership)) {
            DesiredState selected = StartupSpecSelector.of(observed, desired, membership, pvc.id(), starts.isEmpty());
            if (!observed.refusals().allowsPod(selected.spec())
                    || StartupSpecSelector.awaitsTrial(observed, selected, membership, pvc.id(), starts.isEmpty())) {
                continue;
            }
            if (observed.live(selected.config()).isEmpty()) {
                return Optional.of(new Step.ApplyObjects(List.of(selected.config())));
            }
            List<Integer> replaced = PlacementRules.predecessors(observed, membership, pvc.id());
            Function<DesiredState, Pod> pod = state -> AntiAffinity.exempting(
                    apartFromOriginal(observed, state.pod(pvc.id(), pvc.uid(), bootstrapped, leaving)),
                    observed.names(),
                    replaced);
            Pod former = StartupSpecSelector.former(observed, desired, membership, pvc.id())
                    .filter(other -> observed.live(other.config()).isPresent())
                    .map(pod)
                    .orElse(null);
            starts.add(new Step.StartMembers.Start(
                    pod.apply(selected), pvc.name(), pvc.uid(), pvc.host().node(), former));
        }
        return starts.isEmpty() ? Optional.empty() : Optional.of(new Step.StartMembers(starts));
    }

    private static Pod apartFromOriginal(ObservedState observed, Pod pod) {
        return CopyDetector.recorded(observed)
                .map(copy -> pod.edit()
                        .editSpec()
                        .addAllToHostAliases(copy.hostAliases())
                        .endSpec()
                        .build())
                .orElse(pod);
    }

    private static List<ObservedPvc> startable(ObservedState observed, Membership membership) {
        List<Integer> retired = ScaleRules.retired(observed, membership);
        return membership.running().stream()
                .filter(id -> !retired.contains(id))
                .filter(id ->
                        !observed.pods().containsKey(id) && observed.pvcs().containsKey(id))
                .map(id -> Objects.requireNonNull(observed.pvcs().get(id)))
                .filter(pvc -> !pvc.removed()
                        && pvc.ownership().owner() != PvcOwner.ANOTHER
                        && !pvc.terminating()
                        && !observed.hasLostLog(pvc.id())
                        && !pvc.host().mayRunOldProcess())
                .toList();
    }

    /**
     * Keeps the voter label, which the PodDisruptionBudget selects, in line with the reported configuration. After
     * bootstrap the labels stay unchanged while the membership is unknown, and a label is removed only if a leader can
     * confirm the removal.
     */
    public static Optional<Step> labels(ObservedState observed, DesiredState desired, Membership membership) {
        var changes = new TreeMap<String, Map<String, @Nullable String>>();
        boolean bootstrapped = observed.isBootstrapped();
        boolean foreignBudget = observed.live(
                        "PodDisruptionBudget", observed.names().disruptionBudget())
                .filter(observed::isForeign)
                .isPresent();
        if (foreignBudget || (bootstrapped && !membership.known())) {
            return Optional.empty();
        }
        Step.Contact leader = MemberContacts.leader(observed).orElse(null);
        for (ObservedPod pod : observed.pods().values()) {
            String voter = ScaleRules.isVoterSoon(observed, membership, pod.id()) ? "true" : null;
            boolean confirmed = voter != null || leader != null || !bootstrapped;
            if (!Objects.equals(voter, pod.labels().voter()) && pod.ours() && !pod.terminating() && confirmed) {
                var label = new TreeMap<String, @Nullable String>();
                label.put(Labels.VOTER, voter);
                changes.put(pod.name(), label);
            }
        }
        return changes.isEmpty() ? Optional.empty() : Optional.of(new Step.LabelPods(changes, leader));
    }
}
