package dev.quorate.admin.diagnosis;

import dev.quorate.admin.MemberStatus;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The diagnosis of an ensemble.
 *
 * @param problems the most urgent first; empty if the ensemble is healthy
 * @param tolerance null unless a quorum is known to serve
 */
public record Health(List<Problem> problems, @Nullable Tolerance tolerance) {
    /** Diagnoses an ensemble. It reports nothing that the observations do not show. */
    public static Health of(List<Observation> members, Platform platform) {
        Tolerance tolerance = Tolerance.of(members);
        var problems = new ArrayList<Problem>();
        problems.addAll(ServiceProblems.of(members, platform));
        members.forEach(member -> problems.addAll(MemberProblems.of(member, members, platform)));
        problems.addAll(LinkProblems.of(members));
        problems.addAll(TwinProblems.of(members));
        if (platform == Platform.HOSTS) {
            problems.addAll(ServerLineProblems.of(members));
            // The lines then differ because of the other ensemble's data, and applying them would not help.
            if (problems.stream().anyMatch(problem -> problem.code() == Problem.Code.WrongCluster)) {
                problems.removeIf(problem -> problem.code() == Problem.Code.ServerLinesNotApplied);
            }
        }
        problems.addAll(LimitProblems.of(members, platform));
        problems.addAll(RedundancyProblems.of(members, tolerance, platform));
        problems.sort(Comparator.comparing(Problem::code));
        return new Health(List.copyOf(problems), tolerance);
    }

    /** Returns the problem for a command that fails because no member serves. */
    public static Problem noQuorum(Platform platform) {
        return ServiceProblems.noQuorum(platform);
    }

    /** Returns the problems that a member sees in its own status. It cannot tell whether others have a quorum. */
    public static List<Problem> seenBy(MemberStatus status) {
        var self = new Observation(
                status.id(),
                "Member " + status.id(),
                false,
                false,
                null,
                null,
                new Observation.Answer(Vitals.of(status)));
        return of(List.of(self), Platform.HOSTS).problems().stream()
                .filter(problem -> problem.code() != Problem.Code.NoQuorum)
                .toList();
    }
}
