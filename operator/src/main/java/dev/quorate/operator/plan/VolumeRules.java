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
 * Volumes grow to the size that the spec asks for, one after the other: if the storage can't, the first one shows it
 * and the others are as they were. They never shrink.
 */
final class VolumeRules {
    private VolumeRules() {}

    /** The next claim that is too small, as soon as no other one is growing. */
    static Optional<Step> grow(Observed seen, Desired desired, Membership membership) {
        if (seen.spec().paused() || !growing(seen, membership).isEmpty()) {
            return Optional.empty();
        }
        return due(seen, membership).stream()
                .min(Comparator.<ObservedPvc>comparingInt(claim -> isUrgent(seen, claim.id()) ? 0 : 1)
                        .thenComparingInt(ObservedPvc::id))
                .map(claim -> new Step.GrowVolume(claim.name(), claim.uid(), seen.spec().storage().size()));
    }

    /** Claims of members that ask for less than the spec. */
    static List<ObservedPvc> small(Observed seen, Membership membership) {
        return claims(seen, membership).stream()
                .filter(claim -> isLess(claim.size(), seen.spec().storage().size())).toList();
    }

    /** Those that may grow now. No window holds up what a member needs to serve, or to take writes again. */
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

    /** Members that have hardly any room left. All hold the same data, so it ends for all of them at about one time. */
    static Optional<Problem> shortOfRoom(Observed seen) {
        String members = seen.pods().keySet().stream().filter(id -> isShort(seen, id)).map(seen.names()::pod)
                .collect(Collectors.joining(", "));
        if (members.isEmpty()) {
            return Optional.empty();
        }
        boolean refused = seen.freshAnswers().stream().anyMatch(answer -> answer.disk().refusesWrites());
        return Optional.of(new Problem(Reason.DiskShort, "Hardly any room is left on the disk of " + members
                + (refused ? ", and writes that grow the data are refused" : "")
                + ". Raise spec.storage.size, now " + seen.spec().storage().size() + ", or delete what is not needed"));
    }

    /** Claims of members that have less than they ask for. */
    private static List<ObservedPvc> growing(Observed seen, Membership membership) {
        return claims(seen, membership).stream()
                .filter(claim -> claim.capacity() != null && isLess(claim.capacity(), claim.size())).toList();
    }

    private static List<ObservedPvc> claims(Observed seen, Membership membership) {
        return seen.memberClaims().stream()
                .filter(claim -> membership.running().contains(claim.id()) && !claim.terminating()).toList();
    }

    /** What is still to grow. */
    static Optional<Problem> problem(Observed seen, Membership membership) {
        List<ObservedPvc> growing = growing(seen, membership);
        List<ObservedPvc> due = due(seen, membership);
        if (growing.isEmpty() && due.isEmpty()) {
            return Optional.empty();
        }
        String now = growing.stream().map(claim -> claim.name() + " from " + claim.capacity() + " to " + claim.size())
                .collect(Collectors.joining(", "));
        return Optional.of(new Problem(Reason.VolumesGrowing, "Volumes grow to " + seen.spec().storage().size()
                + " one after the other" + (now.isEmpty() ? "" : ". Waits for the storage, which grows " + now)
                + (due.isEmpty() ? "" : ". Still to come: " + names(due))));
    }

    /** Claims that are larger than the spec says. */
    static Optional<Problem> differs(Observed seen) {
        String size = seen.spec().storage().size();
        List<ObservedPvc> larger = seen.memberClaims().stream().filter(claim -> isLess(size, claim.size())).toList();
        return larger.isEmpty()
                ? Optional.empty()
                : Optional.of(new Problem(Reason.StorageDiffers, "spec.storage.size is " + size + ", but there are "
                        + larger.stream().map(claim -> claim.name() + " (" + claim.size() + ")")
                                .collect(Collectors.joining(", "))
                        + ". A volume can't shrink: set the size back, or have its member replaced by one with a "
                        + "smaller volume: " + seen.names().kubectl() + "annotate ensemble " + seen.names().ensemble()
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
