package dev.quorate.operator.plan.membership;

import dev.quorate.crds.StorageSpec.ClaimPolicy;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.plan.state.DivergenceHold;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.NodeState;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.VoterBudget;
import dev.quorate.operator.plan.step.MemberContacts;
import dev.quorate.operator.plan.step.Step;
import dev.quorate.operator.plan.step.Step.ChangeMembers;
import dev.quorate.operator.plan.step.Step.Contact;
import dev.quorate.operator.plan.storage.RestoreRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Rules that move the ensemble from its current to its target membership.
 *
 * <p>New members synchronize as non-voting learners. One joint reconfiguration then adds all of them and removes the
 * members that leave. The Pods of removed members are deleted, and their PVCs follow {@code claimPolicy}. The spec may
 * reverse the change at any point.
 */
public final class ScaleRules {
    private ScaleRules() {}

    /** Creates the PVCs of new members. The PVC reserves the member's id. */
    public static Optional<Step> addLearners(ObservedState observed, DesiredState desired, Membership membership) {
        if (!mayChange(observed, membership)) {
            return Optional.empty();
        }
        List<Integer> newcomers = TargetMembership.of(observed, membership).newcomers();
        return newcomers.isEmpty()
                ? Optional.empty()
                : Optional.of(new Step.AddLearners(
                        desired.identity(),
                        newcomers.stream()
                                .flatMap(id -> desired.withLogPvc(
                                        id, RestoreRules.withOrigin(observed, desired.learnerPvc(id))))
                                .toList(),
                        isReplacing(observed)));
    }

    /**
     * Submits the reconfiguration once the new members are in sync and a quorum of the new voters is available. If
     * voters are added, the PodDisruptionBudget and the labels have been updated before.
     */
    public static Optional<Step> changeMembers(ObservedState observed, DesiredState desired, Membership membership) {
        if (!isDue(observed, membership)) {
            return Optional.empty();
        }
        TargetMembership target = TargetMembership.of(observed, membership);
        boolean advertised = AddressRules.areWanted(observed, membership);
        Optional<Contact> leader = MemberContacts.leader(observed);
        return leader.map(contact -> new ChangeMembers(
                membership.version(),
                target.changed(membership).stream()
                        .map(id -> desired.memberLine(id, target.voters().contains(id), advertised))
                        .toList(),
                joiners(target, membership).stream()
                        .map(id -> observed.names().pvc(id))
                        .toList(),
                target.leaving(membership),
                target.voters().stream()
                        .filter(id -> isFit(observed, membership, id))
                        .flatMap(id -> Stream.ofNullable(observed.pods().get(id)))
                        .flatMap(pod -> MemberContacts.of(pod).stream())
                        .toList(),
                false,
                contact));
    }

    private static List<Integer> joiners(TargetMembership target, Membership membership) {
        return membership.joining().stream().filter(target::contains).toList();
    }

    /**
     * Asks a leader that is about to be removed or stopped to hand over first, which is faster than detecting its
     * absence.
     */
    public static Optional<Step> handOverBefore(ObservedState observed, DesiredState desired, Membership membership) {
        boolean leads = isDue(observed, membership)
                && membership.voters().size() > 1
                && TargetMembership.of(observed, membership).leaving(membership).stream()
                        .anyMatch(id -> MemberContacts.isLeader(observed, id));
        return MemberContacts.leader(observed)
                .filter(leader -> leads || isOnlyOneToStop(observed, membership, leader.id()))
                .map(Step.HandOverLeader::new);
    }

    /**
     * A leader also hands over on SIGTERM, but by then a short grace period may be used up, or a mesh's proxy may have
     * exited. The leader chooses its successor, so two terminating voters could pass the leadership back and forth.
     */
    private static boolean isOnlyOneToStop(ObservedState observed, Membership membership, int leader) {
        List<Integer> voters = membership.voters();
        return voters.stream().filter(observed::isTerminating).toList().equals(List.of(leader))
                && voters.stream().filter(observed::staysInSync).count() >= membership.quorum();
    }

    private static boolean mayChange(ObservedState observed, Membership membership) {
        return membership.known()
                && !membership.changing()
                && DivergenceHold.allowsMembershipChange(observed, membership);
    }

    /** Whether the ensemble can be reconfigured to the target membership now. */
    static boolean isDue(ObservedState observed, Membership membership) {
        if (!mayChange(observed, membership)) {
            return false;
        }
        TargetMembership target = TargetMembership.of(observed, membership);
        long inSync = target.voters().stream()
                .filter(id -> isFit(observed, membership, id))
                .count();
        return !target.isReached(membership)
                && target.newcomers().isEmpty()
                && target.needingSync(membership).stream().allMatch(id -> isFit(observed, membership, id))
                && inSync > target.voters().size() / 2;
    }

    /**
     * A joining member must be Ready. An existing member only has to stay in sync, since the change makes its readiness
     * no worse.
     */
    private static boolean isFit(ObservedState observed, Membership membership, int id) {
        return membership.joining().contains(id) ? observed.isReady(id) : observed.staysInSync(id);
    }

    /**
     * Returns the number of voters that the PodDisruptionBudget must cover: current voters, imminent voters, and all
     * Pods that still have the voter label.
     *
     * <p>The budget thus grows before labels are added and shrinks after they are removed. Otherwise a labeled new
     * member could hide a missing voter. Terminating Pods, which may stay forever on a lost node, are not counted, and
     * Kubernetes does not count them either.
     *
     * <p>While an eviction would cost a voter its volume, the budget covers one more, and so allows no eviction.
     */
    public static int budgetedVoters(ObservedState observed, Membership membership) {
        boolean closed = allowsNoEviction(observed, membership);
        if (!membership.known() && observed.isBootstrapped()) {
            int labeled = (int) observed.pods().values().stream()
                    .filter(ObservedPod::isLabeledVoter)
                    .count();
            return Math.max(liveBudget(observed).orElse(membership.voters().size()), closed ? labeled + 1 : 0);
        }
        var voters = new TreeSet<>(membership.voters());
        if (isDue(observed, membership)) {
            voters.addAll(TargetMembership.of(observed, membership).voters());
        }
        observed.pods().values().stream()
                .filter(pod -> pod.isLabeledVoter() && !pod.terminating())
                .forEach(pod -> voters.add(pod.id()));
        return voters.size() + (closed ? 1 : 0);
    }

    private static boolean allowsNoEviction(ObservedState observed, Membership membership) {
        return observed.isBootstrapped()
                && membership.voters().stream()
                        .filter(observed::losesVolume)
                        .flatMap(id -> Stream.ofNullable(observed.pods().get(id)))
                        .anyMatch(pod -> !pod.terminating() && !pod.terminal());
    }

    /** Returns the number of voters that the live budget covers. It is kept while the membership is unknown. */
    private static Optional<Integer> liveBudget(ObservedState observed) {
        return observed.live("PodDisruptionBudget", observed.names().disruptionBudget())
                .flatMap(VoterBudget::voters);
    }

    /** Whether the member votes or is about to, so that the PodDisruptionBudget must count it. */
    public static boolean isVoterSoon(ObservedState observed, Membership membership, int id) {
        return membership.voters().contains(id)
                || (isDue(observed, membership)
                        && TargetMembership.of(observed, membership).voters().contains(id));
    }

    /** Clears the removal mark from a PVC that was marked in a race although its member is in the configuration. */
    public static Optional<Step> keepPvcs(ObservedState observed, DesiredState desired, Membership membership) {
        List<String> pvcs = membership.known()
                ? observed.pvcs().values().stream()
                        .filter(pvc -> pvc.removed()
                                && !pvc.staged()
                                && !pvc.terminating()
                                && membership.all().contains(pvc.id()))
                        .map(ObservedPvc::name)
                        .toList()
                : List.of();
        return pvcs.isEmpty() ? Optional.empty() : Optional.of(new Step.UnmarkPvcs(pvcs));
    }

    /**
     * Cleans up after removed members: marks the PVC, deletes the Pod, then deletes the PVC if the policy asks for it.
     */
    public static Optional<Step> retire(ObservedState observed, DesiredState desired, Membership membership) {
        List<Integer> retired = retired(observed, membership);
        Optional<Contact> leader = MemberContacts.leader(observed);
        if (retired.isEmpty() || leader.isEmpty()) {
            return Optional.empty();
        }
        List<ObservedPvc> unmarked = retired.stream()
                .flatMap(id -> pvc(observed, id).stream())
                .filter(pvc -> !pvc.removed() && !pvc.terminating())
                .toList();
        if (!unmarked.isEmpty()) {
            return Optional.of(new Step.MarkPvcsRemoved(
                    unmarked.stream().map(ObservedPvc::name).toList(),
                    unmarked.stream().map(ObservedPvc::id).toList(),
                    observed.spec().storage().claimPolicy() == ClaimPolicy.Retain,
                    leader.get()));
        }
        Optional<Step> pod = retired.stream()
                .filter(id -> observed.pods().containsKey(id))
                .map(id -> Objects.requireNonNull(observed.pods().get(id)))
                .filter(each -> each.ours() && !each.terminating())
                .findFirst()
                .map(each -> new Step.DeleteRemovedPod(each.id(), each.name(), each.uid(), leader.get()));
        return pod.or(() -> unusedPvc(observed, retired)
                .map(pvc -> new Step.DeletePvc(pvc.name(), pvc.uid(), pvc.id(), leader.get())));
    }

    private static Optional<ObservedPvc> unusedPvc(ObservedState observed, List<Integer> retired) {
        return observed.spec().storage().claimPolicy() == ClaimPolicy.Delete
                ? retired.stream()
                        .filter(id -> !observed.pods().containsKey(id))
                        .flatMap(id -> pvc(observed, id).stream())
                        .filter(pvc -> pvc.toDelete()
                                && !pvc.terminating()
                                && (pvc.host().node() == null
                                        || pvc.host().state() == NodeState.READY
                                        || pvc.host().state() == NodeState.GONE))
                        .findFirst()
                : Optional.empty();
    }

    /** Returns the ids that have a Pod or a PVC but are neither members nor about to become members. */
    public static List<Integer> retired(ObservedState observed, Membership membership) {
        if (!membership.known() || membership.changing() || observed.spec().paused()) {
            return List.of();
        }
        TargetMembership target = TargetMembership.of(observed, membership);
        var ids = new TreeSet<>(observed.pvcs().keySet());
        ids.addAll(observed.pods().keySet());
        ids.removeIf(id -> pvc(observed, id).filter(ObservedPvc::staged).isPresent());
        ids.removeAll(membership.all());
        ids.removeAll(joiners(target, membership));
        return new ArrayList<>(ids);
    }

    private static Optional<ObservedPvc> pvc(ObservedState observed, int id) {
        return Optional.ofNullable(observed.pvcs().get(id))
                .filter(pvc -> pvc.ownership().owner() != ObservedPvc.PvcOwner.ANOTHER);
    }

    private static boolean isReplacing(ObservedState observed) {
        return observed.pods().keySet().stream().anyMatch(id -> Replacements.isRequested(observed, id));
    }
}
