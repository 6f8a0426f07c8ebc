package dev.quorate.operator.plan.rollout;

import dev.quorate.operator.desired.DesiredState;
import dev.quorate.operator.desired.SpecCheck;
import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.plan.state.MaintenanceWindows;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.MemberContacts;
import dev.quorate.operator.plan.step.Step;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Selects the spec with which a member that has no Pod is started: the current one, or a previous one. It also plans
 * the step that records on each PVC the spec with which its member is Ready.
 *
 * <p>No member tries a new spec while it is paused or waits for a maintenance window. Otherwise, a spec with which no
 * member has been Ready is tried by one member at a time, as in a rolling update, and members that are lost in the
 * meantime restart with their previous spec. A bad image therefore cannot cost the quorum when nodes come and go.
 *
 * <p>The previous image may be unable to run beside the new one. So if no member runs it any more, as after
 * hibernation, the others wait for the one that tries the new image. They follow it if it responds, and return to the
 * previous image if it fails.
 */
public final class StartupSpecSelector {
    private StartupSpecSelector() {}

    /**
     * Returns the desired state from which to build the member's Pod.
     *
     * @param first whether this is the first member that the current step starts
     */
    public static DesiredState of(
            ObservedState observed, DesiredState desired, Membership membership, int id, boolean first) {
        if (isHeldBack(observed, membership, id)) {
            return before(observed, desired, membership, id).findFirst().orElse(desired);
        }
        return mayTry(observed, membership, first || membership.joining().contains(id))
                ? desired
                : former(observed, desired, membership, id).orElse(desired);
    }

    /**
     * Whether a member that would return to another image does not start yet, because the spec's image is being tried.
     *
     * @param selected the result of {@link #of} for the member
     * @param first see {@link #of}
     */
    public static boolean awaitsTrial(
            ObservedState observed, DesiredState selected, Membership membership, int id, boolean first) {
        List<ObservedPod> updated = RollingUpdate.updated(observed, membership);
        return !selected.spec().image().equals(observed.spec().image())
                && !isHeldBack(observed, membership, id)
                && RollingUpdate.outdated(observed, membership).isEmpty()
                && (!first || !updated.isEmpty())
                && updated.stream().allMatch(pod -> isHealthy(observed, pod) || isStarting(observed, pod));
    }

    /** A Pod without a node may wait for an autoscaler, which is likely after hibernation. */
    private static boolean isStarting(ObservedState observed, ObservedPod pod) {
        return !isLate(observed, pod)
                && !(RollingUpdate.isFailing(pod) && pod.node() != null)
                && !pod.ready()
                && !pod.terminating()
                && !observed.isUnsupported(pod.id())
                && !observed.planningInputs().nodes().troubles().containsKey(pod.id());
    }

    private static boolean isLate(ObservedState observed, ObservedPod pod) {
        return pod.status().unreadyMs() > observed.spec().readyTimeoutSeconds() * 1000L;
    }

    /** Whether the ensemble may depend on members that the operator cannot update, and that may refuse a newer one. */
    private static boolean needsOldRelease(ObservedState observed, Membership membership) {
        return RollingUpdate.outdated(observed, membership).stream()
                .anyMatch(pod -> pod.runsOldRelease()
                        && (pod.ready() || MemberContacts.leader(observed).isEmpty()));
    }

    /**
     * Maintenance windows protect serving members. A member that cannot run with its previous spec does not wait for
     * one.
     */
    private static boolean isHeldBack(ObservedState observed, Membership membership, int id) {
        return observed.spec().paused()
                || needsOldRelease(observed, membership)
                || (!MaintenanceWindows.isOpen(observed)
                        && (membership.joining().contains(id)
                                || ranWith(observed, id).isPresent()));
    }

    /**
     * Whether a member may start with the current spec.
     *
     * @param alone whether the quorum survives if this member fails to start
     */
    private static boolean mayTry(ObservedState observed, Membership membership, boolean alone) {
        var updated = RollingUpdate.updated(observed, membership);
        return (alone || !updated.isEmpty()) && updated.stream().allMatch(pod -> isHealthy(observed, pod));
    }

    /** Without a quorum no member can become Ready, so responding is enough. */
    private static boolean isHealthy(ObservedState observed, ObservedPod pod) {
        return MemberContacts.leader(observed).isPresent()
                ? observed.isReady(pod.id())
                : observed.report(pod.id()).isPresent();
    }

    /**
     * Returns the observed state with the paused spec that members run or last ran with, or empty if no valid one is
     * recorded. The result is only suitable for recreating Pods.
     */
    public static Optional<ObservedState> withLastValidSpec(ObservedState observed) {
        Stream<PodInputs> run = observed.pods().values().stream()
                .filter(ObservedPod::ours)
                .sorted(Comparator.comparing(ObservedPod::ready).reversed())
                .map(pod -> pod.origin().inputs());
        return Stream.concat(
                        run,
                        observed.memberPvcs().stream().map(pvc -> pvc.recorded().inputs()))
                .filter(Objects::nonNull)
                .findFirst()
                .map(inputs -> observed.with(inputs.intoPaused(observed.spec()))
                        .with(observed.refusals().ofRecordedInputs()))
                .filter(valid -> SpecCheck.problems(valid.spec()).isEmpty());
    }

    /** Returns a spec other than the current one: the member's own previous spec, or else that of another member. */
    public static Optional<DesiredState> former(
            ObservedState observed, DesiredState desired, Membership membership, int id) {
        return before(observed, desired, membership, id)
                .filter(other -> !other.equals(desired))
                .findFirst();
    }

    private static Stream<DesiredState> before(
            ObservedState observed, DesiredState desired, Membership membership, int id) {
        Stream<PodInputs> others = Stream.concat(
                        RollingUpdate.outdated(observed, membership).stream(),
                        RollingUpdate.updated(observed, membership).stream())
                .filter(pod -> !RollingUpdate.isFailing(pod))
                .sorted(Comparator.comparing(ObservedPod::ready).reversed())
                .map(pod -> pod.origin().inputs())
                .filter(Objects::nonNull);
        return Stream.of(
                        ranWith(observed, id).stream(),
                        others,
                        membership.all().stream().flatMap(other -> ranWith(observed, other).stream()))
                .flatMap(inputs -> inputs)
                .map(inputs -> observed.isCurrent(inputs) ? desired : desired.with(inputs))
                .filter(state -> observed.refusals().allowsPod(state.spec()));
    }

    /** Returns the inputs with which the member was last Ready. */
    public static Optional<PodInputs> ranWith(ObservedState observed, int id) {
        return Optional.ofNullable(observed.pvcs().get(id))
                .map(pvc -> pvc.recorded().inputs());
    }

    /** Whether the member was last Ready with the current spec, so that returning to it cannot make things worse. */
    public static boolean wasReadyWithCurrentSpec(ObservedState observed, int id) {
        return ranWith(observed, id).filter(observed::isCurrent).isPresent();
    }

    /**
     * Records on each PVC the inputs with which its member is Ready, so that they outlive the Pod. Clears inputs with
     * which the member can no longer run.
     */
    public static Optional<Step> recordInputs(ObservedState observed, DesiredState desired, Membership membership) {
        var notes = new ArrayList<Step.RecordInputs.ReadyWith>();
        for (ObservedPod pod : observed.pods().values()) {
            ObservedPvc pvc = observed.pvcs().get(pod.id());
            if (pvc == null || !pod.ours() || pod.origin().inputs() == null) {
                continue;
            }
            boolean noted = pod.origin().inputs().equals(pvc.recorded().inputs());
            if (!noted && observed.isReady(pod.id())) {
                notes.add(
                        new Step.RecordInputs.ReadyWith(pvc.name(), pod.origin().inputs()));
            } else if (noted && needsChange(observed, pod)) {
                notes.add(new Step.RecordInputs.ReadyWith(pvc.name(), null));
            }
        }
        return notes.isEmpty() ? Optional.empty() : Optional.of(new Step.RecordInputs(notes));
    }

    /**
     * Whether the member cannot run with its previous inputs and the spec has changed since. A scheduling failure may
     * be transient, so it counts only after the ready timeout. The same applies to a member that is in sync.
     */
    private static boolean needsChange(ObservedState observed, ObservedPod pod) {
        return !observed.spec().paused()
                && !pod.ready()
                && !pod.runsOldRelease()
                && !observed.isCurrent(pod)
                && ((RollingUpdate.isFailing(pod) && pod.node() != null)
                        || (isLate(observed, pod)
                                && (observed.isInSync(pod.id())
                                        || MemberContacts.leader(observed).isEmpty())));
    }
}
