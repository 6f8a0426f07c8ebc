package dev.quorate.operator.plan.rollout;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.meta.Labels;
import dev.quorate.operator.plan.state.DivergenceHold;
import dev.quorate.operator.plan.state.MaintenanceWindows;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.MemberContacts;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Pod;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Rules that apply a spec change by restarting members one at a time: first members that are not serving, then
 * observers, then followers, and finally the leader after a hand-over. The update halts at the first member that does
 * not come back.
 */
public final class RollingUpdateRules {
    /** An upper bound on the duration of an election among members that are able to elect a leader. */
    private static final long ELECTION_MS = 60_000;

    private RollingUpdateRules() {}

    /**
     * Restarts an outdated member that is not serving, which costs no availability. While a quorum is serving, the rule
     * waits for all updated members to be Ready. Without a quorum it does not wait, because the old spec may be the
     * cause of the outage.
     */
    public static Optional<Step> restartBroken(ObservedState observed, DesiredState desired, Membership membership) {
        if (observed.spec().paused()) {
            return Optional.empty();
        }
        boolean halted =
                RollingUpdate.updated(observed, membership).stream().anyMatch(pod -> !observed.isReady(pod.id()))
                        && MemberContacts.leader(observed).isPresent();
        return RollingUpdate.outdated(observed, membership).stream()
                .filter(pod -> isBroken(observed, membership, pod)
                        && !pod.terminating()
                        && !pod.terminal()
                        && !DivergenceHold.protects(observed, pod.id())
                        && (!observed.losesVolume(pod.id()) || hasNeverRun(observed, pod))
                        && (!halted
                                || membership.joining().contains(pod.id())
                                || StartupSpecSelector.wasReadyWithCurrentSpec(observed, pod.id()))
                        && mayRestart(observed, membership, pod))
                .flatMap(pod -> successor(observed, desired, membership, pod).stream()
                        .map(next -> (Step) new Step.RestartBroken(
                                pod.id(),
                                pod.name(),
                                pod.uid(),
                                membership.joining().contains(pod.id()),
                                next)))
                .findFirst();
    }

    /** Returns the Pod that would replace this one, or empty if it would have the same inputs. */
    private static Optional<Pod> successor(
            ObservedState observed, DesiredState desired, Membership membership, ObservedPod pod) {
        return Optional.ofNullable(observed.pvcs().get(pod.id()))
                .map(pvc -> StartupSpecSelector.of(observed.without(pod.id()), desired, membership, pod.id(), true)
                        .pod(pod.id(), pvc.uid(), observed.isBootstrapped(), List.of()))
                .filter(next -> !Objects.equals(
                        next.getMetadata().getAnnotations().get(Labels.INPUT_HASH),
                        pod.origin().inputHash()));
    }

    /** The ensemble does not depend on a joining member, so that one counts as broken even if it is in sync. */
    private static boolean isBroken(ObservedState observed, Membership membership, ObservedPod pod) {
        return !pod.ready() && (membership.joining().contains(pod.id()) || !observed.isInSync(pod.id()));
    }

    /** Whether the member has never run, so that its volume is empty. */
    private static boolean hasNeverRun(ObservedState observed, ObservedPod pod) {
        return !observed.isBootstrapped()
                && pod.status().exitCode() == null
                && observed.report(pod.id()).isEmpty();
    }

    private static boolean mayRestart(ObservedState observed, Membership membership, ObservedPod pod) {
        if (RollingUpdate.isFailing(pod) || membership.joining().contains(pod.id())) {
            return true;
        }
        if (MemberContacts.leader(observed).isPresent()) {
            // The leader proves that a quorum exists without this member, but that quorum may be about to end.
            boolean lasts = membership.voters().stream().noneMatch(observed::isTerminating);
            return (lasts && observed.report(pod.id()).isPresent()) || isQuorumWithout(observed, membership, pod.id());
        }
        if (pod.runsOldRelease()) {
            return false; // It may only be waiting for peers, which would refuse it on a newer image.
        }
        // Give an election time to finish. If no Pod is Ready after that, a restart risks nothing. Each member follows
        // as soon as the previous one responds, so that they can bootstrap together.
        long limitMs = observed.spec().readyTimeoutSeconds() * 1000L;
        return pod.status().unreadyMs() > ELECTION_MS
                && observed.pods().values().stream().noneMatch(ObservedPod::ready)
                && (StartupSpecSelector.wasReadyWithCurrentSpec(observed, pod.id())
                        || RollingUpdate.updated(observed, membership).stream()
                                .allMatch(other -> observed.report(other.id()).isPresent()
                                        || other.status().unreadyMs() > limitMs));
    }

    /**
     * Whether a quorum remains without a voter that does not respond but may still be in sync. Other unresponsive
     * voters count as in sync unless they have just been restarted.
     */
    private static boolean isQuorumWithout(ObservedState observed, Membership membership, int silent) {
        List<Integer> outdated = RollingUpdate.outdated(observed, membership).stream()
                .map(ObservedPod::id)
                .toList();
        return membership.voters().stream()
                        .filter(id -> id != silent && !observed.isTerminating(id))
                        .filter(id ->
                                observed.report(id).map(MemberReport::inSync).orElse(outdated.contains(id)))
                        .count()
                >= membership.quorum();
    }

    /**
     * Restarts the next serving member if all others are serving too. The PodDisruptionBudget can still refuse the
     * eviction. A member that is in sync but not Ready goes first, because it may be the reason why the spec was
     * reverted.
     */
    public static Optional<Step> restartNext(ObservedState observed, DesiredState desired, Membership membership) {
        ObservedPod next = next(observed, membership).orElse(null);
        if (next == null
                || next.terminating()
                || observed.planningInputs().isNodeCordoned(next.id())
                || !RollingUpdate.areInSync(observed, membership)) {
            return Optional.empty();
        }
        // While a PVC is being deleted the budget refuses every eviction, and the replacement waits for this Pod.
        boolean blocksReplacement =
                !next.ready() && membership.voters().stream().anyMatch(observed::losesVolume);
        Optional<Step> restart =
                MaintenanceWindows.isOpen(observed) && observed.areReady(membership, next.id()) && !blocksReplacement
                        ? evict(observed, desired, next)
                        : restartUnready(observed, desired, membership, next);
        return restart.flatMap(step -> MemberContacts.afterHandOver(observed, membership, next.id(), step));
    }

    /** Returns the outdated Pod whose turn it is. */
    public static Optional<ObservedPod> next(ObservedState observed, Membership membership) {
        return RollingUpdate.outdated(observed, membership).stream()
                .filter(pod -> !observed.losesVolume(pod.id()))
                .max(Comparator.<ObservedPod>comparingInt(pod -> order(observed, membership, pod))
                        .thenComparingInt(ObservedPod::id));
    }

    private static Optional<Step> evict(ObservedState observed, DesiredState desired, ObservedPod next) {
        return Optional.ofNullable(observed.pvcs().get(next.id()))
                .map(pvc -> new Step.EvictMember(
                        next.id(), next.name(), next.uid(), desired.pod(next.id(), pvc.uid(), true, List.of())));
    }

    /**
     * Restarts a member that is in sync but not Ready, bypassing the eviction API.
     *
     * <p>If several Pods are not Ready, the PodDisruptionBudget refuses every eviction, even for a spec that would fix
     * them. While all members are in sync, the quorum tolerates one restart, and Services already route no clients to
     * this Pod. Outside a maintenance window, {@link StartupSpecSelector} gives the new spec only to a member that
     * cannot become Ready without it.
     */
    private static Optional<Step> restartUnready(
            ObservedState observed, DesiredState desired, Membership membership, ObservedPod next) {
        List<Step.Contact> others = membership.all().stream()
                .filter(id -> id != next.id())
                .flatMap(id ->
                        MemberContacts.of(Objects.requireNonNull(observed.pods().get(id))).stream())
                .toList();
        return next.ready()
                ? Optional.empty()
                : successor(observed, desired, membership, next)
                        .map(pod -> new Step.RestartUnready(next.id(), next.name(), next.uid(), pod, others));
    }

    private static int order(ObservedState observed, Membership membership, ObservedPod pod) {
        boolean leads = MemberContacts.isLeader(observed, pod.id());
        if (!pod.ready()) {
            return leads ? 3 : 4;
        }
        return leads ? 0 : membership.voters().contains(pod.id()) ? 1 : 2;
    }
}
