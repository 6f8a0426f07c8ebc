package dev.quorate.operator.plan;

import dev.quorate.operator.desired.Desired;
import dev.quorate.operator.desired.InputHash;
import dev.quorate.operator.desired.PodInputs;
import dev.quorate.operator.desired.SpecCheck;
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
 * Selects the spec with which a member that has no Pod is started.
 *
 * <p>No member tries a spec that is paused or waiting for a maintenance window. Any other unproven spec is tried by one
 * member at a time, as in a rolling update, and members that are lost in the meantime restart with their previous spec.
 * A bad image therefore cannot cost the quorum when nodes come and go.
 */
final class StartupSpecSelector {
    private StartupSpecSelector() {}

    /**
     * Returns the desired state from which to build the member's Pod.
     *
     * @param first whether this is the first member that the current step starts
     */
    static Desired of(Observed seen, Desired desired, Membership membership, int id, boolean first) {
        if (isHeldBack(seen, membership, id)) {
            return before(seen, desired, membership, id).findFirst().orElse(desired);
        }
        return mayTry(seen, membership, first || membership.joining().contains(id))
                ? desired
                : former(seen, desired, membership, id).orElse(desired);
    }

    /**
     * Maintenance windows protect serving members. A member that cannot run with its previous spec does not wait for
     * one.
     */
    private static boolean isHeldBack(Observed seen, Membership membership, int id) {
        return seen.spec().paused()
                || (!Windows.isOpen(seen) && (membership.joining().contains(id) || ranWith(seen, id).isPresent()));
    }

    /**
     * Whether a member may start with the current spec.
     *
     * @param alone whether the quorum survives if this member fails to start
     */
    private static boolean mayTry(Observed seen, Membership membership, boolean alone) {
        var updated = Roll.updated(seen, membership);
        return (alone || !updated.isEmpty()) && updated.stream().allMatch(pod -> isSound(seen, pod));
    }

    /** Without a quorum no member can become Ready, so responding is enough. */
    private static boolean isSound(Observed seen, ObservedPod pod) {
        return Contacts.leader(seen).isPresent()
                ? Diagnosis.isReady(seen, pod.id())
                : seen.answer(pod.id()).isPresent();
    }

    /**
     * Returns the observed state with the paused spec that members run or last ran with, or empty if no valid one is
     * recorded. The result is only suitable for recreating Pods.
     */
    static Optional<Observed> lastSound(Observed seen) {
        Stream<PodInputs> run = seen.pods().values().stream().filter(ObservedPod::ours)
                .sorted(Comparator.comparing(ObservedPod::ready).reversed()).map(ObservedPod::inputs);
        return Stream.concat(run, seen.memberClaims().stream().map(ObservedPvc::inputs)).filter(Objects::nonNull)
                .findFirst().map(inputs -> seen.with(inputs.keeping(seen.spec())))
                .filter(sound -> SpecCheck.problems(sound.spec()).isEmpty());
    }

    /** Returns a spec other than the current one: the member's own previous spec, or else that of another member. */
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

    /** Whether the member was last Ready with the current spec, so that returning to it cannot make things worse. */
    static boolean servedAsNow(Observed seen, Desired desired, int id) {
        return ranWith(seen, id).map(desired::with)
                .filter(before -> InputHash.of(before.spec()).equals(seen.inputHash())).isPresent();
    }

    /**
     * Records on each PVC the inputs with which its member is Ready, so that they outlive the Pod. Clears inputs with
     * which the member can no longer run.
     */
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
     * Whether the member cannot run with its previous inputs and the spec has changed since. A scheduling failure may
     * be transient, so it counts only after the ready timeout. The same applies to a member that is in sync.
     */
    private static boolean needsChange(Observed seen, ObservedPod pod) {
        boolean late = pod.unreadyMs() > seen.spec().readyTimeoutSeconds() * 1000L;
        return !seen.spec().paused() && !pod.ready() && !seen.inputHash().equals(pod.inputHash())
                && ((Roll.halts(pod) && pod.node() != null)
                        || (late && (Diagnosis.isInSync(seen, pod.id()) || Contacts.leader(seen).isEmpty())));
    }
}
