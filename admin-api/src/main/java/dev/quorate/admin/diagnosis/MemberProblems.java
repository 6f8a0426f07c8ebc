package dev.quorate.admin.diagnosis;

import dev.quorate.admin.MemberStatus.DialFailure;
import dev.quorate.admin.diagnosis.Observation.Answer;
import dev.quorate.admin.diagnosis.Observation.Silence;
import dev.quorate.admin.diagnosis.Problem.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/** Finds the problems of one member. */
final class MemberProblems {
    private MemberProblems() {}

    static List<Problem> of(Observation member, List<Observation> all, Platform platform) {
        return switch (member.response()) {
            case Silence silence
            when !silence.asked() ->
                List.of(Problem.failure(
                        Code.MemberUnreachable,
                        member.id(),
                        member.name() + (silence.servesAnyway() ? " serves, but" : " was not asked, because")
                                + " its admin port is unknown",
                        "Name the admin port of each member in --endpoints."));
            case Silence silence ->
                List.of(Problem.failure(
                        Code.MemberUnreachable,
                        member.id(),
                        member.name() + " does not respond: " + silence.error(),
                        afterSilence(silence, platform)));
            case Answer _
            when member.terminating() && platform == Platform.HOSTS ->
                List.of(Problem.failure(
                        Code.MemberUnreachable,
                        member.id(),
                        member.name() + " is shutting down",
                        "Wait until its next process serves before you stop another member."));
            case Answer answer -> of(member, answer, all, platform);
        };
    }

    private static String afterSilence(Silence silence, Platform platform) {
        if (silence.servesAnyway()) {
            return platform.choose(
                    "The leader still hears from it. Check its admin port, and name it in --endpoints.",
                    "Its Pod is still Ready. Check its node, and the network policies for port 8080.");
        }
        if (platform == Platform.KUBERNETES) {
            return "Run 'kubectl describe pod' on its Pod, and check its node. 'kubectl logs --previous' says why a"
                    + " member exited.";
        }
        return silence.error().contains("timed out")
                ? "Its process may be paused or swapping, or its host down or cut off. Check the host, then the process"
                        + " with 'ps -o stat,wchan', and restart it if it hangs."
                : "Check that its process runs: 'systemctl status quorate'. If it has exited, its log says why."
                        + " If it has another admin port, name that in --endpoints.";
    }

    private static List<Problem> of(Observation member, Answer answer, List<Observation> all, Platform platform) {
        Vitals vitals = answer.vitals();
        var problems = new ArrayList<Problem>();
        if (vitals.isStoppedForItsTree()) {
            problems.add(Problem.failure(
                    Code.MemberExcluded,
                    member.id(),
                    member.name() + " serves no clients, because its tree differs. It still votes",
                    "Follow the step of TreesDiffer. Do not restart it first."));
        } else if (vitals.exclusion() != null) {
            problems.add(Problem.failure(
                    Code.MemberExcluded,
                    member.id(),
                    member.name() + " is excluded from the quorum: " + vitals.exclusion(),
                    "Stop no other voter meanwhile. See the runbook QuorateMemberExcluded."));
        } else if (answer.lag() != null) {
            problems.add(new Problem(
                    Code.MemberNotInSync,
                    member.id(),
                    null,
                    null,
                    member.name() + " is behind, because " + answer.lag().cause(),
                    answer.lag().nextStep(),
                    !vitals.inSync()));
        } else if (!vitals.inSync()
                && member.id() != null
                && vitals.unlistedServers().contains(member.id())) {
            problems.add(Problem.failure(
                    Code.MemberNotInSync,
                    member.id(),
                    member.name() + " is not in sync, because the members send no data to an unlisted server",
                    "Add it with 'quorate members', or stop it."));
        } else if (!vitals.inSync()) {
            problems.add(Problem.failure(
                    Code.MemberNotInSync,
                    member.id(),
                    member.name() + " is not in sync with a quorum" + dialFailure(vitals, all),
                    "An election or a catch-up ends by itself. If this lasts, check that the members reach each other's"
                            + " peer port. If its log reports a slow disk, check its volume."));
        }
        if (vitals.diskShort()) {
            problems.add(Problem.failure(
                    Code.DiskShort,
                    member.id(),
                    member.name() + " is low on disk space",
                    platform.choose(
                            "Enlarge its volume, or free space on it. Never delete log files by hand.",
                            "Raise spec.storage.size, or delete data that is not needed.")));
        }
        for (var file : vitals.unusableFiles()) {
            problems.add(Problem.warning(
                    Code.UnusableFile,
                    member.id(),
                    member.name() + " has an unusable file: " + file.message(),
                    platform.choose("Correct the file.", "Correct its Secret.")
                            + (file.preventsStart() ? " Until then, the member's next start would fail." : "")));
        }
        return problems;
    }

    /** A peer that does not respond has a problem of its own, of which the failure is only an effect. */
    private static String dialFailure(Vitals vitals, List<Observation> all) {
        return vitals.dialFailures().stream()
                .filter(failure -> all.stream()
                        .anyMatch(peer ->
                                Objects.equals(peer.id(), failure.member()) && peer.response() instanceof Answer))
                .min(DialFailure.MOST_TELLING_FIRST)
                .map(failure -> ", and cannot connect to member " + failure.member() + ": " + failure.message())
                .orElse("");
    }
}
