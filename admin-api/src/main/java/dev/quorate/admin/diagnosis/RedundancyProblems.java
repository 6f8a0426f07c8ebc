package dev.quorate.admin.diagnosis;

import dev.quorate.admin.diagnosis.Problem.Code;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Finds the single failures that would stop the ensemble. An ensemble of one voter has chosen that. */
final class RedundancyProblems {
    private RedundancyProblems() {}

    static List<Problem> of(List<Observation> members, @Nullable Tolerance tolerance, Platform platform) {
        List<Observation> voters = members.stream().filter(Observation::voter).toList();
        var problems = new ArrayList<Problem>();
        if (voters.size() < 2) {
            return problems;
        }
        if (tolerance != null && tolerance.members() == 0) {
            long serving = voters.stream().filter(Observation::isServingVoter).count();
            problems.add(Problem.warning(
                    Code.NoSpareVoter,
                    null,
                    "One more failure stops the ensemble: " + serving + " of its " + voters.size() + " voters serve"
                            + (voters.stream().anyMatch(Observation::terminating) ? " and are not terminating" : ""),
                    serving < voters.size()
                            ? "Bring back the missing voters before any restart or maintenance."
                            : platform.choose("Add a third voter.", "Raise spec.replicas to 3.")));
        }
        crowded(voters, Observation::node)
                .ifPresent(
                        share -> problems.add(
                                Problem.warning(
                                        Code.MajorityOnOneNode,
                                        null,
                                        platform.choose("Host ", "Node ") + share,
                                        platform.choose(
                                                "Move a voter to another host.",
                                                "Add a node if none is free. Then move a voter there with 'kubectl quorate replace'."))));
        crowded(voters, Observation::zone)
                .ifPresent(share -> problems.add(Problem.warning(
                        Code.MajorityInOneZone,
                        null,
                        "Zone " + share,
                        platform.choose(
                                "Spread the voters over three zones, if you have them.",
                                "If the cluster has three zones, move a voter with 'kubectl quorate replace'."))));
        return problems;
    }

    /** Describes the domain that has a majority of the voters. */
    private static Optional<String> crowded(List<Observation> voters, Function<Observation, @Nullable String> domain) {
        var counts = new TreeMap<String, Integer>();
        for (Observation voter : voters) {
            String name = domain.apply(voter);
            if (name != null) {
                counts.merge(name, 1, Integer::sum);
            }
        }
        return counts.entrySet().stream()
                .max(Map.Entry.comparingByValue())
                .filter(most -> most.getValue() >= Tolerance.quorum(voters))
                .map(most -> most.getKey() + " has " + most.getValue() + " of the " + voters.size()
                        + " voters, so its failure stops the ensemble");
    }
}
