package dev.quorate.operator.plan;

import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.NodeSeen;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.ChangeMembers;
import dev.quorate.operator.plan.step.Step.Contact;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;

/**
 * Rules that move the ensemble from its current to its target membership.
 *
 * <p>New members synchronize as non-voting learners. One joint reconfiguration then adds all of them and removes the
 * members that leave. The Pods of removed members are deleted, and their PVCs follow {@code claimPolicy}. The spec may
 * reverse the change at any point.
 */
final class ScaleRules {
    private ScaleRules() {}

    /** Creates the PVCs of new members. The PVC reserves the member's id. */
    static Optional<Step> addLearners(Observed seen, Desired desired, Membership membership) {
        if (!membership.known() || membership.changing()) {
            return Optional.empty();
        }
        List<Integer> newcomers = TargetMembership.of(seen, membership).newcomers();
        return newcomers.isEmpty()
                ? Optional.empty()
                : Optional
                        .of(new Step.AddLearners(desired.identity(),
                                newcomers.stream().map(desired::learnersClaim).toList()));
    }

    /**
     * Submits the reconfiguration once the new members are in sync and a quorum of the new voters is available. If
     * voters are added, the PodDisruptionBudget and the labels have been updated before.
     */
    static Optional<Step> changeMembers(Observed seen, Desired desired, Membership membership) {
        if (!isDue(seen, membership)) {
            return Optional.empty();
        }
        TargetMembership goal = TargetMembership.of(seen, membership);
        Optional<Contact> leader = Contacts.leader(seen);
        return leader.map(contact -> new ChangeMembers(membership.version(),
                goal.changed(membership).stream()
                        .map(id -> desired.memberLine(id, goal.voters().contains(id))).toList(),
                joiners(goal, membership).stream().map(id -> seen.names().claim(id)).toList(),
                goal.leaving(membership), contact));
    }

    private static List<Integer> joiners(TargetMembership goal, Membership membership) {
        return membership.joining().stream().filter(goal::names).toList();
    }

    /** Asks a leader that is about to be removed to hand over first, which is faster than detecting its absence. */
    static Optional<Step> handOverBefore(Observed seen, Desired desired, Membership membership) {
        boolean leads = isDue(seen, membership) && membership.voters().size() > 1
                && TargetMembership.of(seen, membership)
                        .leaving(membership).stream().anyMatch(id -> Contacts.isLeader(seen, id));
        return leads ? Contacts.leader(seen).map(Step.HandOverLeader::new) : Optional.empty();
    }

    /** Whether the ensemble can be reconfigured to the target membership now. */
    static boolean isDue(Observed seen, Membership membership) {
        if (!membership.known() || membership.changing()) {
            return false;
        }
        TargetMembership goal = TargetMembership.of(seen, membership);
        long inSync = goal.voters().stream().filter(id -> isFit(seen, membership, id)).count();
        return !goal.isReached(membership) && goal.newcomers().isEmpty()
                && goal.rising(membership).stream().allMatch(id -> isFit(seen, membership, id))
                && inSync > goal.voters().size() / 2;
    }

    /**
     * A joining member must be Ready. An existing member only has to be in sync, since the change makes its readiness
     * no worse.
     */
    private static boolean isFit(Observed seen, Membership membership, int id) {
        return membership.joining().contains(id) ? Diagnosis.isReady(seen, id) : Diagnosis.isInSync(seen, id);
    }

    /**
     * Returns the number of voters that the PodDisruptionBudget must cover: current voters, imminent voters, and all
     * Pods that still have the voter label.
     *
     * <p>The budget thus grows before labels are added and shrinks after they are removed. Otherwise a labeled new
     * member could hide a missing voter. Terminating Pods, which may stay forever on a lost node, are not counted, and
     * Kubernetes does not count them either.
     */
    static int budgetedVoters(Observed seen, Membership membership) {
        if (!membership.known() && Diagnosis.isFounded(seen)) {
            return liveBudget(seen).orElse(membership.voters().size());
        }
        var voters = new TreeSet<>(membership.voters());
        if (isDue(seen, membership)) {
            voters.addAll(TargetMembership.of(seen, membership).voters());
        }
        seen.pods().values().stream().filter(pod -> pod.labelledVoter() && !pod.terminating())
                .forEach(pod -> voters.add(pod.id()));
        return voters.size();
    }

    /** Returns the number of voters that the live budget covers. It is kept while the membership is unknown. */
    private static Optional<Integer> liveBudget(Observed seen) {
        return seen.live("PodDisruptionBudget", seen.names().disruptionBudget()).flatMap(VoterBudget::voters);
    }

    /** Whether the member votes or is about to, so that the PodDisruptionBudget must count it. */
    static boolean isVoterSoon(Observed seen, Membership membership, int id) {
        return membership.voters().contains(id)
                || (isDue(seen, membership) && TargetMembership.of(seen, membership).voters().contains(id));
    }

    /** Clears the removal mark from a PVC that was marked in a race although its member is in the configuration. */
    static Optional<Step> keepClaims(Observed seen, Desired desired, Membership membership) {
        List<String> claims = membership.known()
                ? seen.claims().values().stream().filter(claim -> claim.removed() && !claim.terminating()
                        && membership.all().contains(claim.id())).map(ObservedPvc::name).toList()
                : List.of();
        return claims.isEmpty() ? Optional.empty() : Optional.of(new Step.KeepClaims(claims));
    }

    /**
     * Cleans up after removed members: marks the PVC, deletes the Pod, then deletes the PVC if the policy asks for it.
     */
    static Optional<Step> retire(Observed seen, Desired desired, Membership membership) {
        List<Integer> retired = retired(seen, membership);
        Optional<Contact> leader = Contacts.leader(seen);
        if (retired.isEmpty() || leader.isEmpty()) {
            return Optional.empty();
        }
        List<ObservedPvc> unmarked = retired.stream().flatMap(id -> claim(seen, id).stream())
                .filter(claim -> !claim.removed() && !claim.terminating()).toList();
        if (!unmarked.isEmpty()) {
            return Optional.of(new Step.GiveUpClaims(unmarked.stream().map(ObservedPvc::name).toList(),
                    unmarked.stream().map(ObservedPvc::id).toList(),
                    seen.spec().storage().claimPolicy() == ClaimPolicy.Retain, leader.get()));
        }
        Optional<Step> pod = retired.stream().filter(id -> seen.pods().containsKey(id))
                .map(id -> Objects.requireNonNull(seen.pods().get(id))).filter(each -> !each.terminating()).findFirst()
                .map(each -> new Step.EndRemoved(each.id(), each.name(), each.uid(), leader.get()));
        return pod.or(() -> unusedClaim(seen, retired)
                .map(claim -> new Step.DeleteClaim(claim.name(), claim.uid(), claim.id(), leader.get())));
    }

    private static Optional<ObservedPvc> unusedClaim(Observed seen, List<Integer> retired) {
        return seen.spec().storage().claimPolicy() == ClaimPolicy.Delete
                ? retired.stream().filter(id -> !seen.pods().containsKey(id)).flatMap(id -> claim(seen, id).stream())
                        .filter(claim -> claim.toDelete() && !claim.terminating()
                                && (claim.node() == null || claim.nodeSeen() == NodeSeen.READY
                                        || claim.nodeSeen() == NodeSeen.GONE))
                        .findFirst()
                : Optional.empty();
    }

    /** Returns the ids that have a Pod or a PVC but are neither members nor about to become members. */
    static List<Integer> retired(Observed seen, Membership membership) {
        if (!membership.known() || membership.changing() || seen.spec().paused()) {
            return List.of();
        }
        TargetMembership goal = TargetMembership.of(seen, membership);
        var ids = new TreeSet<>(seen.claims().keySet());
        ids.addAll(seen.pods().keySet());
        ids.removeAll(membership.all());
        ids.removeAll(joiners(goal, membership));
        return new ArrayList<>(ids);
    }

    private static Optional<ObservedPvc> claim(Observed seen, int id) {
        return Optional.ofNullable(seen.claims().get(id));
    }
}
