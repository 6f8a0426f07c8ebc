package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.ClaimOwner;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Rules that start, clean up and label the Pods of single members. None of them stops a serving member. */
final class MemberRules {
    private MemberRules() {}

    /** Records on each PVC the node on which its member's process may be running, and only then admits the Pod. */
    static Optional<Step> recordNodes(Observed seen) {
        List<Step.NoteNodes.Note> notes = pendingNotes(seen);
        return areRecorded(seen, notes) ? Optional.empty() : Optional.of(new Step.NoteNodes(notes));
    }

    /**
     * Admits Pods whose nodes are already recorded. This is a rule of its own because a quota may reject the admission
     * ConfigMap, while the other rules depend only on the annotations.
     */
    static Optional<Step> admitPods(Observed seen) {
        List<Step.NoteNodes.Note> notes = pendingNotes(seen);
        return !notes.isEmpty() && areRecorded(seen, notes) ? Optional.of(new Step.NoteNodes(notes)) : Optional.empty();
    }

    private static List<Step.NoteNodes.Note> pendingNotes(Observed seen) {
        return seen.pods().values().stream().flatMap(pod -> note(seen, pod).stream()).toList();
    }

    private static boolean areRecorded(Observed seen, List<Step.NoteNodes.Note> notes) {
        return notes.stream().allMatch(note -> seen.memberClaims().stream()
                .anyMatch(claim -> claim.name().equals(note.claim()) && Objects.equals(claim.node(), note.node())));
    }

    /**
     * A Pod that has no node or still waits for admission has no process. An earlier Pod may have one, so the
     * annotation stays.
     */
    private static Optional<Step.NoteNodes.Note> note(Observed seen, ObservedPod pod) {
        ObservedPvc claim = seen.claims().get(pod.id());
        String node = pod.stopped() ? null : pod.node();
        if (claim == null || claim.owner() == ClaimOwner.ANOTHER || pod.node() == null) {
            return Optional.empty();
        }
        if (pod.admission() != null && waitsForAdmission(seen, pod)) {
            boolean mayRun = pod.ours() && !pod.ended() && !pod.terminating() && !claim.terminating();
            return mayRun && !pod.hasLost(claim)
                    ? Optional.of(new Step.NoteNodes.Note(claim.name(), claim.uid(), node,
                            new Step.NoteNodes.Waiting(pod.name(), pod.uid(), pod.admission())))
                    : Optional.empty();
        }
        return Objects.equals(node, claim.node())
                ? Optional.empty()
                : Optional.of(new Step.NoteNodes.Note(claim.name(), claim.uid(), node, null));
    }

    private static boolean waitsForAdmission(Observed seen, ObservedPod pod) {
        return pod.admission() != null && seen.live("ConfigMap", pod.admission()).isEmpty();
    }

    /**
     * Deletes a Pod that has never run and whose PVC is gone.
     *
     * <p>Kubernetes deletes a PVC immediately while its Pod has no node. On a PVC restored under the same name the
     * member would vote with stale data, so the Pod is never admitted and has to be recreated.
     */
    static Optional<Step> removePodWithLostPvc(Observed seen) {
        return seen.pods().values().stream()
                .filter(pod -> pod.ours() && !pod.terminating() && !pod.ended()
                        && !pod.begun() && (pod.node() == null || waitsForAdmission(seen, pod))
                        && pod.hasLost(seen.claims().get(pod.id())))
                .findFirst()
                .map(pod -> new Step.DeleteObject("Pod", pod.name(), pod.uid(),
                        "the PVC for which it was created is gone"));
    }

    /** Deletes a Pod in a terminal phase, which never restarts its containers. The node annotation on its PVC stays. */
    static Optional<Step> removeEndedPod(Observed seen, Desired desired, Membership membership) {
        return seen.pods().values().stream()
                .filter(pod -> pod.ended() && !pod.terminating() && !seen.isPausing(pod)).findFirst()
                .map(pod -> new Step.DeleteObject("Pod", pod.name(), pod.uid(),
                        "it has terminated and will be recreated on the same PVC"));
    }

    /** Starts every current or joining member that has a PVC, no Pod, and provably no running process. */
    static Optional<Step> startMembers(Observed seen, Desired desired, Membership membership) {
        boolean founded = Diagnosis.isFounded(seen);
        List<Integer> leaving = TargetMembership.of(seen, membership).leaving(membership);
        var starts = new ArrayList<Step.StartMembers.Start>();
        for (ObservedPvc claim : startable(seen, membership)) {
            Desired as = StartupSpecSelector.of(seen, desired, membership, claim.id(), starts.isEmpty());
            if (seen.live(as.config()).isEmpty()) {
                return Optional.of(new Step.ApplyObjects(List.of(as.config())));
            }
            Pod former = StartupSpecSelector.former(seen, desired, membership, claim.id())
                    .filter(other -> seen.live(other.config()).isPresent())
                    .map(other -> other.pod(claim.id(), claim.uid(), founded, leaving)).orElse(null);
            starts.add(new Step.StartMembers.Start(as.pod(claim.id(), claim.uid(), founded, leaving),
                    claim.name(), claim.uid(), claim.node(), former));
        }
        return starts.isEmpty() ? Optional.empty() : Optional.of(new Step.StartMembers(starts));
    }

    private static List<ObservedPvc> startable(Observed seen, Membership membership) {
        List<Integer> retired = ScaleRules.retired(seen, membership);
        return membership.running().stream()
                .filter(id -> !retired.contains(id))
                .filter(id -> !seen.pods().containsKey(id) && seen.claims().containsKey(id))
                .map(id -> Objects.requireNonNull(seen.claims().get(id)))
                .filter(claim -> !claim.removed() && !claim.terminating()
                        && Diagnosis.oldProcess(seen, claim).isEmpty())
                .toList();
    }

    /**
     * Keeps the voter label, which the PodDisruptionBudget selects, in line with the reported configuration. After
     * bootstrap the labels stay unchanged while the membership is unknown, and a label is removed only if a leader can
     * confirm the removal.
     */
    static Optional<Step> labels(Observed seen, Desired desired, Membership membership) {
        var changes = new TreeMap<String, Map<String, @Nullable String>>();
        boolean founded = Diagnosis.isFounded(seen);
        if (founded && !membership.known()) {
            return Optional.empty();
        }
        Step.Contact leader = Contacts.leader(seen).orElse(null);
        for (ObservedPod pod : seen.pods().values()) {
            String voter = ScaleRules.isVoterSoon(seen, membership, pod.id()) ? "true" : null;
            boolean told = voter != null || leader != null || !founded;
            if (!Objects.equals(voter, pod.voterLabel()) && !pod.terminating() && told) {
                var label = new TreeMap<String, @Nullable String>();
                label.put(Labels.VOTER, voter);
                changes.put(pod.name(), label);
            }
        }
        return changes.isEmpty() ? Optional.empty() : Optional.of(new Step.LabelPods(changes, leader));
    }
}
