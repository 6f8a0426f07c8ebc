package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.ClaimOwner;
import dev.quorate.operator.plan.step.Decision;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What concerns single members. None of these rules takes a serving member away. */
final class MemberRules {
    /** The rule that lets Pods start whose nodes are noted. */
    static final String ADMIT_PODS = "admit-pods";

    private MemberRules() {}

    /**
     * Notes on each claim where a process of its member may run, and only then lets it start. Whatever else is in doubt,
     * who has a node is not held up.
     */
    static Optional<Decision> noteNodes(Observed seen) {
        List<Step.NoteNodes.Note> notes = seen.pods().values().stream().flatMap(pod -> note(seen, pod).stream())
                .toList();
        // Where a quota refuses what lets a Pod start, all else relies on the notes alone.
        boolean noted = notes.stream()
                .allMatch(note -> seen.memberClaims().stream().anyMatch(claim -> claim.name().equals(note.claim())
                        && Objects.equals(claim.node(), note.node())));
        return notes.isEmpty()
                ? Optional.empty()
                : Optional.of(new Decision(noted ? ADMIT_PODS : "note-nodes", new Step.NoteNodes(notes)));
    }

    /** A Pod that has no node, or waits for its admission, has no process; but an older one may have. */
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
     * Kubernetes deletes a claim at once while its Pod has no node. On another one that is put back under that name its
     * member would vote with old data, so it is never let start there. No doubt holds up that it is made anew.
     */
    static Optional<Decision> removeBereftPod(Observed seen) {
        return seen.pods().values().stream()
                .filter(pod -> pod.ours() && !pod.terminating() && !pod.ended()
                        && !pod.begun() && (pod.node() == null || waitsForAdmission(seen, pod))
                        && pod.hasLost(seen.claims().get(pod.id())))
                .findFirst().map(pod -> new Decision("remove-bereft-pod", new Step.DeleteObject("Pod", pod.name(),
                        pod.uid(), "the volume claim that it was made for is gone")));
    }

    /** A Pod that has ended never starts its containers again; its place is needed. The note on the claim stays. */
    static Optional<Step> removeEndedPod(Observed seen, Desired desired, Membership membership) {
        return seen.pods().values().stream()
                .filter(pod -> pod.ended() && !pod.terminating() && !seen.isPausing(pod)).findFirst()
                .map(pod -> new Step.DeleteObject("Pod", pod.name(), pod.uid(),
                        "it has ended and is started again on its volume"));
    }

    /** Starts every member and every newcomer that has a claim, no Pod, and surely no process. */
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
     * The label of voters follows what members say, for the disruption budget. While nobody knows who votes in an
     * ensemble that was founded, what the labels say of it stays; and nobody loses one but by the leader's word.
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
