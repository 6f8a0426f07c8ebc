package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.Labels;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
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
final class RollingUpdateRules {
    /** An upper bound on the duration of an election among members that are able to elect a leader. */
    private static final long ELECTION_MS = 60_000;

    private RollingUpdateRules() {}

    /**
     * Restarts an outdated member that is not serving, which costs no availability. While a quorum is serving, the rule
     * waits for all updated members to be Ready. Without a quorum it does not wait, because the old spec may be the
     * cause of the outage.
     */
    static Optional<Step> restartBroken(Observed seen, Desired desired, Membership membership) {
        if (seen.spec().paused()) {
            return Optional.empty();
        }
        boolean halted = Roll.updated(seen, membership).stream().anyMatch(pod -> !Diagnosis.isReady(seen, pod.id()))
                && Contacts.leader(seen).isPresent();
        return Roll.outdated(seen, membership).stream()
                .filter(pod -> isBroken(seen, membership, pod) && !pod.terminating() && !pod.ended()
                        && (!Replacements.losesVolume(seen, pod.id()) || hasNeverRun(seen, pod))
                        && (!halted || membership.joining().contains(pod.id())
                                || StartupSpecSelector.servedAsNow(seen, desired, pod.id()))
                        && mayRestart(seen, desired, membership, pod))
                .flatMap(pod -> successor(seen, desired, membership, pod).stream()
                        .map(next -> (Step) new Step.RestartBroken(pod.id(), pod.name(), pod.uid(),
                                membership.joining().contains(pod.id()), next)))
                .findFirst();
    }

    /** Returns the Pod that would replace this one, or empty if it would have the same inputs. */
    private static Optional<Pod> successor(Observed seen, Desired desired, Membership membership, ObservedPod pod) {
        return Optional.ofNullable(seen.claims().get(pod.id()))
                .map(claim -> StartupSpecSelector.of(seen.without(pod.id()), desired, membership, pod.id(), true)
                        .pod(pod.id(), claim.uid(), Diagnosis.isFounded(seen), List.of()))
                .filter(next -> !Objects.equals(next.getMetadata().getAnnotations().get(Labels.INPUT_HASH),
                        pod.inputHash()));
    }

    /** The ensemble does not depend on a joining member, so that one counts as broken even if it is in sync. */
    private static boolean isBroken(Observed seen, Membership membership, ObservedPod pod) {
        return !pod.ready() && (membership.joining().contains(pod.id())
                || !Diagnosis.isInSync(seen, pod.id()));
    }

    /** Whether the member has never run, so that its volume is empty. */
    private static boolean hasNeverRun(Observed seen, ObservedPod pod) {
        return !Diagnosis.isFounded(seen) && pod.exitCode() == null && seen.answer(pod.id()).isEmpty();
    }

    private static boolean mayRestart(Observed seen, Desired desired, Membership membership, ObservedPod pod) {
        if (Roll.halts(pod) || membership.joining().contains(pod.id())) {
            return true;
        }
        if (Contacts.leader(seen).isPresent()) {
            return seen.answer(pod.id()).isPresent() || isQuorumWithout(seen, membership, pod.id());
        }
        // Give an election time to finish. If no Pod is Ready after that, a restart risks nothing. Each member follows
        // as soon as the previous one responds, so that they can bootstrap together.
        long limitMs = seen.spec().readyTimeoutSeconds() * 1000L;
        return pod.unreadyMs() > ELECTION_MS && seen.pods().values().stream().noneMatch(ObservedPod::ready)
                && (StartupSpecSelector.servedAsNow(seen, desired, pod.id()) || Roll.updated(seen, membership).stream()
                        .allMatch(other -> seen.answer(other.id()).isPresent() || other.unreadyMs() > limitMs));
    }

    /**
     * Whether a quorum remains without a voter that does not respond but may still be in sync. Other unresponsive
     * voters count as in sync unless they have just been restarted.
     */
    private static boolean isQuorumWithout(Observed seen, Membership membership, int silent) {
        List<Integer> outdated = Roll.outdated(seen, membership).stream().filter(pod -> !pod.terminating())
                .map(ObservedPod::id).toList();
        return membership.voters().stream().filter(id -> id != silent).filter(
                id -> seen.answer(id).map(MemberReport::inSync).orElse(outdated.contains(id)))
                .count() >= membership.quorum();
    }

    /**
     * Restarts the next serving member if all others are serving too. The PodDisruptionBudget can still refuse the
     * eviction. A member that is in sync but not Ready goes first, because it may be the reason why the spec was
     * reverted.
     */
    static Optional<Step> restartNext(Observed seen, Desired desired, Membership membership) {
        ObservedPod next = Roll.outdated(seen, membership).stream()
                .filter(pod -> !Replacements.losesVolume(seen, pod.id()))
                .max(Comparator.<ObservedPod>comparingInt(pod -> order(seen, membership, pod))
                        .thenComparingInt(ObservedPod::id))
                .orElse(null);
        if (next == null || next.terminating() || !Roll.areInSync(seen, membership)) {
            return Optional.empty();
        }
        Optional<Step> restart = Windows.isOpen(seen) && Diagnosis.areReady(seen, membership, next.id())
                ? evict(seen, desired, next)
                : restartUnready(seen, desired, membership, next);
        return restart.isPresent() && Contacts.isLeader(seen, next.id()) && membership.voters().size() > 1
                ? Contacts.leader(seen).map(Step.HandOverLeader::new)
                : restart;
    }

    private static Optional<Step> evict(Observed seen, Desired desired, ObservedPod next) {
        return Optional.ofNullable(seen.claims().get(next.id())).map(claim -> new Step.EvictMember(next.id(),
                next.name(), next.uid(), desired.pod(next.id(), claim.uid(), true, List.of())));
    }

    /**
     * Restarts a member that is in sync but not Ready, bypassing the eviction API.
     *
     * <p>If several Pods are not Ready, the PodDisruptionBudget refuses every eviction, even for a spec that would fix
     * them. While all members are in sync, the quorum tolerates one restart, and Services already route no clients to
     * this Pod. Outside a maintenance window, {@link StartupSpecSelector} gives the new spec only to a member that
     * cannot become Ready without it.
     */
    private static Optional<Step> restartUnready(Observed seen, Desired desired, Membership membership,
            ObservedPod next) {
        List<Step.Contact> others = membership.all().stream().filter(id -> id != next.id())
                .flatMap(id -> Contacts.of(Objects.requireNonNull(seen.pods().get(id))).stream()).toList();
        return next.ready()
                ? Optional.empty()
                : successor(seen, desired, membership, next)
                        .map(pod -> new Step.RestartUnready(next.id(), next.name(), next.uid(), pod, others));
    }

    private static int order(Observed seen, Membership membership, ObservedPod pod) {
        boolean leads = Contacts.isLeader(seen, pod.id());
        if (!pod.ready()) {
            return leads ? 3 : 4;
        }
        return leads ? 0 : membership.voters().contains(pod.id()) ? 1 : 2;
    }
}
