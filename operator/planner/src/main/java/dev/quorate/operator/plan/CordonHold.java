package dev.quorate.operator.plan;

import dev.quorate.crds.EnsembleNames;
import dev.quorate.crds.PodTemplate;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.plan.rollout.RollingUpdateRules;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.IdentityResolver;
import dev.quorate.operator.plan.state.MaintenanceWindows;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.NodeTrouble;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.storage.VolumeRules;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.Toleration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Keeps the operator from evicting a healthy member that could not start again, because its volume's node is cordoned. */
public final class CordonHold {
    private static final String CORDON_TAINT = "node.kubernetes.io/unschedulable";

    private CordonHold() {}

    /**
     * Records the cordons that hold an eviction.
     *
     * @param isTiedToCordonedNode reads the API server, so it is asked only about a Pod that is next to be evicted
     */
    public static ObservedState addTo(ObservedState requested, Predicate<ObservedPod> isTiedToCordonedNode) {
        ObservedState observed = Gates.apply(requested);
        var troubles = new TreeMap<>(requested.planningInputs().nodes().troubles());
        IdentityResolver.of(observed).stream()
                .flatMap(identity -> nextToEvict(observed, Membership.of(observed, identity)))
                .filter(pod -> pod.ready() && !successorTolerates(observed, pod) && isTiedToCordonedNode.test(pod))
                .forEach(pod -> troubles.put(
                        pod.id(), new NodeTrouble(Objects.requireNonNull(pod.node()), NodeTrouble.Kind.CORDONED)));
        return requested.withNodeTroubles(troubles);
    }

    private static Stream<ObservedPod> nextToEvict(ObservedState observed, Membership membership) {
        if (observed.spec().paused() || !membership.all().stream().allMatch(observed::staysInSync)) {
            return Stream.empty();
        }
        return Stream.concat(
                        RollingUpdateRules.next(observed, membership).stream()
                                .filter(pod -> MaintenanceWindows.isOpen(observed)),
                        VolumeRules.toRemount(observed, membership))
                .distinct();
    }

    /** A toleration that the Pod has without its template came from an admission controller, which adds it again. */
    private static boolean successorTolerates(ObservedState observed, ObservedPod pod) {
        PodInputs inputs = pod.origin().inputs();
        boolean podTolerates = observed.live("Pod", pod.name())
                .filter(live -> tolerates(((Pod) live).getSpec().getTolerations()))
                .isPresent();
        return tolerates(observed.spec().podTemplate())
                || (podTolerates && (inputs == null || !tolerates(inputs.podTemplate())));
    }

    static boolean tolerates(@Nullable PodTemplate template) {
        return template != null && template.tolerations() != null && tolerates(template.tolerations());
    }

    private static boolean tolerates(List<Toleration> tolerations) {
        return tolerations.stream()
                .anyMatch(each -> Set.of("", "NoSchedule").contains(Objects.toString(each.getEffect(), ""))
                        && Set.of("", CORDON_TAINT).contains(Objects.toString(each.getKey(), ""))
                        && Objects.toString(each.getValue(), "").isEmpty());
    }

    static Optional<Problem> problem(ObservedState observed) {
        return observed.pods().values().stream()
                .filter(pod -> pod.ready() && observed.planningInputs().isNodeCordoned(pod.id()))
                .findFirst()
                .map(pod -> new Problem(
                        Problem.Reason.EvictionRefused,
                        Explanation.of("The restart of " + pod.name() + " waits, because it could not start again: its"
                                        + " volume belongs to node " + pod.node() + ", which is cordoned. Replace the"
                                        + " member with the annotation " + EnsembleNames.REPLACE_ANNOTATION + "="
                                        + pod.id() + ", or run ")
                                .thenCommand("kubectl uncordon " + pod.node())));
    }
}
