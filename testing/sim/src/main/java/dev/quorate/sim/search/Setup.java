package dev.quorate.sim.search;

import dev.quorate.ensemble.zab.ConfigMember;
import java.util.List;
import java.util.stream.IntStream;

/**
 * The ensemble that a search runs on.
 *
 * @param servers the number of servers, with ids from 1
 * @param voters how many of them, from id 1, bootstrap the ensemble; the others start as non-member learners
 * @param wantedVoters the ids to which a reconfig changes the voters
 * @param featureLevel the feature level of every configuration
 * @param deliversBallots false if ballots are dropped, so that only a nomination or a hand-over makes a leader
 * @param keepsSilentLinks false if the link timeout equals the peer timeout, so that one step reaches it
 * @param nominatesWithoutTree whether a member that is loading its tree may be nominated, which adds a hand-over
 */
record Setup(
        int servers,
        int voters,
        List<Integer> wantedVoters,
        int featureLevel,
        boolean deliversBallots,
        boolean keepsSilentLinks,
        boolean nominatesWithoutTree) {
    static final Setup THREE_VOTERS = new Setup(3, 3, List.of(1, 2, 3), 3, false, false, true);

    Setup withBallots() {
        return new Setup(servers, voters, wantedVoters, featureLevel, true, keepsSilentLinks, nominatesWithoutTree);
    }

    Setup withSilentLinksKept() {
        return new Setup(servers, voters, wantedVoters, featureLevel, deliversBallots, true, nominatesWithoutTree);
    }

    Setup withLoadedNominees() {
        return new Setup(servers, voters, wantedVoters, featureLevel, deliversBallots, keepsSilentLinks, false);
    }

    Setup withFeatureLevel(int level) {
        return new Setup(servers, voters, wantedVoters, level, deliversBallots, keepsSilentLinks, nominatesWithoutTree);
    }

    Setup withReconfig(int fromVoters, List<Integer> toVoters) {
        int highestId = toVoters.stream().reduce(fromVoters, Math::max);
        return new Setup(
                highestId, fromVoters, toVoters, featureLevel, deliversBallots, keepsSilentLinks, nominatesWithoutTree);
    }

    /** Returns the initial voters on their first disks. */
    List<ConfigMember> initialVoters() {
        return IntStream.rangeClosed(1, voters)
                .mapToObj(id -> new ConfigMember(id, Disk.FIRST_INCARNATION, true, "m" + id))
                .toList();
    }

    @Override
    public String toString() {
        return "%d of %d servers vote, feature level %d, %s ballots"
                        .formatted(voters, servers, featureLevel, deliversBallots ? "with" : "without")
                + (nominatesWithoutTree ? "" : ", only members with a tree are nominated");
    }
}
