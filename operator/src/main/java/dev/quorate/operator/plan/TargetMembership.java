package dev.quorate.operator.plan;

import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.Observed;
import dev.quorate.operator.plan.state.ObservedPod;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Which members there shall be, as the spec asks for a number of them. The voters are the largest odd number, the rest
 * observers. The leader stays, then whoever is in sync, then members on nodes of their own, then the oldest; who shall
 * be replaced one day goes first, then who is no member yet. Who is being replaced does not count.
 *
 * @param voters ids, ascending
 * @param observers ids, ascending
 * @param newcomers ids that nobody has yet and that are to be added
 */
record TargetMembership(List<Integer> voters, List<Integer> observers, List<Integer> newcomers) {
    /** What is worked for: nothing else than what there is while the spec says paused. */
    static TargetMembership of(Observed seen, Membership membership) {
        return seen.spec().paused()
                ? new TargetMembership(membership.voters(), membership.observers(), List.of())
                : wanted(seen, membership);
    }

    /** What the spec asks for. */
    static TargetMembership wanted(Observed seen, Membership membership) {
        int replicas = seen.spec().replicas();
        Set<Integer> replaced = Replacements.of(seen, membership).keySet();
        List<Integer> running = membership.running().stream().filter(id -> !replaced.contains(id)).toList();
        List<Integer> kept = choose(seen, running, replicas, Comparator
                .<Integer>comparingInt(id -> Contacts.isLeader(seen, id) ? 0 : 1)
                .thenComparingInt(id -> Replacements.hasNoFuture(seen, id) ? 1 : 0)
                .thenComparingInt(id -> membership.joining().contains(id) ? 1 : 0)
                .thenComparingInt(id -> rank(seen, id)),
                Comparator.comparingInt(id -> membership.voters().contains(id) ? 0 : 1));
        List<Integer> newcomers = newcomers(seen, membership, replicas - kept.size());
        var all = new ArrayList<>(kept);
        all.addAll(newcomers);
        // Who votes goes on voting as long as there is room.
        List<Integer> voters = choose(seen, all, seen.spec().voters(), Comparator
                .<Integer>comparingInt(id -> Contacts.isLeader(seen, id) ? 0 : 1)
                .thenComparingInt(id -> membership.voters().contains(id) ? 0 : 1)
                .thenComparingInt(id -> rank(seen, id)),
                Comparator.comparingInt(id -> membership.observers().contains(id) ? 0 : 1));
        return new TargetMembership(voters, all.stream().filter(id -> !voters.contains(id)).sorted().toList(),
                newcomers);
    }

    /** Whoever serves is kept before others, and before all who answers in words unknown to the operator. */
    private static int rank(Observed seen, int id) {
        return seen.isMisunderstood(id) ? 0 : Diagnosis.isReady(seen, id) ? 1 : 2;
    }

    /**
     * The first so many in this order, ascending by id. Of those that are alike in it, whoever shares its zone, then its
     * node, with the fewest that are chosen already: neither that is lost shall take a quorum with it.
     *
     * @param atLast decides between those that are alike in that, too
     */
    private static List<Integer> choose(Observed seen, List<Integer> ids, int count, Comparator<Integer> order,
            Comparator<Integer> atLast) {
        var left = new TreeSet<>(ids);
        var chosen = new TreeSet<Integer>();
        while (chosen.size() < count && !left.isEmpty()) {
            Integer next = Collections.min(left,
                    order.thenComparingLong(id -> sharing(each -> zone(seen, each), chosen, id))
                            .thenComparingLong(id -> sharing(each -> node(seen, each), chosen, id))
                            .thenComparing(atLast));
            left.remove(next);
            chosen.add(next);
        }
        return List.copyOf(chosen);
    }

    /** How many of the others are at the same place. */
    private static long sharing(Function<Integer, @Nullable String> places, Set<Integer> others, int id) {
        String place = places.apply(id);
        return place == null ? 0 : others.stream().filter(other -> place.equals(places.apply(other))).count();
    }

    private static @Nullable String zone(Observed seen, int id) {
        String node = node(seen, id);
        return node == null ? null : seen.asides().zones().get(node);
    }

    private static @Nullable String node(Observed seen, int id) {
        ObservedPod pod = seen.pods().get(id);
        return pod == null ? null : pod.node();
    }

    /** Whether the id shall be a member's. */
    boolean names(int id) {
        return voters.contains(id) || observers.contains(id);
    }

    /** Whether the members are those that shall be. */
    boolean isReached(Membership membership) {
        return voters.equals(membership.voters()) && observers.equals(membership.observers());
    }

    /** Ids that are members now and shall not be. */
    List<Integer> leaving(Membership membership) {
        return membership.all().stream().filter(id -> !names(id)).toList();
    }

    /** Ids that are no members now, or in the other role, and shall be. */
    List<Integer> changed(Membership membership) {
        return Stream.concat(voters.stream().filter(id -> !membership.voters().contains(id)),
                observers.stream().filter(id -> !membership.observers().contains(id))).sorted().toList();
    }

    /** Ids of those that come, and of observers that are to vote: they must be in sync before. */
    List<Integer> rising(Membership membership) {
        return changed(membership).stream()
                .filter(id -> voters.contains(id) || membership.joining().contains(id)).toList();
    }

    /** Above all ids that were given, and all whose volume or Pod is still there; none that is not wanted. */
    private static List<Integer> newcomers(Observed seen, Membership membership, int count) {
        int highest = Math.max(membership.highestId(), Math.max(
                seen.claims().isEmpty() ? 0 : seen.claims().lastKey(),
                seen.pods().isEmpty() ? 0 : seen.pods().lastKey()));
        return IntStream.iterate(highest + 1, id -> id + 1).filter(id -> !seen.asides().replace().contains(id))
                .limit(Math.max(0, count)).boxed().toList();
    }
}
