package dev.quorate.operator.plan;

import dev.quorate.operator.desired.config.PodInputs;
import dev.quorate.operator.plan.membership.Replacements;
import dev.quorate.operator.plan.membership.TargetMembership;
import dev.quorate.operator.plan.pods.PodCauses;
import dev.quorate.operator.plan.rollout.FeatureLevelRules;
import dev.quorate.operator.plan.rollout.RollingUpdate;
import dev.quorate.operator.plan.rollout.StartupSpecSelector;
import dev.quorate.operator.plan.state.Explanation;
import dev.quorate.operator.plan.state.MaintenanceWindows;
import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.state.Plurals;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import dev.quorate.operator.plan.storage.VolumeRules;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Reports the changes that the spec asks for but that are not finished, and what each is waiting for. */
final class PendingChanges {
    /** The exit code of a server whose release does not support the active feature level. */
    private static final int BUILD_TOO_OLD = 13;

    private PendingChanges() {}

    static List<Problem> of(ObservedState observed, Membership membership) {
        var problems = new ArrayList<Problem>();
        List<ObservedPod> outdated = RollingUpdate.outdated(observed, membership);
        TargetMembership target = TargetMembership.wanted(observed, membership);
        boolean scales = membership.known()
                && (!target.isReached(membership) || !membership.joining().isEmpty());
        if (observed.spec().paused()) {
            paused(
                    scales
                            || !replacementCandidates(observed, membership).isEmpty()
                            || !VolumeRules.undersized(observed, membership).isEmpty(),
                    outdated,
                    problems);
        } else {
            members(observed, membership, target, scales, problems);
            Optional<Problem> halted = halted(observed, membership, outdated);
            halted.ifPresent(problems::add);
            CordonHold.problem(observed).ifPresent(problems::add);
            if (halted.isEmpty() && !outdated.isEmpty() && MaintenanceWindows.isOpen(observed)) {
                problems.add(new Problem(
                        Reason.Rolling,
                        "Restarting members one at a time to apply " + update(observed, outdated) + ". Remaining: "
                                + names(outdated)));
            }
            VolumeRules.problem(observed, membership).ifPresent(problems::add);
            deferred(observed, membership, halted.isEmpty() ? outdated : List.of(), problems);
            FeatureLevelRules.awaitedBySettings(observed, membership).ifPresent(problems::add);
            FeatureLevelRules.whyNotRaised(observed, membership).ifPresent(problems::add);
        }
        return problems;
    }

    private static String update(ObservedState observed, List<ObservedPod> outdated) {
        String image = observed.spec().image();
        boolean newImage = outdated.stream()
                .flatMap(pod -> Stream.ofNullable(pod.origin().inputs()))
                .anyMatch(inputs -> !inputs.image().equals(image));
        return newImage ? "image " + image : "a spec change";
    }

    private static void paused(boolean scales, List<ObservedPod> outdated, List<Problem> problems) {
        if (scales || !outdated.isEmpty()) {
            problems.add(new Problem(
                    Reason.Paused,
                    "A spec change is on hold because spec.paused is true. "
                            + "Set it to false to continue"
                            + (outdated.isEmpty() ? "" : ". Not restarted yet: " + names(outdated))));
        }
    }

    /** Reports members that are being added, removed or replaced. */
    private static void members(
            ObservedState observed,
            Membership membership,
            TargetMembership target,
            boolean scales,
            List<Problem> problems) {
        SortedMap<Integer, String> replaced = Replacements.of(observed, membership);
        List<Integer> replacementCandidates = replacementCandidates(observed, membership);
        if (!replaced.isEmpty() && !membership.changing()) {
            String replacements = replaced.entrySet().stream()
                    .map(each -> observed.names().pod(each.getKey()) + " is being replaced because " + each.getValue())
                    .collect(Collectors.joining(". "));
            problems.add(new Problem(Reason.Replacing, replacements + waits(observed, membership, target)));
        } else if (scales || membership.changing()) {
            problems.add(new Problem(Reason.Scaling, scaling(observed, membership, target)));
        } else if (!replacementCandidates.isEmpty() && MaintenanceWindows.isOpen(observed)) {
            problems.add(new Problem(
                    Reason.Replacing,
                    observed.names().pods(replacementCandidates)
                            + " will be replaced, one at a time, as soon as all members are serving"));
        }
    }

    /** Returns the members for which a replacement is requested, now or later. */
    private static List<Integer> replacementCandidates(ObservedState observed, Membership membership) {
        return membership.known()
                ? membership.all().stream()
                        .filter(id -> Replacements.isRequested(observed, id))
                        .toList()
                : List.of();
    }

    /** Reports the work that is deferred to the next maintenance window. */
    private static void deferred(
            ObservedState observed, Membership membership, List<ObservedPod> outdated, List<Problem> problems) {
        if (MaintenanceWindows.isOpen(observed)) {
            return;
        }
        var left = new ArrayList<String>();
        if (!outdated.isEmpty()) {
            left.add("the restart of " + names(outdated));
        }
        if (!replacementCandidates(observed, membership).isEmpty()
                && Replacements.of(observed, membership).isEmpty()) {
            left.add("the replacement of " + observed.names().pods(replacementCandidates(observed, membership)));
        }
        var small = new ArrayList<>(VolumeRules.undersized(observed, membership));
        small.removeAll(VolumeRules.due(observed, membership));
        if (!small.isEmpty()) {
            left.add("the expansion of " + small.stream().map(ObservedPvc::name).collect(Collectors.joining(", ")));
        }
        if (!left.isEmpty()) {
            String next = MaintenanceWindows.next(observed)
                    .map(begin -> ", which begins at " + begin)
                    .orElse("");
            problems.add(new Problem(
                    Reason.MaintenanceWindow,
                    "Waiting for the next maintenance window" + next + ": " + String.join(", ", left)));
        }
    }

    private static String scaling(ObservedState observed, Membership membership, TargetMembership target) {
        if (membership.changing()) {
            return "A reconfiguration is in progress";
        }
        return "Scaling from "
                + text(membership.voters().size(), membership.observers().size()) + " to "
                + text(target.voters().size(), target.observers().size())
                + waits(observed, membership, target);
    }

    private static String waits(ObservedState observed, Membership membership, TargetMembership target) {
        String waits = target.needingSync(membership).stream()
                .filter(id -> !observed.isReady(id))
                .map(observed.names()::pod)
                .collect(Collectors.joining(", "));
        return waits.isEmpty() ? "" : ". Waiting for " + waits + " to be in sync";
    }

    private static String text(int voters, int observers) {
        return Plurals.count(voters, "voter") + (observers == 0 ? "" : " and " + Plurals.count(observers, "observer"));
    }

    private static Optional<Problem> halted(ObservedState observed, Membership membership, List<ObservedPod> outdated) {
        return RollingUpdate.haltingPod(observed, membership).map(pod -> halted(observed, membership, pod, outdated));
    }

    private static Problem halted(
            ObservedState observed, Membership membership, ObservedPod pod, List<ObservedPod> outdated) {
        List<PodInputs> former = outdated.isEmpty()
                ? StartupSpecSelector.ranWith(observed, pod.id()).stream().toList()
                : outdated.stream()
                        .flatMap(other -> Stream.ofNullable(other.origin().inputs()))
                        .toList();
        String others = outdated.isEmpty() ? "" : "No other member is restarted. ";
        String usedBy =
                outdated.isEmpty() ? "with which " + pod.name() + " was last Ready" : "used by " + names(outdated);
        if (Objects.equals(pod.status().exitCode(), BUILD_TOO_OLD)) {
            return new Problem(
                    Reason.DowngradeRefused,
                    pod.name() + " cannot be downgraded to image "
                            + observed.spec().image()
                            + ": that release does not support the active feature level"
                            + (membership.isGuess() ? "" : " " + membership.level()) + ". " + others
                            + "Set spec.image back to " + images(former) + ", the image " + usedBy);
        }
        String remedy = observed.planningInputs().nodes().troubles().containsKey(pod.id())
                ? "The update continues when that node takes the Pod, or when the member is replaced"
                : "Correct the spec, or revert it to the one " + usedBy + " (image " + images(former) + ")";
        return new Problem(
                Reason.RollHalted,
                Explanation.of(pod.name() + " has the new spec and is not becoming Ready: ")
                        .then(why(observed, pod))
                        .then(". " + changes(observed, former) + others + remedy));
    }

    private static String changes(ObservedState observed, List<PodInputs> former) {
        String fields = former.stream()
                .flatMap(inputs -> inputs.differences(PodInputs.of(observed.spec())).stream())
                .distinct()
                .collect(Collectors.joining(", "));
        return fields.isEmpty() ? "" : "The update changes " + fields + ". ";
    }

    private static Explanation why(ObservedState observed, ObservedPod pod) {
        Explanation trouble = PodCauses.trouble(observed, pod);
        if (pod.crashing()) {
            Explanation crashing = Explanation.of("its container keeps crashing");
            return trouble == null
                    ? crashing
                    : crashing.then(" (").then(trouble).then(")");
        }
        return trouble != null
                ? trouble
                : Explanation.of("timed out after " + observed.spec().readyTimeoutSeconds() + " s"
                        + (observed.planningInputs().isNodeNotReady(pod.id())
                                ? " on node " + pod.node() + ", which is not Ready"
                                : ""));
    }

    private static String names(List<ObservedPod> pods) {
        return pods.stream().map(ObservedPod::name).collect(Collectors.joining(", "));
    }

    private static String images(List<PodInputs> inputs) {
        return inputs.isEmpty()
                ? "unknown"
                : inputs.stream().map(PodInputs::image).distinct().collect(Collectors.joining(" or "));
    }
}
