package dev.quorate.ensemble.member.divergence;

import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.MemberMessage.DigestReply;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import dev.quorate.ensemble.zab.MemberMessage.Standing;
import java.util.Collection;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/**
 * One comparison on the leader: collects the members' digests at one zxid, and judges them. A copy agrees with its source
 * whether or not that is right, so only {@link Standing#WITNESS witnesses} make a majority.
 */
final class DigestRound {
    private final long zxid;

    /** The disk incarnation of each member that was asked. */
    private final Map<Integer, Long> asked = new HashMap<>();

    private final Map<Integer, Long> digests = new TreeMap<>();
    private final Map<Integer, Standing> standings = new HashMap<>();

    DigestRound(long zxid) {
        this.zxid = zxid;
    }

    long zxid() {
        return zxid;
    }

    void onAsked(int member, long incarnation) {
        asked.put(member, incarnation);
    }

    void onReply(int member, DigestReply reply) {
        if (reply.zxid() == zxid && asked.containsKey(member)) {
            digests.put(member, reply.digest());
            standings.put(member, reply.standing());
        }
    }

    /** Stops waiting for a member, and forgets its answer, because it may return with another disk or release. */
    void onLeft(int member) {
        asked.remove(member);
        digests.remove(member);
        standings.remove(member);
    }

    boolean isComplete() {
        return digests.size() == asked.size();
    }

    /**
     * Returns the verdict after this round, with the version of the previous one. A member leaves a verdict when it
     * agrees with a majority, or is removed. Without a majority, the verdict ends when all that it names agree with a
     * quorum. Stopping a member ends no alarm, and neither does a snapshot.
     *
     * @param releases of the connected members and the leader, by id
     */
    DigestVerdict judge(DigestVerdict previous, Configuration configuration, Map<Integer, String> releases) {
        boolean oneRelease = Set.copyOf(releases.values()).size() == 1;
        Predicate<Integer> isGone = member -> configuration.member(member) == null;
        var differing = new TreeSet<>(previous.differing());
        differing.removeIf(isGone);
        var outvoted = new TreeSet<>(previous.outvoted());
        Set<Integer> agreeing = agreeing(configuration);
        Set<Integer> quarantining = having(Standing.QUARANTINE, digests.keySet());
        if (isMajority(agreeing, configuration)) {
            differing.addAll(digests.keySet());
            differing.removeAll(agreeing);
            outvoted.addAll(oneRelease ? digests.keySet() : Set.of());
        } else if (quarantining.isEmpty()
                && agreeing.containsAll(digests.keySet())
                && agreeing.containsAll(differing)) {
            differing.clear();
        } else {
            differing.addAll(inDoubt(differing, outvoted, agreeing));
        }
        differing.addAll(quarantining);
        differing.removeIf(isGone);
        outvoted.removeAll(agreeing);
        outvoted.retainAll(differing);
        long sinceZxid = previous.differing().isEmpty() ? zxid : previous.zxid();
        return new DigestVerdict(
                previous.version(), differing.isEmpty() ? 0 : sinceZxid, List.copyOf(differing), List.copyOf(outvoted));
    }

    /** Returns the members that a round without a majority casts doubt on. One that stays outvoted casts none. */
    private Set<Integer> inDoubt(Set<Integer> differing, Set<Integer> outvoted, Set<Integer> agreeing) {
        Map<Integer, Long> others = new HashMap<>(digests);
        others.keySet().removeIf(member -> outvoted.contains(member) && !agreeing.contains(member));
        if (Set.copyOf(others.values()).size() > 1) {
            return others.keySet();
        }
        // The copy of a disputed tree is disputed too.
        return others.keySet().stream().anyMatch(differing::contains)
                ? having(Standing.COPY, others.keySet())
                : Set.of();
    }

    /**
     * Returns the copies that count as witnesses from now on. They agree with a majority, or no voter is left that could
     * contradict them.
     *
     * @param verdict the result of this round
     */
    Set<Integer> confirmedCopies(DigestVerdict verdict, Configuration configuration) {
        Set<Integer> agreeing = agreeing(configuration);
        boolean unanimous = verdict.differing().isEmpty()
                && configuration.all().stream().allMatch(member -> !member.voter() || agreeing.contains(member.id()));
        return unanimous || isMajority(agreeing, configuration) ? having(Standing.COPY, agreeing) : Set.of();
    }

    /** Returns the members with equal digests that would be a majority if all were witnesses, or none. */
    private Set<Integer> agreeing(Configuration configuration) {
        return digests.keySet().stream()
                .collect(Collectors.groupingBy(digests::get, Collectors.toSet()))
                .values()
                .stream()
                .filter(group -> outvotes(group, digests.size() - group.size(), configuration))
                .findAny()
                .orElse(Set.of());
    }

    private boolean isMajority(Set<Integer> group, Configuration configuration) {
        return outvotes(having(Standing.WITNESS, group), digests.size() - group.size(), configuration);
    }

    /** The members must be a quorum, and outnumber the others. That keeps a single voter from outvoting its observers. */
    private boolean outvotes(Set<Integer> members, int others, Configuration configuration) {
        return members.size() > others
                && configuration.isQuorum((voter, disk) ->
                        members.contains(voter) && Long.valueOf(disk).equals(asked.get(voter)));
    }

    private Set<Integer> having(Standing standing, Collection<Integer> members) {
        return members.stream()
                .filter(member -> standings.get(member) == standing)
                .collect(Collectors.toSet());
    }

    /** Lists the digests for the log. */
    String describeDigests() {
        return digests.entrySet().stream()
                .map(each -> "member " + MemberIds.number(each.getKey()) + " has " + Long.toHexString(each.getValue())
                        + (standings.get(each.getKey()) == Standing.WITNESS ? "" : " (a copy)"))
                .collect(Collectors.joining(", "));
    }
}
