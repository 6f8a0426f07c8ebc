package dev.quorate.operator.plan;

import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedPvc;
import dev.quorate.operator.plan.state.Problem;
import dev.quorate.operator.plan.state.Problem.Reason;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.stream.Collectors;

/** Reports the changes that the spec asks for but that are not finished, and what each is waiting for. */
final class PendingChanges {
    /** The exit code of a server whose release does not support the active feature level. */
    private static final int BUILD_TOO_OLD = 13;

    private PendingChanges() {}

    static List<Problem> of(Observed seen, Membership membership) {
        var problems = new ArrayList<Problem>();
        List<ObservedPod> outdated = Roll.outdated(seen, membership);
        TargetMembership goal = TargetMembership.wanted(seen, membership);
        boolean scales = membership.known() && (!goal.isReached(membership) || !membership.joining().isEmpty());
        if (seen.spec().paused()) {
            paused(scales || !wished(seen, membership).isEmpty() || !VolumeRules.small(seen, membership).isEmpty(),
                    outdated, problems);
        } else {
            members(seen, membership, goal, scales, problems);
            Optional<Problem> halted = halted(seen, membership, outdated);
            halted.ifPresent(problems::add);
            if (halted.isEmpty() && !outdated.isEmpty() && Windows.isOpen(seen)) {
                problems.add(
                        new Problem(Reason.Rolling, "Restarting members one at a time to apply a spec change. Remaining: " + names(outdated)));
            }
            VolumeRules.problem(seen, membership).ifPresent(problems::add);
            later(seen, membership, halted.isEmpty() ? outdated : List.of(), problems);
            LevelRules.settling(seen, membership).ifPresent(problems::add);
        }
        VolumeRules.differs(seen).ifPresent(problems::add);
        return problems;
    }

    private static void paused(boolean scales, List<ObservedPod> outdated, List<Problem> problems) {
        if (scales || !outdated.isEmpty()) {
            problems.add(new Problem(Reason.Paused, "A spec change is on hold because spec.paused is true. Set it to false to continue" + (outdated.isEmpty() ? "" : ". Not restarted yet: " + names(outdated))));
        }
    }

    /** Reports members that are being added, removed or replaced. */
    private static void members(Observed seen, Membership membership, TargetMembership goal, boolean scales,
            List<Problem> problems) {
        SortedMap<Integer, String> replaced = Replacements.of(seen, membership);
        List<Integer> wished = wished(seen, membership);
        if (!replaced.isEmpty() && !membership.changing()) {
            String who = replaced.entrySet().stream().map(each -> seen.names().pod(each.getKey())
                    + " is being replaced because " + each.getValue()).collect(Collectors.joining(". "));
            problems.add(new Problem(Reason.Replacing, who + waits(seen, membership, goal)));
        } else if (scales || membership.changing()) {
            problems.add(new Problem(Reason.Scaling, scaling(seen, membership, goal)));
        } else if (!wished.isEmpty() && Windows.isOpen(seen)) {
            problems.add(new Problem(Reason.Replacing, podNames(seen, wished)
                    + " will be replaced, one at a time, as soon as all members are serving"));
        }
    }

    /** Returns the members for which a replacement is requested, now or later. */
    private static List<Integer> wished(Observed seen, Membership membership) {
        return membership.known()
                ? membership.all().stream().filter(id -> Replacements.isWished(seen, id)).toList()
                : List.of();
    }

    /** Reports the work that is deferred to the next maintenance window. */
    private static void later(Observed seen, Membership membership, List<ObservedPod> outdated,
            List<Problem> problems) {
        if (Windows.isOpen(seen)) {
            return;
        }
        var left = new ArrayList<String>();
        if (!outdated.isEmpty()) {
            left.add("the restart of " + names(outdated));
        }
        if (!wished(seen, membership).isEmpty() && Replacements.of(seen, membership).isEmpty()) {
            left.add("the replacement of " + podNames(seen, wished(seen, membership)));
        }
        var small = new ArrayList<>(VolumeRules.small(seen, membership));
        small.removeAll(VolumeRules.due(seen, membership));
        if (!small.isEmpty()) {
            left.add("the expansion of " + small.stream().map(ObservedPvc::name).collect(Collectors.joining(", ")));
        }
        if (!left.isEmpty()) {
            String next = Windows.next(seen).map(begin -> ", which begins at " + begin).orElse("");
            problems.add(new Problem(Reason.MaintenanceWindow,
                    "Waiting for the next maintenance window" + next + ": " + String.join(", ", left)));
        }
    }

    private static String podNames(Observed seen, List<Integer> ids) {
        return ids.stream().map(seen.names()::pod).collect(Collectors.joining(", "));
    }

    private static String scaling(Observed seen, Membership membership, TargetMembership goal) {
        if (membership.changing()) {
            return "A reconfiguration is in progress";
        }
        return "Scaling from " + text(membership.voters().size(), membership.observers().size()) + " to " + text(goal.voters().size(), goal.observers().size())
                + waits(seen, membership, goal);
    }

    private static String waits(Observed seen, Membership membership, TargetMembership goal) {
        String waits = goal.rising(membership).stream().filter(id -> !Diagnosis.isReady(seen, id))
                .map(seen.names()::pod).collect(Collectors.joining(", "));
        return waits.isEmpty() ? "" : ". Waiting for these members to be in sync: " + waits;
    }

    private static String text(int voters, int observers) {
        return voters + " voters" + (observers == 0 ? "" : " and " + observers + " observers");
    }

    private static Optional<Problem> halted(Observed seen, Membership membership, List<ObservedPod> outdated) {
        return Roll.halting(seen, membership).map(pod -> Objects.equals(pod.exitCode(), BUILD_TOO_OLD)
                ? new Problem(Reason.DowngradeRefused, pod.name() + " cannot be downgraded to image " + seen.spec().image() + ": that release does not support the active feature level " + membership.level() + ". No other member is restarted. Set spec.image back to the image of " + names(outdated))
                : new Problem(Reason.RollHalted, pod.name() + " has the new spec and is not becoming Ready: " + why(seen, pod) + ". No other member is restarted. Correct the spec, or revert it to the one used by " + names(outdated)));
    }

    private static String why(Observed seen, ObservedPod pod) {
        String trouble = pod.trouble();
        if (pod.crashing()) {
            return "its container keeps crashing";
        }
        return trouble != null ? trouble : "timed out after " + seen.spec().readyTimeoutSeconds() + " s";
    }

    private static String names(List<ObservedPod> pods) {
        return pods.stream().map(ObservedPod::name).collect(Collectors.joining(", "));
    }
}
