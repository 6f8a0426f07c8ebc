package dev.quorate.operator.plan.storage;

import dev.quorate.crds.StorageSpec;
import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.plan.rollout.RollingUpdate;
import dev.quorate.operator.plan.state.MaintenanceWindows;
import dev.quorate.operator.plan.state.MemberReport;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedPvc.StalledExpansion;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.MemberContacts;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Expands PVCs to the size in the spec, restarts a member whose file system grows only when it is mounted again, and
 * reports storage problems. PVCs are expanded one at a time: if the storage cannot expand, the first PVC shows it and
 * the others stay unchanged. Only the PVC of a member that is down or low on disk space does not wait. PVCs never
 * shrink.
 */
public final class VolumeRules {
    /** A kubelet that can grow a mounted file system does so within about two minutes. */
    private static final Duration ONLINE_RESIZE = Duration.ofMinutes(5);

    /** An expansion that has had no effect for this long is no longer taken for work in progress. */
    private static final Duration EXPANSION_LIMIT = Duration.ofMinutes(15);

    private VolumeRules() {}

    /** Expands the next PVC that is too small, once no other expansion is in progress. Urgent ones do not wait. */
    public static Optional<Step> grow(ObservedState observed, DesiredState desired, Membership membership) {
        if (observed.spec().paused()) {
            return Optional.empty();
        }
        boolean idle = growing(observed, membership).isEmpty();
        return due(observed, membership).stream()
                .filter(pvc -> idle || isUrgent(observed, pvc.id()))
                .min(Comparator.<ObservedPvc>comparingInt(pvc -> isUrgent(observed, pvc.id()) ? 0 : 1)
                        .thenComparingInt(ObservedPvc::id))
                .map(pvc -> new Step.ExpandPvc(pvc.name(), pvc.uid(), LogVolumeRules.wantedSize(observed, pvc)));
    }

    /** Restarts a member whose file system grows only when it is mounted again. Each expansion gets one restart. */
    public static Optional<Step> remount(ObservedState observed, DesiredState desired, Membership membership) {
        if (!RollingUpdate.canProceed(observed, membership)) {
            return Optional.empty();
        }
        return toRemount(observed, membership)
                .filter(pod -> !observed.planningInputs().isNodeCordoned(pod.id()))
                .flatMap(pod -> restart(observed, desired, membership, pod).stream())
                .findFirst();
    }

    /** Returns the Pods that are due for that restart. */
    public static Stream<ObservedPod> toRemount(ObservedState observed, Membership membership) {
        return growing(observed, membership).stream()
                .filter(pvc -> MaintenanceWindows.isOpen(observed) || isLowOnSpace(observed, pvc.id()))
                .flatMap(pvc -> Stream.ofNullable(observed.pods().get(pvc.id()))
                        .filter(pod -> needsRemount(observed, pvc, pod)));
    }

    private static boolean needsRemount(ObservedState observed, ObservedPvc pvc, ObservedPod pod) {
        StalledExpansion stalled = pvc.volume().stalledExpansion();
        return stalled != null
                && !stalled.failed()
                && !pod.origin().createdAt().isAfter(stalled.since())
                && observed.planningInputs().time().isAfter(stalled.since().plus(ONLINE_RESIZE));
    }

    private static Optional<Step> restart(
            ObservedState observed, DesiredState desired, Membership membership, ObservedPod pod) {
        ObservedPvc pvc = Objects.requireNonNull(observed.pvcs().get(pod.id()));
        return MemberContacts.afterHandOver(
                observed,
                membership,
                pod.id(),
                new Step.EvictMember(
                        pod.id(), pod.name(), pod.uid(), desired.pod(pod.id(), pvc.uid(), true, List.of())));
    }

    /** Returns the member PVCs that request less than the spec. */
    public static List<ObservedPvc> undersized(ObservedState observed, Membership membership) {
        return pvcs(observed, membership).stream()
                .filter(pvc -> isLess(pvc.volume().size(), LogVolumeRules.wantedSize(observed, pvc)))
                .toList();
    }

    /**
     * Returns the PVCs that may be expanded now. A member that is down or low on disk space does not wait for a window.
     */
    public static List<ObservedPvc> due(ObservedState observed, Membership membership) {
        return undersized(observed, membership).stream()
                .filter(pvc -> MaintenanceWindows.isOpen(observed) || isUrgent(observed, pvc.id()))
                .toList();
    }

    private static boolean isUrgent(ObservedState observed, int id) {
        return !observed.serves(id) || isLowOnSpace(observed, id);
    }

    private static boolean isLowOnSpace(ObservedState observed, int id) {
        return observed.report(id)
                .filter(report -> report.is(MemberReport.Flag.LOW_ON_DISK))
                .isPresent();
    }

    /**
     * Reports members that are low on disk space. All members hold the same data, so they run out at about the same
     * time.
     */
    public static Optional<Problem> lowDiskSpace(ObservedState observed) {
        String members = observed.pods().keySet().stream()
                .filter(id -> isLowOnSpace(observed, id))
                .map(observed.names()::pod)
                .collect(Collectors.joining(", "));
        if (members.isEmpty()) {
            return Optional.empty();
        }
        boolean refused =
                observed.freshReports().stream().anyMatch(report -> report.is(MemberReport.Flag.REFUSES_WRITES));
        return Optional.of(new Problem(
                Reason.DiskShort,
                "Disk space is low on " + members + (refused ? ", and writes that grow the data are rejected" : "")
                        + ". Raise spec.storage.size (now "
                        + sizes(observed) + "), or delete data that is not needed"
                        + overdue(observed)
                                .map(pvc -> ". PVC " + pvc.name() + " has not grown to "
                                        + pvc.volume().size() + " for " + EXPANSION_LIMIT.toMinutes()
                                        + " minutes: see its Events")
                                .orElse("")));
    }

    /** Whether the storage provider is expanding a volume, and none is overdue. */
    public static boolean isExpanding(ObservedState observed) {
        return all(observed).anyMatch(VolumeRules::isGrowing)
                && overdue(observed).isEmpty();
    }

    /** Returns a PVC whose volume should have grown by now. */
    public static Optional<ObservedPvc> overdue(ObservedState observed) {
        return all(observed)
                .filter(pvc -> observed.planningInputs().timers().growingMs().getOrDefault(pvc.name(), 0L)
                        >= EXPANSION_LIMIT.toMillis())
                .findFirst();
    }

    /** Whether the PVC's capacity is still below its request. */
    static boolean isGrowing(ObservedPvc pvc) {
        return isLess(pvc.volume().capacity(), pvc.volume().size());
    }

    /** Returns the member PVCs whose capacity is still below their request. */
    private static List<ObservedPvc> growing(ObservedState observed, Membership membership) {
        return pvcs(observed, membership).stream()
                .filter(VolumeRules::isGrowing)
                .toList();
    }

    private static List<ObservedPvc> pvcs(ObservedState observed, Membership membership) {
        return all(observed)
                .filter(pvc -> membership.running().contains(pvc.id()) && !pvc.terminating())
                .toList();
    }

    private static Stream<ObservedPvc> all(ObservedState observed) {
        return Stream.concat(observed.memberPvcs().stream(), LogVolumeRules.ofMembers(observed));
    }

    /** Names the sizes that the spec asks for. */
    private static String sizes(ObservedState observed) {
        StorageSpec storage = observed.spec().storage();
        return storage.size()
                + (storage.log() == null ? "" : ", for logs " + storage.log().size());
    }

    /** Reports the expansions that are in progress or pending. */
    public static Optional<Problem> problem(ObservedState observed, Membership membership) {
        List<ObservedPvc> growing = growing(observed, membership);
        List<ObservedPvc> due = due(observed, membership);
        if (growing.isEmpty() && due.isEmpty()) {
            return Optional.empty();
        }
        Optional<Problem> failure = growing.stream()
                .flatMap(pvc -> Stream.ofNullable(pvc.volume().stalledExpansion())
                        .filter(StalledExpansion::failed)
                        .map(failed -> failure(pvc, failed)))
                .findFirst();
        if (failure.isPresent()) {
            return failure;
        }
        String now = growing.stream()
                .map(pvc -> pvc.name() + " from " + pvc.volume().capacity() + " to "
                        + pvc.volume().size() + pendingResize(pvc))
                .collect(Collectors.joining(", "));
        return Optional.of(new Problem(
                Reason.VolumesGrowing,
                "Expanding PVCs to " + sizes(observed)
                        + ", one at a time"
                        + (now.isEmpty() ? "" : ". Waiting for the storage provider to expand " + now)
                        + (due.isEmpty() ? "" : ". Remaining: " + names(due))));
    }

    private static Problem failure(ObservedPvc pvc, StalledExpansion failed) {
        return new Problem(
                Reason.VolumeCannotGrow,
                "The storage provider failed to expand PVC " + pvc.name() + " from "
                        + pvc.volume().capacity() + " to "
                        + pvc.volume().size() + " (" + failed.message() + "). Remove the cause, or replace member "
                        + pvc.id() + " to give it a new volume");
    }

    private static String pendingResize(ObservedPvc pvc) {
        return pvc.volume().stalledExpansion() == null
                ? ""
                : " (FileSystemResizePending: if that lasts " + ONLINE_RESIZE.toMinutes()
                        + " minutes, the operator restarts the member once)";
    }

    /** Reports PVCs that are larger than the spec, as a volume autoscaler or a lowered size leaves them. */
    public static Optional<Problem> oversized(ObservedState observed) {
        return oversized(observed, observed.memberPvcs().stream(), "spec.storage.size")
                .or(() -> oversized(observed, LogVolumeRules.ofMembers(observed), "spec.storage.log.size"));
    }

    private static Optional<Problem> oversized(ObservedState observed, Stream<ObservedPvc> pvcs, String field) {
        List<ObservedPvc> larger = pvcs.filter(pvc -> isLess(
                        LogVolumeRules.wantedSize(observed, pvc), pvc.volume().size()))
                .toList();
        String listed = larger.stream()
                .map(pvc -> pvc.name() + " (" + pvc.volume().size() + ")")
                .collect(Collectors.joining(", "));
        return larger.stream()
                .max(Comparator.comparing(pvc -> amount(pvc.volume().size())))
                .map(
                        largest -> new Problem(
                                Reason.StorageDiffers,
                                field + " is " + LogVolumeRules.wantedSize(observed, largest)
                                        + ", but these PVCs are larger: " + listed + ". Raise " + field + " to "
                                        + largest.volume().size()
                                        + ", so that every member gets that much. A PVC cannot shrink: only a replacement of its member gets a smaller one"));
    }

    /** Whether a change lowers the size of the data or log volumes. */
    public static boolean lowersSize(StorageSpec before, StorageSpec after) {
        return isLess(after.size(), before.size())
                || (before.log() != null
                        && after.log() != null
                        && isLess(after.log().size(), before.log().size()));
    }

    private static String names(List<ObservedPvc> pvcs) {
        return pvcs.stream().map(ObservedPvc::name).collect(Collectors.joining(", "));
    }

    private static boolean isLess(@Nullable String one, String other) {
        return one != null && amount(one).compareTo(amount(other)) < 0;
    }

    private static BigDecimal amount(String quantity) {
        return Quantity.getAmountInBytes(Quantity.parse(quantity));
    }
}
