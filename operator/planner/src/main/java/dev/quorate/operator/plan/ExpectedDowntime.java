package dev.quorate.operator.plan;

import dev.quorate.operator.plan.rollout.StartupSpecSelector;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes members that are briefly not Ready as part of a healthy start, restart or change of leader. They do not
 * make the ensemble Degraded. Every case has a time limit, so that a member that hangs is still reported.
 */
final class ExpectedDowntime {
    /** Twice the time that a member's Pod has to stop once it no longer serves. */
    static final long STOP_MS = 60_000;

    /** How long a member may search for the leader before it is reported. A healthy start takes less. */
    static final long CUT_OFF_MS = 30_000;

    /** How long a starting member may report that it is excluded from the quorum. */
    private static final long EXCLUDED_MS = 30_000;

    /** How long a member may look for a leader that the others have already found. */
    private static final long RECONNECT_MS = 5_000;

    private ExpectedDowntime() {}

    /** Returns a member's problem as a planned one if the member is expected to be down, and unchanged otherwise. */
    static Problem classify(ObservedState observed, Membership membership, int id, Problem problem) {
        ObservedPvc pvc = observed.pvcs().get(id);
        ObservedPod pod = observed.pods().get(id);
        boolean unready = problem.reason() == Reason.MemberNotReady;
        boolean starting = problem.reason() == Reason.MemberStaysOut
                && membership.known()
                && pod != null
                && !pod.ready()
                && pod.status().unreadyMs() < EXCLUDED_MS;
        if (pvc == null
                || !(unready || starting)
                || !observed.isBootstrapped()
                || observed.planningInputs().isNodeNotReady(id)) {
            return problem;
        }
        if (isTakingNewSpec(observed, pvc, pod)) {
            return new Problem(
                    pvc.recorded().inputs() == null ? Reason.MembersStarting : Reason.Rolling, problem.explanation());
        }
        return unready && pod != null && (isReconnecting(observed, pod) || awaitsOnlyVoter(observed, membership, pod))
                ? new Problem(Reason.LeaderChanging, pod.name() + " is reconnecting to the leader")
                : problem;
    }

    /** The PVC records the spec with which the member was last Ready, so this ends when it is Ready with the new one. */
    private static boolean isTakingNewSpec(ObservedState observed, ObservedPvc pvc, @Nullable ObservedPod pod) {
        int id = pvc.id();
        if (StartupSpecSelector.wasReadyWithCurrentSpec(observed, id)) {
            return false;
        }
        long downMs = observed.serves(id) ? 0 : observed.planningInputs().steadyMs(id);
        long limitMs = observed.spec().readyTimeoutSeconds() * 1000L;
        if (pod == null || pod.terminating()) {
            return (pvc.recorded().inputs() != null || (pod == null && isRestored(pvc))) && downMs < STOP_MS;
        }
        // A member whose Pod is Ready has started, and only its report is outstanding.
        boolean silent = pod.ready() && observed.planningInputs().steadyMs(id) > ObservedState.REPORT_MAX_AGE_MS;
        return observed.isCurrent(pod)
                && pod.origin().inputs() != null
                && !silent
                && pod.status().exitCode() == null
                && !pod.crashing()
                && observed.planningInputs().cutOffMs(id) <= CUT_OFF_MS
                && Math.max(downMs, pod.status().unreadyMs()) < limitMs;
    }

    /** An observer has no leader while the only voter restarts, and needs a moment to find it again. */
    private static boolean awaitsOnlyVoter(ObservedState observed, Membership membership, ObservedPod pod) {
        ObservedPvc voter = membership.voters().size() == 1
                ? observed.pvcs().get(membership.voters().getFirst())
                : null;
        return voter != null
                && membership.observers().contains(pod.id())
                && !pod.terminating()
                && observed.report(pod.id()).isPresent()
                && (isTakingNewSpec(observed, voter, observed.pods().get(voter.id()))
                        || (observed.serves(voter.id())
                                && observed.planningInputs().steadyMs(voter.id()) < ObservedState.REPORT_MAX_AGE_MS));
    }

    /** A restored cluster is bootstrapped before its member has ever had a Pod. */
    private static boolean isRestored(ObservedPvc pvc) {
        String file = pvc.recorded().restoredFrom();
        return file != null && !file.isEmpty();
    }

    /** The readiness probe ends this state after three seconds without a leader. */
    private static boolean isReconnecting(ObservedState observed, ObservedPod pod) {
        return pod.ready()
                && !pod.terminating()
                && observed.report(pod.id()).isPresent()
                && observed.planningInputs().cutOffMs(pod.id()) < RECONNECT_MS;
    }
}
