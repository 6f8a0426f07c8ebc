package dev.quorate.ensemble.zab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that a member suspects a silent peer after the peer timeout, and gives up on it only if that helps. */
class SilenceRulesTest {
    private static final long E1 = Zxid.of(1, 5);
    private static final Message.HasLeader SUSPICION = new Message.HasLeader(0, 2);

    private static Rig follower(int voters) {
        return Rig.bootstrapped(voters, 1, 1, E1)
                .follow(2)
                .linkUp(3)
                .linkUp(4)
                .receive(2, new Message.Diff(2, E1))
                .receive(2, new Message.NewLeader(2, E1))
                .saved()
                .receive(2, new Message.UpToDate(2, E1));
    }

    @Test
    void loneSuspicionKeepsTheLeaderUntilTheLinkTimeout() {
        Rig rig = follower(3);
        assertThat(rig.pass(1000).sentTo(3)).isEmpty();
        assertThat(rig.pass(10).sentTo(3)).containsExactly(SUSPICION);
        assertThat(rig.peer.view().inSync()).isFalse();
        assertThat(rig.pass(8990).peer.view().joined()).isTrue();
        assertThat(rig.pass(10).role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void suspicionEndsWhenTheLeaderIsHeard() {
        Rig rig = follower(3).pass(5000).receive(2, new Message.Heartbeat(2, 1));
        assertThat(rig.peer.view().inSync()).isTrue();
        assertThat(rig.pass(10).sentTo(3)).containsExactly(new Message.HasLeader(2, 2));
    }

    @Test
    void quorumOfSuspicionsStartsAnElectionAfterThePeerTimeout() {
        Rig rig = follower(3).pass(1000).receive(3, SUSPICION);
        assertThat(rig.role()).isEqualTo(RoleName.FOLLOWING);
        assertThat(rig.pass(10).role()).isEqualTo(RoleName.LOOKING);
        assertThat(rig.sentTo(3)).containsExactly(SUSPICION);
    }

    @Test
    void electionKeepsTheLinkToTheSilentLeaderAndDoesNotWaitForItsVote() {
        Rig rig = follower(3).pass(1010).receive(3, SUSPICION);
        assertThat(rig.sentTo(2)).containsExactly(new Message.Resigned());
        assertThat(rig.fenced(E1).receive(3, Rig.ballot(2, E1, 1)).role()).isEqualTo(RoleName.LEADING);
    }

    @Test
    void withdrawnSuspicionDoesNotCount() {
        Rig rig = follower(5).pass(1010).receive(3, SUSPICION).receive(3, new Message.HasLeader(2, 2));
        assertThat(rig.receive(4, SUSPICION).role()).isEqualTo(RoleName.FOLLOWING);
        assertThat(rig.receive(3, SUSPICION).role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void ballotOfAVoterEndsTheWaitAndThatOfAnObserverDoesNot() {
        Rig rig = follower(3).pass(1010);
        assertThat(rig.receive(4, Rig.ballot(2, E1, 0)).role()).isEqualTo(RoleName.FOLLOWING);
        assertThat(rig.receive(3, Rig.ballot(2, E1, 0)).role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void laterLeaderEndsTheWaitAndAnEarlierOneDoesNot() {
        Rig rig = follower(5).pass(1010);
        assertThat(rig.receive(3, new Message.Lead(1, true, 1, E1)).role()).isEqualTo(RoleName.FOLLOWING);
        assertThat(rig.receive(3, new Message.Lead(3, true, 3, E1)).role()).isEqualTo(RoleName.LOOKING);
    }

    /** After an outage of all links, the peers' old suspicions can arrive just before the leader is heard again. */
    @Test
    void formerLeaderIsJoinedAtOnceIfItHasKeptAQuorum() {
        Rig rig = follower(5)
                .pass(1010)
                .receive(3, SUSPICION)
                .receive(4, SUSPICION)
                .fenced(E1);
        var announcement = new Message.Lead(2, true, 2, E1);
        var loyalty = new Message.HasLeader(2, 2);
        rig.receive(3, loyalty).receive(3, SUSPICION).receive(4, loyalty);
        assertThat(rig.receive(2, announcement).role()).isEqualTo(RoleName.LOOKING);
        assertThat(rig.receive(3, loyalty).receive(2, announcement).role()).isEqualTo(RoleName.FOLLOWING);
    }

    @Test
    void formerLeaderIsNeitherElectedNorJoinedForTwoPeerTimeouts() {
        Rig rig = follower(3).pass(1010).receive(3, SUSPICION).fenced(E1).linkUp(2);
        assertThat(rig.receive(2, new Message.Ballot(2, E1 + 1, true, 2, List.of(1)))
                        .sentTo(2))
                .isEmpty();
        var announcement = new Message.Lead(3, false, 3, E1);
        assertThat(rig.pass(1000).receive(2, announcement).role()).isEqualTo(RoleName.LOOKING);
        assertThat(rig.pass(1010).receive(2, announcement).role()).isEqualTo(RoleName.FOLLOWING);
    }

    @Test
    void newLeaderDoesNotYieldToTheLeaderThatItReplaces() {
        Rig rig = follower(3)
                .pass(1010)
                .receive(3, SUSPICION)
                .fenced(E1)
                .receive(3, Rig.ballot(2, E1, 1))
                .linkUp(2);
        assertThat(rig.receive(2, new Message.Lead(2, true, 2, E1 + 1)).role()).isEqualTo(RoleName.LEADING);
    }

    @Test
    void snapshotIsAwaitedForAsLongAsItHasTaken() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1)
                .follow(2)
                .linkUp(3)
                .receive(2, new Message.Snap(2))
                .pass(4000);
        rig.peer.recordActivity(2, rig.link(2), rig.nowMs);
        assertThat(rig.pass(3900).receive(3, SUSPICION).role()).isEqualTo(RoleName.FOLLOWING);
        assertThat(rig.pass(200).role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void leaderSendsNoHeartbeatsWhileItHearsNoQuorum() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).activate(2).pass(1010);
        assertThat(rig.pass(3000).sentTo(2)).isEmpty();
        assertThat(rig.peer.view().inSync()).isFalse();
        assertThat(rig.peer.view().joined()).isTrue();
        assertThat(rig.receive(2, new Message.HeartbeatAck(2, 0)).pass(100).sentTo(2))
                .singleElement()
                .isInstanceOf(Message.Heartbeat.class);
    }

    /** Returns a leader of epoch 2 with three uncommitted transactions, which has promised epoch 3 to member 3. */
    private static Rig replacedLeader(Message.Lead firstAnnouncement) {
        var later = new Message.Lead(3, true, 3, Zxid.of(3, 7));
        return Rig.bootstrapped(3, 1, 1, E1)
                .activate(2)
                .submit(3)
                .linkUp(3)
                .receive(3, firstAnnouncement)
                .fenced(Zxid.of(2, 3))
                .receive(3, later)
                .receive(3, later)
                .saved();
    }

    @Test
    void replacedLeaderTruncatesToTheAnnouncedHistoryBeforeItAnswers() {
        long end = Zxid.of(2, 1);
        Rig rig = replacedLeader(new Message.Lead(3, false, 3, end));
        assertThat(rig.all(Effect.Truncate.class)).containsExactly(new Effect.Truncate(rig.generation(), end));
        assertThat(rig.sentTo(3)).isEmpty();
        assertThat(rig.receive(3, new Message.NewEpoch(3)).sentTo(3)).isEmpty();
        assertThat(rig.step(new Event.Truncated(rig.generation(), end)).sentTo(3))
                .containsExactly(new Message.AckEpoch(3, true, 2, end));
    }

    @Test
    void activatedLeaderDoesNotAnnounceItsInitialHistory() {
        Rig rig = replacedLeader(new Message.Lead(3, true, 3, Zxid.of(2, 1)));
        assertThat(rig.sentTo(3)).containsExactly(new Message.AckEpoch(3, true, 2, Zxid.of(2, 3)));
    }

    @Test
    void leaderAnnouncesItsInitialHistoryOnceAQuorumHasPromised() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1)
                .elect()
                .linkUp(3)
                .receive(2, new Message.LearnerInfo(1))
                .saved()
                .receive(2, new Message.AckEpoch(2, true, 1, E1));
        assertThat(rig.sentTo(3)).containsExactly(new Message.Lead(2, false, 2, E1));
    }

    /** Returns a former leader whose log ends at counter 3 and is not flushed, when member 3 has activated epoch 3. */
    private static Rig flushingLeader(long successorsZxid) {
        return Rig.bootstrapped(3, 1, 1, E1)
                .activate(2)
                .submit(3)
                .linkUp(3)
                .receive(3, new Message.Lead(3, false, 3, successorsZxid))
                .receive(3, new Message.Lead(3, true, 3, Zxid.of(3, 7)));
    }

    @Test
    void flushingMemberAppliesCommitsAndAcknowledgesOnlyWhatIsDurable() {
        long end = Zxid.of(2, 3);
        long next = Zxid.of(3, 1);
        Rig rig = flushingLeader(end);
        assertThat(rig.sentTo(3)).containsExactly(new Message.LearnerInfo(2), new Message.AckEpoch(3, false, 2, end));

        rig.receive(3, new Message.Diff(3, end)).receive(3, new Message.NewLeader(3, end));
        assertThat(rig.effects)
                .as("the history must be durable before the epoch")
                .isEmpty();
        rig.receive(3, new Message.Propose(3, Rig.entries(next, next))).receive(3, new Message.Commit(3, next));
        assertThat(rig.peer.view().committedZxid()).isEqualTo(next);

        assertThat(rig.saved().sentTo(3)).isEmpty();
        assertThat(rig.saved().sentTo(3)).containsExactly(new Message.AckNewLeader(3, end));
    }

    @Test
    void flushingMemberWithAnotherHistoryWaitsForItsDisk() {
        assertThat(flushingLeader(Zxid.of(2, 2)).role()).isEqualTo(PeerView.RoleName.LOOKING);
    }

    @Test
    void flushingMemberStagesNoSnapshot() {
        Rig rig = flushingLeader(Zxid.of(2, 3)).receive(3, new Message.Snap(3));
        assertThat(rig.has(Effect.StageSnapshot.class)).isFalse();
        assertThat(rig.all(Effect.Disconnect.class)).singleElement().matches(close -> !close.isViolation());
    }

    @Test
    void discoveryWaitsWhileVotesKeepArriving() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).elect();
        for (int i = 0; i < 6; i++) {
            rig.pass(500).receive(2, Rig.ballot(1, E1, 1));
        }
        assertThat(rig.role()).isEqualTo(RoleName.LEADING);
        assertThat(rig.pass(1010).role()).isEqualTo(RoleName.LOOKING);
    }
}
