package dev.quorate.operator.plan.membership;

import dev.quorate.operator.plan.state.Membership;
import dev.quorate.operator.plan.state.ObservedPod;
import dev.quorate.operator.plan.state.ObservedState;
import dev.quorate.operator.plan.step.MemberContacts;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The members that the ensemble should have for the number of replicas in the spec.
 *
 * <p>The largest allowed odd number of them vote, and the rest observe. When members must go, the leader is always
 * kept. Members due for replacement go first, then joining members. Among the rest, Ready members are preferred, then
 * members in distinct zones and on distinct nodes, then the oldest. Members that are being replaced do not count.
 *
 * @param voters ids, ascending
 * @param observers ids, ascending
 * @param newcomers unused ids for the members to add
 */
public record TargetMembership(List<Integer> voters, List<Integer> observers, List<Integer> newcomers) {
    /** Returns the effective target, which is the current membership while the spec is paused. */
    public static TargetMembership of(ObservedState observed, Membership membership) {
        return observed.spec().paused()
                ? new TargetMembership(membership.voters(), membership.observers(), List.of())
                : wanted(observed, membership);
    }

    /** Returns the target that the spec asks for, paused or not. */
    public static TargetMembership wanted(ObservedState observed, Membership membership) {
        int replicas = observed.spec().replicas();
        Set<Integer> replaced = Replacements.of(observed, membership).keySet();
        List<Integer> running = membership.running().stream()
                .filter(id -> !replaced.contains(id))
                .toList();
        List<Integer> kept = choose(
                observed,
                running,
                replicas,
                Comparator.<Integer>comparingInt(id -> MemberContacts.isLeader(observed, id) ? 0 : 1)
                        .thenComparingInt(id -> Replacements.isExpendable(observed, id) ? 1 : 0)
                        .thenComparingInt(id -> membership.joining().contains(id) ? 1 : 0)
                        .thenComparingInt(id -> rank(observed, id)),
                Comparator.comparingInt(id -> membership.voters().contains(id) ? 0 : 1));
        List<Integer> newcomers = newcomers(observed, membership, replicas - kept.size());
        var all = new ArrayList<>(kept);
        all.addAll(newcomers);
        // Current voters keep their vote as long as the number of voters allows.
        List<Integer> voters = choose(
                observed,
                all,
                observed.spec().voters(),
                Comparator.<Integer>comparingInt(id -> MemberContacts.isLeader(observed, id) ? 0 : 1)
                        .thenComparingInt(id -> membership.voters().contains(id) ? 0 : 1)
                        .thenComparingInt(id -> rank(observed, id)),
                Comparator.comparingInt(id -> membership.observers().contains(id) ? 0 : 1));
        return new TargetMembership(
                voters, all.stream().filter(id -> !voters.contains(id)).sorted().toList(), newcomers);
    }

    /** Lower ranks are kept first: members with an unsupported admin API, which may be healthy, then Ready members. */
    private static int rank(ObservedState observed, int id) {
        return observed.isUnsupported(id) ? 0 : observed.isReady(id) ? 1 : 2;
    }

    /**
     * Returns the first {@code count} ids in the given order, sorted by id. Ties go to the member that shares its zone,
     * and then its node, with the fewest members chosen so far, so that losing one zone or node does not cost the
     * quorum.
     *
     * @param tieBreaker decides the remaining ties
     */
    private static List<Integer> choose(
            ObservedState observed,
            List<Integer> ids,
            int count,
            Comparator<Integer> order,
            Comparator<Integer> tieBreaker) {
        var left = new TreeSet<>(ids);
        var chosen = new TreeSet<Integer>();
        while (chosen.size() < count && !left.isEmpty()) {
            Integer next = Collections.min(
                    left,
                    order.thenComparingLong(
                                    id -> sharing(each -> observed.zone(each).orElse(null), chosen, id))
                            .thenComparingLong(id -> sharing(each -> node(observed, each), chosen, id))
                            .thenComparing(tieBreaker));
            left.remove(next);
            chosen.add(next);
        }
        return List.copyOf(chosen);
    }

    /** Counts the other members in the same zone or on the same node. */
    private static long sharing(Function<Integer, @Nullable String> places, Set<Integer> others, int id) {
        String place = places.apply(id);
        return place == null
                ? 0
                : others.stream()
                        .filter(other -> place.equals(places.apply(other)))
                        .count();
    }

    private static @Nullable String node(ObservedState observed, int id) {
        ObservedPod pod = observed.pods().get(id);
        return pod == null ? null : pod.node();
    }

    /** Whether the id belongs to the target membership. */
    boolean contains(int id) {
        return voters.contains(id) || observers.contains(id);
    }

    /** Whether the current membership equals the target. */
    public boolean isReached(Membership membership) {
        return voters.equals(membership.voters()) && observers.equals(membership.observers());
    }

    /** Returns the current members that are not in the target. */
    public List<Integer> leaving(Membership membership) {
        return membership.all().stream().filter(id -> !contains(id)).toList();
    }

    /** Returns the target members that are new or change their role. */
    List<Integer> changed(Membership membership) {
        return Stream.concat(
                        voters.stream().filter(id -> !membership.voters().contains(id)),
                        observers.stream().filter(id -> !membership.observers().contains(id)))
                .sorted()
                .toList();
    }

    /**
     * Returns the joining members and the observers to be promoted. They must be in sync before the reconfiguration.
     */
    public List<Integer> needingSync(Membership membership) {
        return changed(membership).stream()
                .filter(id -> voters.contains(id) || membership.joining().contains(id))
                .toList();
    }

    /**
     * Allocates ids above every id that was ever assigned or still has a PVC or Pod, skipping ids marked for
     * replacement.
     */
    private static List<Integer> newcomers(ObservedState observed, Membership membership, int count) {
        int highest = Math.max(
                membership.highestId(),
                Math.max(
                        observed.pvcs().isEmpty() ? 0 : observed.pvcs().lastKey(),
                        observed.pods().isEmpty() ? 0 : observed.pods().lastKey()));
        return IntStream.iterate(highest + 1, id -> id + 1)
                .filter(id -> !observed.planningInputs().replace().contains(id))
                .filter(id -> Optional.ofNullable(
                                observed.planningInputs().logPvcs().get(id))
                        .filter(log -> log.removed() || log.terminating())
                        .isEmpty())
                .limit(Math.max(0, count))
                .boxed()
                .toList();
    }
}
