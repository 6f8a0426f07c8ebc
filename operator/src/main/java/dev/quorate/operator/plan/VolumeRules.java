package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.step.Step;
import io.fabric8.kubernetes.api.model.Quantity;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Expands PVCs to the size in the spec, one at a time, and reports storage problems. If the storage cannot expand, the
 * first PVC shows it and the others stay unchanged. PVCs never shrink.
 */
final class VolumeRules {
    private VolumeRules() {}

    /** Expands the next PVC that is too small, once no other expansion is in progress. */
    static Optional<Step> grow(Observed seen, Desired desired, Membership membership) {
        if (seen.spec().paused() || !growing(seen, membership).isEmpty()) {
            return Optional.empty();
        }
        return due(seen, membership).stream()
                .min(Comparator.<ObservedPvc>comparingInt(claim -> isUrgent(seen, claim.id()) ? 0 : 1)
                        .thenComparingInt(ObservedPvc::id))
                .map(claim -> new Step.GrowVolume(claim.name(), claim.uid(), seen.spec().storage().size()));
    }

    /** Returns the member PVCs that request less than the spec. */
    static List<ObservedPvc> small(Observed seen, Membership membership) {
        return claims(seen, membership).stream()
                .filter(claim -> isLess(claim.size(), seen.spec().storage().size())).toList();
    }

    /**
     * Returns the PVCs that may be expanded now. A member that is down or low on disk space does not wait for a window.
     */
    static List<ObservedPvc> due(Observed seen, Membership membership) {
        return small(seen, membership).stream()
                .filter(claim -> Windows.isOpen(seen) || isUrgent(seen, claim.id())).toList();
    }

    private static boolean isUrgent(Observed seen, int id) {
        return !Diagnosis.serves(seen, id) || isShort(seen, id);
    }

    private static boolean isShort(Observed seen, int id) {
        return seen.answer(id).filter(answer -> answer.disk().isShort()).isPresent();
    }

    /**
     * Reports members that are low on disk space. All members hold the same data, so they run out at about the same
     * time.
     */
    static Optional<Problem> shortOfRoom(Observed seen) {
        String members = seen.pods().keySet().stream().filter(id -> isShort(seen, id)).map(seen.names()::pod)
                .collect(Collectors.joining(", "));
        if (members.isEmpty()) {
            return Optional.empty();
        }
        boolean refused = seen.freshAnswers().stream().anyMatch(answer -> answer.disk().refusesWrites());
        return Optional.of(new Problem(Reason.DiskShort, "Disk space is low on " + members + (refused ? ", and writes that grow the data are rejected" : "") + ". Raise spec.storage.size (now " + seen.spec().storage().size() + "), or delete data that is not needed"));
    }

    /** Returns the member PVCs whose capacity is still below their request. */
    private static List<ObservedPvc> growing(Observed seen, Membership membership) {
        return claims(seen, membership).stream()
                .filter(claim -> claim.capacity() != null && isLess(claim.capacity(), claim.size())).toList();
    }

    private static List<ObservedPvc> claims(Observed seen, Membership membership) {
        return seen.memberClaims().stream()
                .filter(claim -> membership.running().contains(claim.id()) && !claim.terminating()).toList();
    }

    /** Reports the expansions that are in progress or pending. */
    static Optional<Problem> problem(Observed seen, Membership membership) {
        List<ObservedPvc> growing = growing(seen, membership);
        List<ObservedPvc> due = due(seen, membership);
        if (growing.isEmpty() && due.isEmpty()) {
            return Optional.empty();
        }
        String now = growing.stream().map(claim -> claim.name() + " from " + claim.capacity() + " to " + claim.size())
                .collect(Collectors.joining(", "));
        return Optional.of(new Problem(Reason.VolumesGrowing, "Expanding PVCs to " + seen.spec().storage().size() + ", one at a time" + (now.isEmpty() ? "" : ". Waiting for the storage provider to expand " + now) + (due.isEmpty() ? "" : ". Remaining: " + names(due))));
    }

    /** Reports PVCs that are larger than the spec. */
    static Optional<Problem> differs(Observed seen) {
        String size = seen.spec().storage().size();
        List<ObservedPvc> larger = seen.memberClaims().stream().filter(claim -> isLess(size, claim.size())).toList();
        return larger.isEmpty()
                ? Optional.empty()
                : Optional.of(new Problem(Reason.StorageDiffers, "spec.storage.size is " + size + ", but these PVCs are larger: "
                        + larger.stream().map(claim -> claim.name() + " (" + claim.size() + ")")
                                .collect(Collectors.joining(", "))
                        + ". A PVC cannot shrink. Set the size back, or replace the member with one that has a smaller PVC: " + seen.names().kubectl() + "annotate ensemble " + seen.names().ensemble()
                        + " --overwrite quorate.dev/replace=" + larger.getFirst().id()));
    }

    private static String names(List<ObservedPvc> claims) {
        return claims.stream().map(ObservedPvc::name).collect(Collectors.joining(", "));
    }

    private static boolean isLess(@Nullable String one, String other) {
        return one != null && amount(one).compareTo(amount(other)) < 0;
    }

    private static BigDecimal amount(String quantity) {
        return Quantity.getAmountInBytes(Quantity.parse(quantity));
    }
}
