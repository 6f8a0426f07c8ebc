package dev.quorate.operator.plan.rollout;

import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.plan.state.DivergenceHold;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import java.util.List;
import java.util.Objects;
import java.util.Optional;

/**
 * Reports the progress of a rolling update: which Pods have the current spec, and whether the update may continue.
 */
public final class RollingUpdate {
    private RollingUpdate() {}

    /** Returns the member Pods that do not have the current spec. */
    public static List<ObservedPod> outdated(ObservedState observed, Membership membership) {
        return pods(observed, membership, false);
    }

    /** Returns the member Pods that have the current spec and can show whether it works. */
    static List<ObservedPod> updated(ObservedState observed, Membership membership) {
        return pods(observed, membership, true).stream()
                .filter(pod -> !waitsForCapacity(observed, membership, pod.id()))
                .toList();
    }

    /**
     * Whether this is a joining member whose Pod cannot be created or scheduled. The ensemble does not depend on
     * it, and it may wait forever, for example if an autoscaler asks for more replicas than the cluster can hold.
     */
    private static boolean waitsForCapacity(ObservedState observed, Membership membership, int id) {
        ObservedPod pod = observed.pods().get(id);
        return isNewcomer(observed, membership, id)
                && (pod == null || pod.isRejected() || (pod.status().trouble() != null && pod.node() == null));
    }

    /** If no member reports the configuration, a member that has never been Ready counts as joining. */
    private static boolean isNewcomer(ObservedState observed, Membership membership, int id) {
        ObservedPvc pvc = observed.pvcs().get(id);
        return membership.joining().contains(id)
                || (membership.isGuess()
                        && observed.isBootstrapped()
                        && pvc != null
                        && pvc.recorded().inputs() == null);
    }

    private static List<ObservedPod> pods(ObservedState observed, Membership membership, boolean updated) {
        return membership.running().stream()
                .filter(id -> observed.pods().containsKey(id))
                .map(id -> Objects.requireNonNull(observed.pods().get(id)))
                .filter(pod -> pod.ours() && observed.isCurrent(pod) == updated)
                .toList();
    }

    /** Whether every member is Ready according to a recent report, and no membership change is in progress. */
    public static boolean canProceed(ObservedState observed, Membership membership) {
        return areInSync(observed, membership) && observed.areReady(membership, 0);
    }

    /**
     * Like {@link #canProceed}, but the Pods need not be Ready. Membership rules run before a rolling update, so
     * any scaling that is still pending here cannot make progress now.
     */
    public static boolean areInSync(ObservedState observed, Membership membership) {
        return membership.known()
                && !membership.changing()
                && !observed.spec().paused()
                && !DivergenceHold.isActive(observed)
                && membership.joining().stream()
                        .allMatch(id -> observed.isReady(id) || waitsForCapacity(observed, membership, id))
                && membership.all().stream().allMatch(id -> observed.hasRecentReport(id) && observed.staysInSync(id));
    }

    /** Returns the Pod that halts the rolling update because it has the new spec and is not becoming Ready. */
    public static Optional<ObservedPod> haltingPod(ObservedState observed, Membership membership) {
        boolean othersWait = !outdated(observed, membership).isEmpty();
        return updated(observed, membership).stream()
                .filter(pod -> othersWait ? isStuck(observed, pod) : failsOnUnprovenSpec(observed, pod.id()))
                .findFirst();
    }

    /** Whether the Pod is failing, or its member has not become Ready in time. */
    public static boolean isStuck(ObservedState observed, ObservedPod pod) {
        return !observed.isReady(pod.id())
                && (isFailing(pod) || pod.status().unreadyMs() > observed.spec().readyTimeoutSeconds() * 1000L);
    }

    /**
     * Whether the member is stuck with another spec than the one with which it was last Ready, and neither its node nor
     * its volume explains that. Reverting the spec should then bring it back.
     */
    public static boolean failsOnUnprovenSpec(ObservedState observed, int id) {
        ObservedPod pod = observed.pods().get(id);
        PodInputs proven = StartupSpecSelector.ranWith(observed, id).orElse(null);
        return pod != null
                && proven != null
                && isStuck(observed, pod)
                && (observed.isCurrent(pod)
                        ? !observed.isCurrent(proven)
                        : !proven.equals(pod.origin().inputs()))
                && !pod.terminating()
                && !observed.planningInputs().nodes().troubles().containsKey(id)
                && !observed.losesVolume(id)
                && observed.report(id)
                        .map(report -> report.election().exclusionReason())
                        .isEmpty();
    }

    /** Whether the Pod has the new spec while others still have the old one. */
    public static boolean isCanary(ObservedState observed, Membership membership, ObservedPod pod) {
        return observed.isCurrent(pod) && !outdated(observed, membership).isEmpty();
    }

    /** Whether the Pod cannot start or keeps crashing. */
    public static boolean isFailing(ObservedPod pod) {
        return pod.status().trouble() != null || pod.crashing();
    }
}
