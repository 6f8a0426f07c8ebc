package dev.quorate.operator.plan.state;

import dev.quorate.operator.desired.Identity;
import dev.quorate.operator.plan.state.MemberReport.Committed;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Who is a member: what the committed configuration says, as members in sync know it, or else those that are not. While
 * nobody tells, those that have a volume.
 *
 * @param known whether a member in sync told it; nobody is added or removed on a guess
 * @param version of the configuration
 * @param level of rules and formats in force
 * @param highestId the highest id that was ever given
 * @param changing whether a change is under way
 * @param voters ids, ascending
 * @param observers ids, ascending
 * @param joining ids of learners, which are no members yet: those that the change under way names, and those that have
 *     a volume that stays and are above all that were given
 */
public record Membership(boolean known, long version, int level, int highestId, boolean changing,
        List<Integer> voters, List<Integer> observers, List<Integer> joining) {
    public Membership {
        voters = voters.stream().sorted().toList();
        observers = observers.stream().sorted().toList();
        joining = joining.stream().sorted().toList();
    }

    /** The newest configuration that a member in sync reports, of this cluster only. */
    public static Membership of(Observed seen, Identity identity) {
        return newest(seen, identity, true).map(committed -> known(seen, committed))
                .or(() -> newest(seen, identity, false).map(Membership::remembered))
                .orElseGet(() -> guessed(seen, identity));
    }

    /** Who has no epoch knows the founders at most, or the members of some point at which its refill broke off. */
    private static Optional<Committed> newest(Observed seen, Identity identity, boolean inSync) {
        return seen.freshAnswers().stream().filter(answer -> answer.epoch() > 0)
                .filter(answer -> (answer.inSync() || !inSync) && answer.clusterId().equals(identity.clusterId())
                        && !answer.committed().voters().isEmpty())
                .map(MemberReport::committed).max(Comparator.comparingLong(Committed::version));
    }

    /** What members say that are in no quorum: others may know a newer one. */
    private static Membership remembered(Committed committed) {
        return new Membership(false, committed.version(), committed.level(), committed.highestId(),
                committed.changing(), committed.voters(), committed.observers(), coming(committed).toList());
    }

    private static Membership known(Observed seen, Committed committed) {
        List<Integer> joining = Stream.concat(coming(committed), seen.memberClaims().stream()
                .filter(claim -> !claim.terminating()).map(ObservedPvc::id)
                .filter(id -> id > committed.highestId() && !committed.names(id))).toList();
        return new Membership(true, committed.version(), committed.level(), committed.highestId(),
                committed.changing(), committed.voters(), committed.observers(), joining);
    }

    /** The change under way may need them to be finished. */
    private static Stream<Integer> coming(Committed committed) {
        return committed.coming().stream()
                .filter(id -> !committed.voters().contains(id) && !committed.observers().contains(id));
    }

    /** A founder without a volume has lost it, unless there were others after the founders. */
    private static Membership guessed(Observed seen, Identity identity) {
        var members = new TreeSet<Integer>();
        seen.memberClaims().forEach(claim -> members.add(claim.id()));
        if (identity.founders().containsAll(seen.claims().keySet())) {
            members.addAll(identity.founders());
            seen.claims().values().stream().filter(ObservedPvc::removed).map(ObservedPvc::id).forEach(members::remove);
        }
        return new Membership(false, 0, 0, 0, false, List.copyOf(members), List.of(), List.of());
    }

    /** Whether nobody told it. */
    public boolean isGuess() {
        return highestId == 0;
    }

    /** All members, ascending. */
    public List<Integer> all() {
        return joined(voters, observers);
    }

    /** All that run, ascending: the members and those that are about to become members. */
    public List<Integer> running() {
        return joined(all(), joining);
    }

    /** How many voters are more than half of them. */
    public int quorum() {
        return voters.size() / 2 + 1;
    }

    private static List<Integer> joined(List<Integer> some, List<Integer> others) {
        var all = new ArrayList<>(some);
        all.addAll(others);
        all.sort(Comparator.naturalOrder());
        return List.copyOf(all);
    }
}
