package dev.quorate.ensemble.member.divergence;

import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.MemberIds;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Collectors;

/** One comparison on the leader: collects the members' digests at one zxid, and judges them. */
final class DigestRound {
    private final long zxid;

    /** The disk incarnation of each member that was asked. */
    private final Map<Integer, Long> asked = new HashMap<>();

    private final Map<Integer, Long> digests = new TreeMap<>();

    DigestRound(long zxid) {
        this.zxid = zxid;
    }

    long zxid() {
        return zxid;
    }

    void onAsked(int member, long incarnation) {
        asked.put(member, incarnation);
    }

    void onDigest(int member, long atZxid, long digest) {
        if (atZxid == zxid && asked.containsKey(member)) {
            digests.put(member, digest);
        }
    }

    /** Stops waiting for a member, and forgets its answer, because it may return with another disk or release. */
    void onLeft(int member) {
        asked.remove(member);
        digests.remove(member);
    }

    boolean isComplete() {
        return digests.size() == asked.size();
    }

    /**
     * Returns the verdict after this round, with the version of the previous one. A member leaves a verdict when it
     * agrees with a majority, is removed, or returns to a release without comparisons. Stopping it ends no alarm.
     *
     * @param releases of the connected members and the leader, by id; empty before release 0.4.0
     */
    DigestVerdict judge(DigestVerdict previous, Configuration configuration, Map<Integer, String> releases) {
        boolean oneRelease = Set.copyOf(releases.values()).size() == 1;
        var differing = new TreeSet<>(previous.differing());
        var outvoted = new TreeSet<>(previous.outvoted());
        Set<Integer> majority = majority(configuration);
        if (!majority.isEmpty()) {
            differing.addAll(digests.keySet());
            outvoted.addAll(oneRelease ? digests.keySet() : Set.of());
            differing.removeAll(majority);
        } else {
            // A member that is already outvoted casts no doubt on the others.
            Map<Integer, Long> others = new HashMap<>(digests);
            others.keySet().removeAll(outvoted);
            if (Set.copyOf(others.values()).size() > 1) {
                differing.addAll(others.keySet());
            }
        }
        differing.removeIf(member -> configuration.member(member) == null || "".equals(releases.get(member)));
        outvoted.retainAll(differing);
        long sinceZxid = previous.differing().isEmpty() ? zxid : previous.zxid();
        return new DigestVerdict(
                previous.version(), differing.isEmpty() ? 0 : sinceZxid, List.copyOf(differing), List.copyOf(outvoted));
    }

    /**
     * Returns the members with equal digests that are a quorum of the voters and outnumber all others that answered,
     * or none. The second condition keeps a single voter from outvoting its observers.
     */
    private Set<Integer> majority(Configuration configuration) {
        return digests.keySet().stream()
                .collect(Collectors.groupingBy(digests::get, Collectors.toSet()))
                .values()
                .stream()
                .filter(group -> 2 * group.size() > digests.size()
                        && configuration.isQuorum((voter, disk) ->
                                group.contains(voter) && Long.valueOf(disk).equals(asked.get(voter))))
                .findAny()
                .orElse(Set.of());
    }

    /** Lists the digests for the log. */
    String describeDigests() {
        return digests.entrySet().stream()
                .map(each -> "member " + MemberIds.number(each.getKey()) + " has " + Long.toHexString(each.getValue()))
                .collect(Collectors.joining(", "));
    }
}
