package dev.quorate.admin.diagnosis;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * How many more failures the ensemble survives, if the worst ones happen.
 *
 * @param nodes null unless the node of each serving voter is known; without Kubernetes, an upper bound
 * @param zones null unless the zone of each serving voter is known
 */
public record Tolerance(
        int members, @Nullable Integer nodes, @Nullable Integer zones) {

    /** Returns null unless a quorum is known to serve, and the state of every voter is known. */
    static @Nullable Tolerance of(List<Observation> members) {
        List<Observation> serving =
                members.stream().filter(Observation::isServingVoter).toList();
        int spare = serving.size() - quorum(members);
        return spare < 0 || members.stream().anyMatch(member -> member.voter() && member.isUnknown())
                ? null
                : new Tolerance(
                        spare, domains(serving, Observation::node, spare), domains(serving, Observation::zone, spare));
    }

    static int quorum(List<Observation> members) {
        return (int) members.stream().filter(Observation::voter).count() / 2 + 1;
    }

    /** The domains with the most voters fail first. */
    private static @Nullable Integer domains(
            List<Observation> serving, Function<Observation, @Nullable String> domain, int spareVoters) {
        if (serving.stream().anyMatch(voter -> domain.apply(voter) == null)) {
            return null;
        }
        List<Long> sizes =
                serving.stream().collect(Collectors.groupingBy(domain, Collectors.counting())).values().stream()
                        .sorted(Comparator.reverseOrder())
                        .toList();
        int survived = 0;
        long lost = sizes.getFirst();
        while (lost <= spareVoters) {
            survived++;
            lost += sizes.get(survived);
        }
        return survived;
    }

    /** Returns a sentence such as {@code Failures that the ensemble still survives: 1 member, 1 node, 0 zones}. */
    public String sentence(Platform platform) {
        var parts = new ArrayList<>(List.of(count(members, "member")));
        if (nodes != null && platform == Platform.KUBERNETES) {
            parts.add(count(nodes, "node"));
        } else if (nodes != null && nodes < members) {
            // Equal host names prove that voters share a machine, but different names do not prove the opposite.
            parts.add((nodes == 0 ? "" : "at most ") + count(nodes, "host"));
        }
        if (zones != null) {
            parts.add(count(zones, "zone"));
        }
        return "Failures that the ensemble still survives: " + String.join(", ", parts);
    }

    private static String count(int number, String noun) {
        return number + " " + noun + (number == 1 ? "" : "s");
    }
}
