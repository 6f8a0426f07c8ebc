package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.InputHash;
import dev.quorate.operator.desired.PodInputs;
import dev.quorate.operator.desired.SpecCheck;
import dev.quorate.operator.plan.RollingUpdateRules.Roll;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.step.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * By which spec a member starts that has no Pod. One that is held back, since it is paused or waits for its window, is
 * tried by nobody. Another one that is not proven is tried by one member at a time, as in a roll; whoever is lost
 * meanwhile starts as it ran. So a bad image costs no quorum when nodes come and go.
 */
final class StartupSpecSelector {
    private StartupSpecSelector() {}

    /** @param first whether no other one starts at the same time before it */
    static Desired of(Observed seen, Desired desired, Membership membership, int id, boolean first) {
        if (isHeldBack(seen, membership, id)) {
            return before(seen, desired, membership, id).findFirst().orElse(desired);
        }
        return mayTry(seen, membership, first || membership.joining().contains(id))
                ? desired
                : former(seen, desired, membership, id).orElse(desired);
    }

    /** The window is there for those that serve: who can't run as before waits for none. */
    private static boolean isHeldBack(Observed seen, Membership membership, int id) {
        return seen.spec().paused()
                || (!Windows.isOpen(seen) && (membership.joining().contains(id) || ranWith(seen, id).isPresent()));
    }

    /** @param alone whether the quorum can do without the one that is to start, if it fails */
    private static boolean mayTry(Observed seen, Membership membership, boolean alone) {
        var updated = Roll.updated(seen, membership);
        return (alone || !updated.isEmpty()) && updated.stream().allMatch(pod -> isSound(seen, pod));
    }

    /** Without a quorum nobody gets ready; to answer is all that a member can do then. */
    private static boolean isSound(Observed seen, ObservedPod pod) {
        return Contacts.leader(seen).isPresent()
                ? Diagnosis.isReady(seen, pod.id())
                : seen.answer(pod.id()).isPresent();
    }

    /**
     * The same with the spec that members run or ran with, of which nothing but Pods may be made; empty where nothing
     * tells it.
     */
    static Optional<Observed> lastSound(Observed seen) {
        Stream<PodInputs> run = seen.pods().values().stream().filter(ObservedPod::ours)
                .sorted(Comparator.comparing(ObservedPod::ready).reversed()).map(ObservedPod::inputs);
        return Stream.concat(run, seen.memberClaims().stream().map(ObservedPvc::inputs)).filter(Objects::nonNull)
                .findFirst().map(inputs -> seen.with(inputs.keeping(seen.spec())))
                .filter(sound -> SpecCheck.problems(sound.spec()).isEmpty());
    }

    /** With another spec than that of now, as the member ran, or else as others run or ran. */
    static Optional<Desired> former(Observed seen, Desired desired, Membership membership, int id) {
        return before(seen, desired, membership, id).filter(other -> !other.equals(desired)).findFirst();
    }

    private static Stream<Desired> before(Observed seen, Desired desired, Membership membership, int id) {
        Stream<PodInputs> others = Stream
                .concat(Roll.outdated(seen, membership).stream(), Roll.updated(seen, membership).stream())
                .filter(pod -> !Roll.halts(pod)).sorted(Comparator.comparing(ObservedPod::ready).reversed())
                .map(ObservedPod::inputs).filter(Objects::nonNull);
        return Stream.of(ranWith(seen, id).stream(), others,
                membership.all().stream().flatMap(other -> ranWith(seen, other).stream())).flatMap(inputs -> inputs)
                .map(desired::with)
                .map(other -> InputHash.of(other.spec()).equals(seen.inputHash()) ? desired : other);
    }

    private static Optional<PodInputs> ranWith(Observed seen, int id) {
        return Optional.ofNullable(seen.claims().get(id)).map(ObservedPvc::inputs);
    }

    /** Whether the spec of now is the one that the member last was Ready with: it can only win by going back to it. */
    static boolean servedAsNow(Observed seen, Desired desired, int id) {
        return ranWith(seen, id).map(desired::with)
                .filter(before -> InputHash.of(before.spec()).equals(seen.inputHash())).isPresent();
    }

    /** Notes on claims with what their members are Ready, since Pods go; and takes off what they can't run with. */
    static Optional<Step> note(Observed seen, Desired desired, Membership membership) {
        var notes = new ArrayList<Step.NoteInputs.ReadyWith>();
        for (ObservedPod pod : seen.pods().values()) {
            ObservedPvc claim = seen.claims().get(pod.id());
            if (claim == null || !pod.ours() || pod.inputs() == null) {
                continue;
            }
            boolean noted = pod.inputs().equals(claim.inputs());
            if (!noted && Diagnosis.isReady(seen, pod.id())) {
                notes.add(new Step.NoteInputs.ReadyWith(claim.name(), pod.inputs()));
            } else if (noted && needsChange(seen, pod)) {
                notes.add(new Step.NoteInputs.ReadyWith(claim.name(), null));
            }
        }
        return notes.isEmpty() ? Optional.empty() : Optional.of(new Step.NoteInputs(notes));
    }

    /**
     * Whether a member can't run as it did, and the spec says something else by now. That it finds no node may pass, so
     * it is given time, and so is a member that is in sync.
     */
    private static boolean needsChange(Observed seen, ObservedPod pod) {
        boolean late = pod.unreadyMs() > seen.spec().readyTimeoutSeconds() * 1000L;
        return !seen.spec().paused() && !pod.ready() && !seen.inputHash().equals(pod.inputHash())
                && ((Roll.halts(pod) && pod.node() != null)
                        || (late && (Diagnosis.isInSync(seen, pod.id()) || Contacts.leader(seen).isEmpty())));
    }
}
