package dev.quorate.admin.diagnosis;

import dev.quorate.admin.diagnosis.Problem.Code;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/** Finds the problems that keep the whole ensemble from serving its clients. */
final class ServiceProblems {
    private ServiceProblems() {}

    static List<Problem> of(List<Observation> members, Platform platform) {
        List<Vitals> answers = members.stream()
                .flatMap(member -> member.response() instanceof Observation.Answer answer
                        ? Stream.of(answer.vitals())
                        : Stream.empty())
                .toList();
        var problems = new ArrayList<Problem>();
        List<String> clusters = answers.stream()
                .map(Vitals::clusterId)
                .filter(id -> !id.isEmpty())
                .distinct()
                .sorted()
                .toList();
        if (clusters.size() > 1) {
            problems.add(Problem.failure(
                    Code.WrongCluster,
                    null,
                    "The members belong to different ensembles: " + clusters,
                    platform.choose(
                            "Check --endpoints, and each member's server.N lines and data directory.",
                            "Check which volume is bound to each member's PVC, and put the right one back.")));
        }
        if (!answers.isEmpty() && answers.stream().noneMatch(Vitals::isServing)) {
            problems.add(noQuorum(platform));
        }
        if (answers.stream().anyMatch(Vitals::writesRefused)) {
            problems.add(Problem.failure(
                    Code.WritesRefused,
                    null,
                    "Writes that add data are refused, because no quorum has free disk space",
                    platform.choose("Enlarge the members' volumes, or free space on them.", "Raise spec.storage.size.")
                            + " Deletes are still accepted."));
        }
        answers.stream()
                .map(Vitals::access)
                .max(Comparator.naturalOrder())
                .flatMap(ServiceProblems::closure)
                .ifPresent(problems::add);
        divergence(members, platform).ifPresent(problems::add);
        return problems;
    }

    /** The observer's own comparison counts until the members report a difference themselves. */
    private static Optional<Problem> divergence(List<Observation> members, Platform platform) {
        var named = new TreeSet<Integer>();
        var compared = new TreeSet<Integer>();
        var quarantined = new TreeSet<Integer>();
        for (Observation member : members) {
            if (member.response() instanceof Observation.Answer answer) {
                Vitals.Divergence divergence = answer.vitals().divergence();
                named.addAll(divergence == null ? List.of() : divergence.members());
                if (divergence != null && divergence.quarantined() && member.id() != null) {
                    quarantined.add(member.id());
                }
                if (answer.differsFromLeader() && member.id() != null) {
                    compared.add(member.id());
                }
            }
        }
        // The leader's own tree may be the wrong one, which only the members' vote shows.
        TreeSet<Integer> ids = named.isEmpty() ? compared : named;
        if (ids.isEmpty()) {
            return Optional.empty();
        }
        String subject = ids.size() == 1 ? "Member " + ids.first() + " has" : "Members " + Words.list(ids) + " have";
        return Optional.of(Problem.failure(
                Code.TreesDiffer,
                ids.size() == 1 ? ids.first() : null,
                subject + " a different tree than " + (named.isEmpty() ? "the leader" : "other members")
                        + " at the same zxid" + describeQuarantine(quarantined),
                "Delete nothing before you know which tree is right, and have copied the wrong one for a bug report."
                        + " Then "
                        + platform.choose(
                                "move that member's data directory away, and restart it with an empty one.",
                                "replace that member with 'kubectl quorate replace'.")
                        + " See the runbook QuorateTreesDiffer."));
    }

    private static String describeQuarantine(Collection<Integer> ids) {
        return ids.isEmpty()
                ? ""
                : ". The leader's tree has replaced that of " + (ids.size() == 1 ? "member " : "members ")
                        + Words.list(ids) + ", which is kept in the folder 'disputed' and may be the right one";
    }

    static Problem noQuorum(Platform platform) {
        return Problem.failure(
                Code.NoQuorum,
                null,
                "No member that responds is part of a quorum",
                platform.choose(
                        "Start the members that 'quorate status' shows as unreachable. If a majority is lost for"
                                + " good, see 'quorate recover --help'.",
                        "The Ensemble's conditions in 'kubectl quorate status' give the cause and the next step."));
    }

    /** The members cannot tell whether the migration's tool still runs. */
    private static Optional<Problem> closure(Vitals.Access access) {
        return switch (access) {
            case OPEN -> Optional.empty();
            case IMPORT_EMPTY ->
                closed(
                        "a migration from ZooKeeper was aborted, or has copied nothing yet",
                        "Run 'quorate migrate' again, or open the empty ensemble with 'quorate export --reopen'.");
            case IMPORTING ->
                closed(
                        "a migration from ZooKeeper has not committed",
                        "If 'quorate migrate' has exited, run it again, or with --abort.");
            case FENCED ->
                closed(
                        "the ensemble is fenced for an export (see quorate export)",
                        "Move the clients to ZooKeeper, or run 'quorate export --reopen'.");
        };
    }

    private static Optional<Problem> closed(String cause, String nextStep) {
        return Optional.of(
                Problem.failure(Code.ClosedToClients, null, "Clients are refused, because " + cause, nextStep));
    }
}
