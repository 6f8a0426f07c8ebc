package dev.quorate.operator.plan.membership;

import dev.quorate.crds.EnsembleNames;
import dev.quorate.operator.plan.rollout.RollingUpdate;
import dev.quorate.operator.plan.state.DivergenceHold;
import dev.quorate.operator.plan.state.MaintenanceWindows;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.MemberContacts;
import dev.quorate.operator.plan.storage.LogVolumeRules;
import dev.quorate.operator.plan.storage.UnboundPvcRules;
import java.util.Comparator;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;

/**
 * Selects the members to replace with new members that have new ids.
 *
 * <p>A member is replaced if it has not served for {@code spec.heal.replaceAfterSeconds}, if the replace annotation
 * names it, if its PVC is gone or being deleted, or if its StorageClass or log volume differs from the spec. The new
 * member first synchronizes as a learner. One reconfiguration then adds it and keeps the old member from ever voting
 * again. Serving members are replaced one at a time.
 */
public final class Replacements {
    /** The delay before a member without its PVC is replaced. It lets a restore tool delete and recreate the PVC. */
    public static final int PVC_GRACE_SECONDS = 15;

    private Replacements() {}

    /** Returns the members to replace now, by id, each with the reason. */
    public static SortedMap<Integer, String> of(ObservedState observed, Membership membership) {
        var replaced = new TreeMap<Integer, String>();
        if (!membership.known() || observed.spec().paused()) {
            return replaced;
        }
        for (int id : membership.all()) {
            if (!observed.serves(id)) {
                lost(observed, membership, id).ifPresent(why -> replaced.put(id, why));
            }
        }
        // A joining member is replaced only on request. If no new member can start, each automatic attempt would leave
        // another PVC behind.
        membership.joining().stream()
                .filter(id -> observed.planningInputs().replace().contains(id))
                .forEach(id -> replaced.put(id, requestReason(observed, id).orElseThrow()));
        if (replaced.isEmpty()) {
            next(observed, membership)
                    .ifPresent(
                            id -> replaced.put(id, requestReason(observed, id).orElseThrow()));
        }
        for (int id : membership.joining()) {
            if (isMisplaced(observed, membership, id, replaced.keySet())) {
                replaced.put(id, "it may run next to a member that is no longer being replaced");
            } else if (isDisplaced(observed, membership, id)) {
                replaced.put(id, "a member that was restarted may run next to it");
            } else if (UnboundPvcRules.outdated(observed, id).findAny().isPresent()) {
                replaced.put(id, "its PVC never got a volume, and spec.storage has changed");
            }
        }
        return replaced;
    }

    /** Whether a joining member is exempt from required anti-affinity toward a member not being replaced. */
    private static boolean isMisplaced(ObservedState observed, Membership membership, int id, Set<Integer> replaced) {
        ObservedPod pod = observed.pods().get(id);
        return pod != null
                && pod.origin().placement().exclusive()
                && !membership.changing()
                && pod.origin().placement().replaces().stream()
                        .anyMatch(other -> membership.all().contains(other)
                                && observed.serves(other)
                                && !replaced.contains(other));
    }

    /** Whether a member was scheduled with an exemption from required anti-affinity toward this joining member. */
    private static boolean isDisplaced(ObservedState observed, Membership membership, int id) {
        return !membership.changing()
                && membership.all().stream()
                        .flatMap(member -> Stream.ofNullable(observed.pods().get(member)))
                        .anyMatch(pod -> pod.node() != null
                                && pod.origin().placement().replaces().contains(id));
    }

    /** Returns a joining member whose Pod was created to replace this member. */
    static Optional<Integer> successor(ObservedState observed, Membership membership, int id) {
        return membership.joining().stream()
                .flatMap(joining -> Stream.ofNullable(observed.pods().get(joining)))
                .filter(pod -> pod.origin().placement().replaces().contains(id))
                .map(ObservedPod::id)
                .findFirst();
    }

    /** Whether a replacement of the member is requested, now or later. */
    public static boolean isRequested(ObservedState observed, int id) {
        return requestReason(observed, id).isPresent();
    }

    /**
     * Whether other members should be kept in preference to this one, because it is due for replacement or has lost its
     * PVC. The second case lets a replacement finish if the PVC disappears in the middle of it.
     */
    static boolean isExpendable(ObservedState observed, int id) {
        return isRequested(observed, id) || (!observed.pvcs().containsKey(id) && !observed.serves(id));
    }

    private static Optional<String> lost(ObservedState observed, Membership membership, int id) {
        if (observed.planningInputs().replace().contains(id)) {
            return requestReason(observed, id);
        }
        boolean losesData = !observed.pvcs().containsKey(id) || observed.losesVolume(id);
        if (losesData
                && (observed.planningInputs().steadyMs(id) >= PVC_GRACE_SECONDS * 1000L
                        || successor(observed, membership, id).isPresent())) {
            return Optional.of(observed.losesVolume(id) ? "its PVC is being deleted" : "its PVC is gone");
        }
        Integer limitSeconds = observed.spec().heal().replaceAfterSeconds();
        return limitSeconds == null
                        || DivergenceHold.isActive(observed)
                        || observed.planningInputs().steadyMs(id) < limitSeconds * 1000L
                        || comesBack(observed, membership, id, limitSeconds * 1000L)
                ? Optional.empty()
                : Optional.of("it has not served for " + limitSeconds + " s");
    }

    /**
     * Whether a replacement would not help: the member is running and catching up, or it is down because of a spec
     * change that would affect a new member too.
     */
    private static boolean comesBack(ObservedState observed, Membership membership, int id, long limitMs) {
        ObservedPod pod = observed.pods().get(id);
        boolean runs = observed.isUnsupported(id)
                || observed.report(id)
                        .filter(report -> report.election().exclusionReason() == null)
                        .isPresent();
        boolean learns = runs && observed.planningInputs().cutOffMs(id) < limitMs;
        return learns
                || (pod != null
                        && RollingUpdate.isCanary(observed, membership, pod)
                        && (runs || RollingUpdate.isFailing(pod)));
    }

    /**
     * Selects the next serving member to replace: one that loses its PVC first, and the leader last. A replacement
     * starts when all other members are Ready and, unless it is urgent, a maintenance window is open. Once the new
     * member exists, the replacement continues without these conditions.
     */
    private static Optional<Integer> next(ObservedState observed, Membership membership) {
        boolean begun = membership.running().size() > observed.spec().replicas();
        return membership.all().stream()
                .filter(id -> observed.serves(id)
                        && isRequested(observed, id)
                        && (begun || mayBegin(observed, membership, id)))
                .min(Comparator.<Integer>comparingInt(
                                id -> successor(observed, membership, id).isPresent() ? 0 : 1)
                        .thenComparingInt(id -> observed.losesVolume(id) ? 0 : 1)
                        .thenComparingInt(id -> MemberContacts.isLeader(observed, id) ? 1 : 0)
                        .thenComparingInt(id -> membership.voters().contains(id) ? 1 : 0)
                        .thenComparing(Comparator.reverseOrder()));
    }

    /** While the member that was replaced last still runs, Services may not lead to its successor yet. */
    private static boolean mayBegin(ObservedState observed, Membership membership, int id) {
        return !membership.changing()
                && observed.pods().keySet().stream()
                        .noneMatch(other -> observed.isTerminating(other) && observed.hasRecentReport(other))
                && membership.all().stream().allMatch(other -> isFitBeside(observed, other, id))
                && (MaintenanceWindows.isOpen(observed) || observed.losesVolume(id));
    }

    /** No restart can make a member Ready whose PVC is being deleted, so two of them must not wait for each other. */
    private static boolean isFitBeside(ObservedState observed, int id, int replaced) {
        boolean leaves = id == replaced || (observed.losesVolume(id) && observed.losesVolume(replaced));
        return observed.isReady(id) || (leaves && observed.staysInSync(id));
    }

    private static Optional<String> requestReason(ObservedState observed, int id) {
        if (observed.planningInputs().replace().contains(id)) {
            return Optional.of("the annotation " + EnsembleNames.REPLACE_ANNOTATION + " requests it");
        }
        ObservedPvc pvc = observed.pvcs().get(id);
        if (observed.losesVolume(id)) {
            return Optional.of("its PVC is being deleted");
        }
        String wanted = observed.spec().storage().className();
        String present = pvc == null ? null : pvc.volume().className();
        return wanted == null || present == null || present.equals(wanted)
                ? LogVolumeRules.replacementReason(observed, id)
                : Optional.of("its PVC has StorageClass " + present + ", but the spec asks for " + wanted);
    }
}
