package dev.quorate.ensemble.zab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests hand-over, in which a leader picks a successor that has its whole history and no election is needed. */
class HandOverRulesTest {
    private static final long E1 = Zxid.of(1, 5);
    private static final long FIRST = Zxid.of(2, 1);

    private static Rig leader() {
        return Rig.bootstrapped(3, 1, 1, E1).activate(2);
    }

    private static Rig requestHandOver(Rig leader) {
        return leader.step(new Event.HandOver());
    }

    @Test
    void idleLeaderHandsOverImmediately() {
        Rig rig = requestHandOver(leader());
        assertThat(rig.sentTo(2)).containsExactly(new Message.HandOver(2, 2));
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void nothingIsProposedDuringAHandOver() {
        Rig rig = requestHandOver(leader().submit(1));
        assertThat(rig.role()).isEqualTo(RoleName.LEADING);
        assertThat(rig.submit(3).effects).isEmpty();
    }

    @Test
    void handOverWaitsUntilEverythingIsCommittedAndOnTheSuccessor() {
        Rig rig = requestHandOver(leader().submit(2));
        assertThat(rig.appended(FIRST + 1).role()).as("only the leader has it").isEqualTo(RoleName.LEADING);
        assertThat(rig.receive(2, new Message.Ack(2, FIRST)).role()).isEqualTo(RoleName.LEADING);
        rig.receive(2, new Message.Ack(2, FIRST + 1));
        assertThat(rig.sentTo(2)).containsExactly(new Message.Commit(2, FIRST + 1), new Message.HandOver(2, 2));
        assertThat(rig.peer.view().committedZxid()).isEqualTo(FIRST + 1);
    }

    @Test
    void handOverDoesNotWaitForTheLeadersOwnDisk() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).activate(2).join(3, 2).submit(1);
        requestHandOver(rig).receive(3, new Message.Ack(2, FIRST));
        assertThat(rig.role()).isEqualTo(RoleName.LEADING);
        rig.receive(2, new Message.Ack(2, FIRST));
        assertThat(rig.sentTo(3)).contains(new Message.HandOver(2, 3));
    }

    @Test
    void successorIsTheMostRecentlyHeardInSyncVoter() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).activate(2).join(3, 2);
        rig.tickAfter(10).answerHeartbeat(3, 2);
        assertThat(requestHandOver(rig).sentTo(2)).containsExactly(new Message.HandOver(2, 3));
    }

    @Test
    void fitterVoterIsChosenOverOneThatWasHeardLater() {
        Rig rig = leader().join(3, 2).step(new Event.HandicapReported(2, 1)).step(new Event.HandicapReported(3, 2));
        rig.tickAfter(10).answerHeartbeat(3, 2);
        assertThat(requestHandOver(rig).sentTo(2)).containsExactly(new Message.HandOver(2, 2));
    }

    @Test
    void leaderWithSlowLinksNamesNoFitVoterThatLags() {
        Rig rig = leader().join(3, 2)
                .step(new Event.LearnerHasTree(2))
                .step(new Event.LearnerHasTree(3))
                .step(new Event.HandicapReported(3, 2));
        long round = rig.tickAfter(200).sentTo(3).stream()
                .filter(Message.Heartbeat.class::isInstance)
                .mapToLong(sent -> ((Message.Heartbeat) sent).round())
                .max()
                .orElseThrow();
        rig.tickAfter(450).receive(3, new Message.HeartbeatAck(2, round));
        rig.submit(2).appended(FIRST + 1).receive(3, new Message.Ack(2, FIRST));
        assertThat(requestHandOver(rig).tickAfter(100).sentTo(3)).contains(new Message.HandOver(2, 3));
    }

    @Test
    void unfitVoterIsBetterThanNone() {
        Rig rig = leader().join(4, 2).step(new Event.HandicapReported(2, 7));
        assertThat(requestHandOver(rig).sentTo(2)).containsExactly(new Message.HandOver(2, 2));
    }

    private static Rig onlyTheUnfitVoterIsReady() {
        Rig rig = leader().join(3, 2).step(new Event.HandicapReported(3, 2)).submit(1);
        requestHandOver(rig).appended(FIRST).receive(3, new Message.Ack(2, FIRST));
        assertThat(rig.role()).isEqualTo(RoleName.LEADING);
        return rig;
    }

    @Test
    void handOverWaitsForTheFitVoter() {
        assertThat(onlyTheUnfitVoterIsReady()
                        .receive(2, new Message.Ack(2, FIRST))
                        .sentTo(3))
                .contains(new Message.HandOver(2, 2));
    }

    @Test
    void overdueHandOverTakesTheUnfitVoterInsteadOfAnElection() {
        Rig rig = onlyTheUnfitVoterIsReady().step(new Event.LearnerHasTree(2)).step(new Event.LearnerHasTree(3));
        assertThat(rig.tickAfter(501).sentTo(3)).contains(new Message.HandOver(2, 3));
    }

    @Test
    void exceptedMemberIsNotChosenAsSuccessor() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).activate(2).join(3, 2);
        rig.tickAfter(10).answerHeartbeat(3, 2);
        assertThat(rig.step(new Event.HandOver(List.of(3))).sentTo(2)).containsExactly(new Message.HandOver(2, 2));
    }

    @Test
    void leaderStaysIfEveryInSyncVoterIsExcepted() {
        assertThat(leader().step(new Event.HandOver(List.of(2))).role()).isEqualTo(RoleName.LEADING);
    }

    @Test
    void observerIsNotChosenAsSuccessor() {
        Rig rig = leader().join(4, 2).tickAfter(10).answerHeartbeat(4, 2);
        assertThat(requestHandOver(rig).sentTo(4)).containsExactly(new Message.HandOver(2, 2));
    }

    @Test
    void leaderStaysWithoutAnInSyncVoter() {
        Rig rig = requestHandOver(
                Rig.bootstrapped(1, 0, 0).fenced(Zxid.NONE).saved().saved());
        assertThat(rig.role()).isEqualTo(RoleName.LEADING);
        assertThat(rig.submit(1).all(Effect.Append.class)).hasSize(1);
    }

    @Test
    void overdueHandOverFallsBackToAnElection() {
        Rig rig = requestHandOver(leader().submit(1)).pass(500);
        assertThat(rig.role()).isEqualTo(RoleName.LEADING);
        rig.tickAfter(10);
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
        assertThat(rig.sentTo(2)).containsExactly(new Message.Resigned());
    }

    @Test
    void repeatedRequestsDoNotProlongAHandOver() {
        for (Event first : List.of(new Event.HandOver(), new Event.NewEpochWanted(0))) {
            Rig rig = requestHandOver(leader().submit(1).step(first).pass(400)).pass(100);
            assertThat(rig.role()).isEqualTo(RoleName.LEADING);
            assertThat(requestHandOver(rig).tickAfter(10).role()).isEqualTo(RoleName.LOOKING);
        }
    }

    @Test
    void laterRequestDecidesWhoMaySucceed() {
        Rig rig = leader().join(3, 2).submit(1).appended(FIRST).receive(2, new Message.Ack(2, FIRST));
        assertThat(rig.step(new Event.HandOver(List.of(2))).role()).isEqualTo(RoleName.LEADING);
        assertThat(requestHandOver(rig).sentTo(2)).containsExactly(new Message.HandOver(2, 2));
    }

    @Test
    void formerLeaderSuspendsItsCandidacy() {
        Rig rig = requestHandOver(leader().linkUp(3)).fenced(E1);
        rig.receive(2, Rig.ballot(1, E1, 0)).receive(3, Rig.ballot(1, E1, 1));
        assertThat(rig.receive(2, Rig.ballot(1, E1, 1)).role()).isEqualTo(RoleName.LOOKING);
        assertThat(rig.pass(1990).receive(2, Rig.ballot(1, E1, 1)).role()).isEqualTo(RoleName.LOOKING);
        assertThat(rig.pass(100).role()).isEqualTo(RoleName.LEADING);
    }

    @Test
    void followerAskedNotToLeadSuspendsItsCandidacy() {
        Rig rig = requestHandOver(Rig.bootstrapped(3, 1, 1, E1).follow(2));
        assertThat(rig.role()).isEqualTo(RoleName.FOLLOWING);
        rig.receive(2, new Message.Resigned()).fenced(E1);
        rig.receive(2, Rig.ballot(1, E1, 0));
        assertThat(rig.receive(2, Rig.ballot(1, E1, 1)).role()).isEqualTo(RoleName.LOOKING);
    }

    /** An in-sync follower of member 2 in epoch 2, which is also connected to member 3. */
    private static Rig follower() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).follow(2).linkUp(3);
        rig.receive(2, new Message.Diff(2, E1))
                .receive(2, new Message.NewLeader(2, E1))
                .saved();
        return rig.receive(2, new Message.UpToDate(2, E1));
    }

    @Test
    void onlyALeaderThatIsLostWithoutAHandOverCountsAsUnplanned() {
        assertThat(List.of(follower(), requestHandOver(leader()), follower().receive(2, new Message.HandOver(2, 3))))
                .allMatch(rig -> rig.peer.view().unplannedElections() == 0);
        assertThat(List.of(follower().linkDown(2), leader().receive(2, Rig.ballot(3, E1, 2))))
                .allMatch(rig -> rig.peer.view().unplannedElections() == 1);
    }

    @Test
    void successorStartsDiscoveryOnceItsLogIsFlushed() {
        Rig rig = follower().receive(2, new Message.HandOver(2, 1));
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
        assertThat(rig.fenced(E1).role()).isEqualTo(RoleName.LEADING);
        assertThat(rig.sentTo(3)).contains(new Message.Lead(0, false, 2, E1));
    }

    @Test
    void aSuccessorThatWasAskedNotToLeadDeclines() {
        Rig rig = requestHandOver(follower())
                .receive(2, new Message.HandOver(2, 1))
                .fenced(E1);
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
    }

    /** Otherwise consecutive hand-overs would choose members that have just handed over, and wait for them in vain. */
    @Test
    void formerLeaderAcceptsAHandOver() {
        Rig rig = requestHandOver(leader().linkUp(3)).fenced(E1).receive(2, new Message.Lead(0, false, 2, E1));
        rig.receive(2, new Message.NewEpoch(3)).saved();
        rig.receive(2, new Message.Diff(3, E1))
                .receive(2, new Message.NewLeader(3, E1))
                .saved();
        rig.receive(2, new Message.UpToDate(3, E1)).receive(2, new Message.HandOver(3, 1));
        assertThat(rig.fenced(E1).role()).isEqualTo(RoleName.LEADING);
    }

    @Test
    void otherMembersDoNotVoteAndFollowTheSuccessor() {
        Rig rig = follower().receive(2, new Message.HandOver(2, 3)).fenced(E1);
        assertThat(rig.sentTo(3))
                .as("a ballot without a vote prompts an announcement")
                .containsExactly(new Message.Ballot(2, E1, false, 0, List.of(2, 3)));
        assertThat(rig.sentTo(2)).isEmpty();
        rig.receive(3, new Message.Lead(0, false, 2, E1));
        assertThat(rig.role()).isEqualTo(RoleName.FOLLOWING);
        assertThat(rig.peer.view().leader()).isEqualTo(3);
    }

    @Test
    void memberWaitsForASuccessorThatHasNotReceivedTheHandOver() {
        Rig rig = follower().receive(2, new Message.HandOver(2, 3)).fenced(E1).receive(3, new Message.HasLeader(2, 2));
        assertThat(rig.sentTo(2)).as("no election").isEmpty();
    }

    @Test
    void announcementIsDeferredUntilTheLogIsFlushed() {
        Rig rig = follower().receive(2, new Message.HandOver(2, 3)).receive(3, new Message.Lead(0, false, 2, E1));
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
        assertThat(rig.fenced(E1).role()).isEqualTo(RoleName.FOLLOWING);
    }

    @Test
    void electionStartsWhenTheSuccessorFailsOrDeclines() {
        Rig gone = follower().receive(2, new Message.HandOver(2, 3)).fenced(E1).linkDown(3);
        assertThat(gone.sentTo(2)).hasOnlyElementsOfType(Message.Ballot.class).isNotEmpty();
        Rig declines =
                follower().receive(2, new Message.HandOver(2, 3)).fenced(E1).receive(3, Rig.ballot(2, E1, 0));
        assertThat(declines.sentTo(3))
                .hasOnlyElementsOfType(Message.Ballot.class)
                .isNotEmpty();
        Rig silent =
                follower().receive(2, new Message.HandOver(2, 3)).fenced(E1).pass(240);
        assertThat(silent.all(Effect.Send.class)).isEmpty();
        assertThat(silent.pass(10).sentTo(3))
                .hasOnlyElementsOfType(Message.Ballot.class)
                .isNotEmpty();
    }

    @Test
    void firstBatchOfAnEpochIsProposedWhateverItsSize() {
        Rig rig = Rig.bootstrapped(Rig.SETTINGS.withMaxCounter(3), 3, 1, 1, E1)
                .activate(2)
                .submit(4);
        assertThat(rig.sentTo(2)).singleElement().isInstanceOf(Message.Propose.class);
    }

    @Test
    void exhaustedCounterStartsANewEpochWithoutAnElection() {
        Rig rig = Rig.bootstrapped(Rig.SETTINGS.withMaxCounter(3), 3, 1, 1, E1)
                .activate(2)
                .submit(2)
                .submit(2);
        assertThat(rig.effects).as("not proposed: the origins will resubmit").isEmpty();
        rig.appended(FIRST + 1).receive(2, new Message.Ack(2, FIRST + 1));
        assertThat(rig.sentTo(2)).containsExactly(new Message.Commit(2, FIRST + 1), new Message.HandOver(2, 1));
        assertThat(rig.fenced(FIRST + 1).role()).isEqualTo(RoleName.LEADING);
        rig.receive(2, new Message.LearnerInfo(2));
        assertThat(rig.saved().sentTo(2)).containsExactly(new Message.NewEpoch(3));
    }
}
