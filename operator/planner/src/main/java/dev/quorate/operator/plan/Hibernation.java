package dev.quorate.operator.plan;

import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Collectors;

/**
 * Stops all members of an ensemble and keeps their PVCs. Waking up needs no rule of its own: the members start as they
 * do after all Pods were lost.
 */
final class Hibernation {
    private Hibernation() {}

    static boolean isRequested(ObservedState observed) {
        return Boolean.TRUE.equals(observed.spec().hibernated());
    }

    static Optional<Step> stop(ObservedState observed) {
        var pods = new TreeMap<String, String>();
        observed.pods().values().stream()
                .filter(pod -> pod.ours() && !pod.terminating())
                .forEach(pod -> pods.put(pod.name(), pod.uid()));
        return isRequested(observed) && !pods.isEmpty()
                ? Optional.of(new Step.StopMembers(pods, "spec.hibernated is true"))
                : Optional.empty();
    }

    static Problem problem(ObservedState observed) {
        String stopping = observed.pods().values().stream()
                .filter(ObservedPod::ours)
                .map(ObservedPod::name)
                .collect(Collectors.joining(", "));
        return stopping.isEmpty()
                ? new Problem(
                        Reason.Hibernated,
                        "All members are stopped because spec.hibernated is true, and their PVCs are kept. Set it to "
                                + "false to start them")
                : new Problem(
                        Reason.Hibernating, "Waiting for " + stopping + " to stop because spec.hibernated is true");
    }
}
