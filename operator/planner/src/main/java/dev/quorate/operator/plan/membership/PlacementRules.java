package dev.quorate.operator.plan.membership;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.pod.AntiAffinity;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.Step;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Lets the Pod of a replacement member be scheduled despite required anti-affinity when there is no spare zone or node.
 * It selects the members next to which a Pod may run, and unblocks a pending Pod by recreating it.
 *
 * <p>Normally {@link AntiAffinity} lets the new Pod run next to the old one, which serves until the reconfiguration.
 * The rule here repairs Pods that were created without that exemption.
 */
public final class PlacementRules {
    private PlacementRules() {}

    /**
     * Returns the members next to which a Pod may run: removed members, those that a joining member replaces, and the
     * joining members that may have taken a current member's place.
     */
    public static List<Integer> predecessors(ObservedState observed, Membership membership, int id) {
        Stream<Integer> replaced = membership.joining().contains(id)
                ? Replacements.of(observed, membership).keySet().stream()
                : intruders(observed, membership, id);
        // The Pod of a removed member stays on a lost node, and the scheduler still counts it. Without a quorum
        // it stays on any node. Ids are never reused, so an older configuration also proves a removal.
        Stream<Integer> removed = observed.pods().keySet().stream()
                .filter(other -> membership.known() || other <= membership.highestId())
                .filter(other -> !membership.running().contains(other));
        return Stream.concat(replaced, removed)
                .filter(other -> other != id)
                .distinct()
                .sorted()
                .toList();
    }

    /**
     * The scheduler may give a member's zone to a joining member while the member has no Pod. The member must get it
     * back, also without a quorum. {@link Replacements} then discards the joining member.
     */
    private static Stream<Integer> intruders(ObservedState observed, Membership membership, int id) {
        return observed.pods().values().stream()
                .filter(pod -> !membership.isGuess() && pod.id() > membership.highestId())
                .filter(pod -> pod.node() != null
                        && pod.origin().placement().exclusive()
                        && !pod.origin().placement().replaces().contains(id))
                .map(ObservedPod::id);
    }

    /** Recreates a Pod that anti-affinity keeps pending. */
    public static Optional<Step> unblock(ObservedState observed, DesiredState desired, Membership membership) {
        if (membership.changing() || observed.spec().paused()) {
            return Optional.empty();
        }
        return observed.pods().values().stream()
                .filter(pod -> pod.ours() && membership.running().contains(pod.id()) && isRepelled(pod))
                .flatMap(pod -> unblock(observed, membership, pod).stream())
                .findFirst();
    }

    private static boolean isRepelled(ObservedPod pod) {
        return pod.node() == null
                && !pod.terminal()
                && pod.status().trouble() != null
                && pod.flags().contains(ObservedPod.Flag.REPELLED);
    }

    private static Optional<Step> unblock(ObservedState observed, Membership membership, ObservedPod pending) {
        List<ObservedPod> predecessors = predecessors(observed, membership, pending.id()).stream()
                .flatMap(id -> Stream.ofNullable(observed.pods().get(id)))
                .filter(pod -> pod.ours() && pod.node() != null)
                .toList();
        // The scheduler may take minutes to retry a Pod after the predecessor that repelled it was recreated.
        if (predecessors.stream()
                .anyMatch(pod -> !pending.origin().placement().replaces().contains(pod.id())
                        || pending.origin().createdAt().isBefore(pod.origin().createdAt()))) {
            return Optional.of(new Step.DeleteObject(
                    "Pod", pending.name(), pending.uid(), "it is recreated to run next to a member that is leaving"));
        }
        return Optional.empty();
    }
}
