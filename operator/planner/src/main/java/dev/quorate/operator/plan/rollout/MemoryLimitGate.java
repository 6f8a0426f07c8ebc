package dev.quorate.operator.plan.rollout;

import dev.quorate.crds.EnsembleSpec;
import dev.quorate.operator.desired.MemorySettings;
import dev.quorate.operator.desired.SpecCheck;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * Keeps the members on their {@code spec.resources} while the new memory limit is too low for the tree, and reports
 * that. A member with that limit would make the ensemble refuse writes, or could not load the tree.
 *
 * <p>The members may run another release than the operator, so it does not know how they divide their memory. It relies only on this:
 * a member with a fraction of the memory holds at most that fraction of the tree. So the gate never holds back a limit
 * that would do, but it may pass one that is too low by a member's fixed costs.
 */
public final class MemoryLimitGate {
    private static final double MIB = 1 << 20;

    /** @param running the specs with which members run, smallest memory limit first */
    private record Shortage(List<EnsembleSpec> running, int treePercent) {
        double runningBytes() {
            return (double) MemorySettings.limitBytes(running.getFirst());
        }

        double neededBytes() {
            return runningBytes() * treePercent / 100;
        }
    }

    private MemoryLimitGate() {}

    /** Returns the observed state with the {@code spec.resources} that hold the tree. */
    public static ObservedState apply(ObservedState observed) {
        return shortage(observed)
                .map(shortage -> observed.with(observed.spec().toBuilder()
                        .resources(shortage.running().getLast().resources())
                        .build()))
                .orElse(observed);
    }

    public static Optional<Problem> problem(ObservedState observed) {
        return shortage(observed)
                .map(shortage -> new Problem(
                        Reason.MemoryLimitTooLow,
                        "The members keep their resources, because the tree does not fit a memory limit of "
                                + mebibytes((double) MemorySettings.limitBytes(observed.spec())) + ". With "
                                + mebibytes(shortage.runningBytes()) + " it has " + shortage.treePercent()
                                + "% of its size limit. Delete znodes, or set spec.resources.limits.memory well above "
                                + mebibytes(shortage.neededBytes())));
    }

    private static String mebibytes(double bytes) {
        return Math.round(bytes / MIB) + "Mi";
    }

    private static Optional<Shortage> shortage(ObservedState observed) {
        EnsembleSpec spec = observed.spec();
        int treePercent = observed.treePercent();
        if (treePercent == 0) {
            return Optional.empty();
        }
        List<EnsembleSpec> running = runningSpecs(observed);
        if (running.stream().allMatch(each -> Objects.equals(each.resources(), spec.resources()))
                || !isComparable(spec, spec)
                || !running.stream().allMatch(each -> isComparable(each, spec))) {
            return Optional.empty();
        }
        var shortage = new Shortage(
                running.stream()
                        .sorted(Comparator.comparingLong(MemorySettings::limitBytes))
                        .toList(),
                treePercent);
        return MemorySettings.limitBytes(spec) < Math.min(shortage.runningBytes(), shortage.neededBytes())
                ? Optional.of(shortage)
                : Optional.empty();
    }

    /** The PVCs count too, because the size that a member has announced stays in force while it has no Pod. */
    private static List<EnsembleSpec> runningSpecs(ObservedState observed) {
        return Stream.concat(
                        observed.pods().values().stream()
                                .filter(ObservedPod::ours)
                                .flatMap(pod -> Stream.ofNullable(pod.origin().inputs())),
                        observed.memberPvcs().stream()
                                .flatMap(pvc -> Stream.ofNullable(pvc.recorded().inputs())))
                .distinct()
                .map(inputs -> inputs.into(observed.spec()))
                .toList();
    }

    private static boolean isComparable(EnsembleSpec one, EnsembleSpec other) {
        return SpecCheck.problems(one).isEmpty()
                && MemorySettings.followsLimit(one)
                && Objects.equals(MemorySettings.heapPercent(one), MemorySettings.heapPercent(other));
    }
}
