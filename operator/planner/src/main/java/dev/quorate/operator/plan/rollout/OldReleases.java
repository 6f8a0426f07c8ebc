package dev.quorate.operator.plan.rollout;

import dev.quorate.admin.Releases;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import java.util.Optional;
import java.util.stream.Collectors;

/** Reports the members whose release is too old for the operator to read their status, and the ways to upgrade them. */
public final class OldReleases {
    private OldReleases() {}

    public static Optional<Problem> problem(ObservedState observed) {
        String members = observed.pods().values().stream()
                .filter(ObservedPod::runsOldRelease)
                .map(pod -> pod.name() + " runs release " + pod.status().oldRelease())
                .collect(Collectors.joining(", "));
        String oldest = Releases.OLDEST_SUPPORTED;
        return members.isEmpty()
                ? Optional.empty()
                : Optional.of(new Problem(
                        Reason.UpgradeRequired,
                        members + ". This operator cannot read the status of that release, so it does not update, scale"
                                + " or back up the ensemble. Do a rolling upgrade to " + oldest
                                + " first, with the operator of " + oldest + ". Or stop all members: set"
                                + " spec.hibernated to true and spec.image to this operator's release, wait until the"
                                + " Pods are gone, and set spec.hibernated to false"));
    }
}
