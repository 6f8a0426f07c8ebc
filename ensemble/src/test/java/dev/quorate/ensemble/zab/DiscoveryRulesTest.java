package dev.quorate.ensemble.zab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the discovery phase, in which a quorum promises a new epoch. */
class DiscoveryRulesTest {
    private static final long E1 = Zxid.of(1, 5);

    private static List<Effect.SaveEpochs> saves(Rig rig) {
        return rig.all(Effect.SaveEpochs.class);
    }

    @Test
    void leaderProposesOneAboveTheHighestAcceptedEpochOfAQuorum() {
        Rig rig = Rig.bootstrapped(5, 3, 1, E1).elect5();
        assertThat(saves(rig.receive(2, new Message.LearnerInfo(7)))).isEmpty();
        assertThat(saves(rig.receive(3, new Message.LearnerInfo(4))))
                .containsExactly(new Effect.SaveEpochs(rig.generation(), 8, 1));
    }

    @Test
    void proposalExceedsTheLeadersOwnAcceptedEpoch() {
        Rig rig = Rig.bootstrapped(3, 9, 1, E1).elect().receive(2, new Message.LearnerInfo(2));
        assertThat(saves(rig)).containsExactly(new Effect.SaveEpochs(rig.generation(), 10, 1));
    }

    @Test
    void leaderPersistsTheEpochBeforeSendingIt() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).elect().receive(2, new Message.LearnerInfo(1));
        assertThat(rig.sentTo(2)).isEmpty();
        assertThat(rig.saved().sentTo(2)).containsExactly(new Message.NewEpoch(2));
    }

    @Test
    void aLeaderWithAQuorumWaitsForSlowDisks() {
        long timeoutMs = Rig.SETTINGS.peerTimeoutMs();
        Rig rig = heard(Rig.bootstrapped(3, 1, 1, E1).elect().receive(2, new Message.LearnerInfo(1)), 5 * timeoutMs);
        assertThat(rig.role()).isEqualTo(RoleName.LEADING);
        assertThat(rig.saved().sentTo(2)).contains(new Message.NewEpoch(2));
        assertThat(heard(rig, 6 * timeoutMs).role()).as("the wait is bounded").isEqualTo(RoleName.LOOKING);
        Rig alone = heard(Rig.bootstrapped(3, 1, 1, E1).elect(), timeoutMs + 20);
        assertThat(alone.role()).as("no voter joined").isEqualTo(RoleName.LOOKING);
    }

    /** Advances time while member 2 answers heartbeats. */
    private static Rig heard(Rig rig, long forMs) {
        for (int passed = 0; passed < forMs && rig.role() == RoleName.LEADING; passed += 20) {
            rig.tickAfter(20).receive(2, new Message.HeartbeatAck(0, 0));
        }
        return rig;
    }

    @Test
    void aFollowerWaitsForItsOwnSlowDisk() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).fenced(E1).linkUp(2).receive(2, new Message.Lead(0, false, 1, E1 + 1));
        rig.receive(2, new Message.NewEpoch(2));
        for (int i = 0; i < 10; i++) {
            rig.tickAfter(Rig.SETTINGS.peerTimeoutMs() / 2).receive(2, new Message.Heartbeat(2, i));
        }
        assertThat(rig.saved().sentTo(2)).containsExactly(new Message.AckEpoch(2, true, 1, E1));
    }

    @Test
    void aFollowerPersistsItsAcceptedEpochBeforeItAnswers() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).fenced(E1).linkUp(2).receive(2, new Message.Lead(0, false, 1, E1 + 1));
        assertThat(rig.sentTo(2)).containsExactly(new Message.LearnerInfo(1));
        rig.receive(2, new Message.NewEpoch(2));
        assertThat(rig.sentTo(2)).isEmpty();
        assertThat(saves(rig)).containsExactly(new Effect.SaveEpochs(rig.generation(), 2, 1));
        assertThat(rig.saved().sentTo(2)).containsExactly(new Message.AckEpoch(2, true, 1, E1));
    }

    @Test
    void duplicateNewEpochIsAnsweredOnce() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).fenced(E1).linkUp(2).receive(2, new Message.Lead(0, false, 1, E1 + 1));
        rig.receive(2, new Message.NewEpoch(2));
        assertThat(rig.receive(2, new Message.NewEpoch(2)).effects)
                .as("before the promise is durable")
                .isEmpty();
        assertThat(rig.saved().sentTo(2)).containsExactly(new Message.AckEpoch(2, true, 1, E1));
        assertThat(rig.receive(2, new Message.NewEpoch(2)).effects).isEmpty();
    }

    @Test
    void followerDoesNotPromiseALowerEpoch() {
        Rig rig = Rig.bootstrapped(3, 5, 1, E1).fenced(E1).linkUp(2).receive(2, new Message.Lead(4, true, 4, E1));
        rig.receive(2, new Message.NewEpoch(4));
        assertThat(rig.effects).containsExactly(new Effect.Send(2, rig.link(2), new Message.AckEpoch(4, false, 1, E1)));
    }

    @Test
    void learnerThatPromisedALaterEpochReplicatesButDoesNotCount() {
        Rig rig = Rig.bootstrapped(5, 1, 1, E1)
                .elect5()
                .receive(2, new Message.LearnerInfo(1))
                .receive(3, new Message.LearnerInfo(1))
                .saved();
        rig.receive(2, new Message.AckEpoch(2, true, 1, E1))
                .receive(3, new Message.AckEpoch(2, true, 1, E1))
                .saved();
        rig.linkUp(6).receive(6, new Message.LearnerInfo(9));
        assertThat(rig.sentTo(6)).contains(new Message.NewEpoch(2));
        rig.receive(6, new Message.AckEpoch(2, false, 1, E1)).receive(6, new Message.AckNewLeader(2, E1));
        rig.receive(2, new Message.AckNewLeader(2, E1));
        assertThat(rig.has(Effect.Activated.class)).isFalse();
        assertThat(rig.receive(3, new Message.AckNewLeader(2, E1)).has(Effect.Activated.class))
                .isTrue();
    }

    @Test
    void memberThatSawALaterEpochCommitRejectsEarlierLeaders() {
        long next = Zxid.of(2, 1);
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).follow(2).receive(2, new Message.Diff(2, E1));
        rig.receive(2, new Message.Propose(2, Rig.entries(E1 + 1, E1 + 1)))
                .receive(2, new Message.NewLeader(2, E1 + 1));
        rig.receive(2, new Message.Propose(2, Rig.entries(next, next)));
        rig.receive(2, new Message.Commit(2, next))
                .receive(2, new Message.HandOver(2, 3))
                .fenced(next);
        assertThat(rig.peer.view().epoch()).as("the epoch never became durable").isEqualTo(1);
        rig.linkUp(3).receive(3, new Message.Lead(1, true, 1, E1)).receive(3, new Message.NewEpoch(1));
        assertThat(rig.sentTo(3)).isEmpty();
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
    }

    /** A leader of epoch 2 announces itself after epoch 3 committed four epoch-1 log entries that it may lack. */
    private static Rig withOutdatedLeader(int id) {
        Rig rig = Rig.bootstrapped(PeerSettings.defaults(id, 100 + id), 3, 1, 1, E1)
                .follow(3);
        rig.receive(2, new Message.Diff(3, E1)).receive(2, new Message.Propose(3, Rig.entries(E1 + 1, E1 + 4)));
        rig.receive(2, new Message.Commit(3, E1 + 4)).linkDown(2).fenced(E1 + 4);
        return rig.linkUp(3).receive(3, new Message.Lead(2, false, 2, E1));
    }

    @Test
    void earlierLeaderIsRejectedEvenIfTheCommittedLogEntriesPredateIt() {
        Rig rig = withOutdatedLeader(1);
        assertThat(rig.sentTo(3)).as("the leader learns of the later epoch").contains(new Message.LearnerInfo(3));
        rig.receive(3, new Message.NewEpoch(2));
        assertThat(rig.sentTo(3)).isEmpty();
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
        assertThat(withOutdatedLeader(4).role()).as("an observer").isEqualTo(RoleName.LOOKING);
    }

    @Test
    void secondAcceptanceOfAnEpochIsNotAPromise() {
        Rig rig = Rig.bootstrapped(3, 4, 1, E1).fenced(E1).linkUp(2).receive(2, new Message.Lead(4, true, 4, E1));
        rig.receive(2, new Message.NewEpoch(4));
        assertThat(saves(rig)).isEmpty();
        assertThat(rig.sentTo(2)).containsExactly(new Message.AckEpoch(4, false, 1, E1));
        Rig leader = Rig.bootstrapped(3, 1, 1, E1)
                .elect()
                .receive(2, new Message.LearnerInfo(1))
                .saved();
        assertThat(saves(leader.receive(2, new Message.AckEpoch(2, false, 1, E1))))
                .isEmpty();
        assertThat(saves(leader.receive(2, new Message.AckEpoch(2, true, 1, E1))))
                .hasSize(1);
    }

    @Test
    void voterThatAlreadyAcceptedTheProposedEpochRaisesTheProposal() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1)
                .elect()
                .receive(2, new Message.LearnerInfo(1))
                .saved()
                .linkUp(3);
        rig.receive(3, new Message.LearnerInfo(2));
        assertThat(saves(rig)).containsExactly(new Effect.SaveEpochs(rig.generation(), 3, 1));
        assertThat(rig.receive(2, new Message.AckEpoch(2, true, 1, E1)).effects).isEmpty();
        assertThat(rig.saved().sentTo(2)).containsExactly(new Message.NewEpoch(3));
    }

    @Test
    void learnerIsSynchronizedOnlyAfterAcceptingTheCurrentProposal() {
        Rig rig = Rig.bootstrapped(5, 1, 1, E1)
                .elect5()
                .receive(2, new Message.LearnerInfo(1))
                .receive(3, new Message.LearnerInfo(1))
                .saved();
        rig.receive(2, new Message.AckEpoch(2, true, 1, E1))
                .linkUp(4)
                .receive(4, new Message.LearnerInfo(2))
                .saved();
        assertThat(rig.sentTo(2)).containsExactly(new Message.NewEpoch(3));
        rig.receive(3, new Message.AckEpoch(3, true, 1, E1)).receive(4, new Message.AckEpoch(3, true, 1, E1));
        assertThat(rig.sentTo(3)).contains(new Message.Diff(3, E1));
        assertThat(rig.sentTo(2)).doesNotContain(new Message.Diff(3, E1));
        assertThat(rig.receive(2, new Message.AckEpoch(3, true, 1, E1)).sentTo(2))
                .contains(new Message.Diff(3, E1));
    }

    @Test
    void voterWithNewerHistoryMakesLeaderStepDownBeforeActivation() {
        for (Message.AckEpoch ack :
                List.of(new Message.AckEpoch(3, true, 2, Zxid.of(1, 1)), new Message.AckEpoch(3, true, 1, E1 + 1))) {
            Rig rig = Rig.bootstrapped(3, 2, 1, E1)
                    .elect()
                    .receive(2, new Message.LearnerInfo(2))
                    .saved();
            assertThat(rig.receive(2, ack).role()).isEqualTo(RoleName.LOOKING);
        }
    }

    @Test
    void leaderStepsDownWhenTooManyVotersAreAheadToFormAQuorum() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1)
                .elect()
                .linkUp(3)
                .receive(2, new Message.LearnerInfo(1))
                .saved();
        Message.Ballot ahead = new Message.Ballot(1, E1 + 1, false, 0, List.of(1, 2));
        assertThat(rig.receive(3, ahead).role()).as("member 2 may follow").isEqualTo(RoleName.LEADING);
        assertThat(rig.receive(2, new Message.AckEpoch(2, true, 1, E1 + 1)).role())
                .isEqualTo(RoleName.LOOKING);
        rig = Rig.bootstrapped(3, 1, 1, E1)
                .elect()
                .linkUp(3)
                .receive(2, new Message.LearnerInfo(1))
                .saved();
        rig.receive(2, new Message.AckEpoch(2, true, 1, E1 + 1));
        assertThat(rig.role()).as("member 3 may follow").isEqualTo(RoleName.LEADING);
        assertThat(rig.receive(3, ahead).role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void voterWithNewerHistoryIsNotNeededWhenTheOthersFormAQuorum() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1)
                .elect()
                .linkUp(3)
                .receive(2, new Message.LearnerInfo(1))
                .saved();
        rig.receive(3, new Message.LearnerInfo(1)).receive(3, new Message.AckEpoch(2, true, 1, E1 + 1));
        assertThat(rig.role()).isEqualTo(RoleName.LEADING);
        assertThat(saves(rig.receive(2, new Message.AckEpoch(2, true, 1, E1)))).hasSize(1);
        assertThat(rig.sentTo(3)).contains(new Message.Trunc(2, E1));
    }

    @Test
    void activatedLeaderTruncatesAVoterWithNewerHistory() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).activate(2).linkUp(3).receive(3, new Message.LearnerInfo(1));
        assertThat(rig.sentTo(3)).containsExactly(new Message.NewEpoch(2));
        rig.receive(3, new Message.AckEpoch(2, true, 1, E1 + 1));
        assertThat(rig.role()).isEqualTo(RoleName.LEADING);
        assertThat(rig.sentTo(3)).containsExactly(new Message.Trunc(2, E1));
    }

    @Test
    void observerNeverMakesALeaderStepDown() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).elect().linkUp(4, 9999, true).receive(4, new Message.LearnerInfo(77));
        rig.receive(2, new Message.LearnerInfo(1)).saved();
        rig.receive(4, new Message.AckEpoch(78, true, 9, E1 + 9)).receive(2, new Message.AckEpoch(78, true, 1, E1));
        assertThat(rig.role()).isEqualTo(RoleName.LEADING);
        assertThat(rig.sentTo(4)).contains(new Message.Trunc(78, E1));
    }

    @Test
    void observersPromiseDoesNotCount() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).elect().linkUp(4, 9999, true).receive(4, new Message.LearnerInfo(1));
        rig.receive(2, new Message.LearnerInfo(1)).saved();
        assertThat(saves(rig.receive(4, new Message.AckEpoch(2, true, 1, E1)))).isEmpty();
    }

    @Test
    void promiseFromAnotherDiskIncarnationDoesNotCount() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).elect().linkUp(3, 666, true).receive(3, new Message.LearnerInfo(1));
        assertThat(saves(rig)).isEmpty();
    }

    @Test
    void leaderWithoutAQuorumOfPromisesStepsDown() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1)
                .elect()
                .receive(2, new Message.LearnerInfo(1))
                .saved();
        rig.pass(500).receive(2, new Message.HeartbeatAck(0, 1)).pass(510);
        assertThat(rig.role()).as("waiting for the follower's disk").isEqualTo(RoleName.LEADING);
        assertThat(rig.linkDown(2).pass(10).role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void votersHigherAcceptedEpochMakesActivatedLeaderStartANewEpoch() {
        Rig rig = Rig.bootstrapped(3, 1, 1, E1).activate(2).linkUp(3).receive(3, new Message.LearnerInfo(7));
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
        assertThat(rig.sentTo(2)).as("hands over to itself").containsExactly(new Message.HandOver(2, 1));
        assertThat(rig.sentTo(3)).containsExactly(new Message.Resigned());
        assertThat(rig.fenced(E1).role()).isEqualTo(RoleName.LEADING);
        rig.receive(2, new Message.LearnerInfo(2));
        assertThat(saves(rig)).containsExactly(new Effect.SaveEpochs(rig.generation(), 8, 2));
    }

    @Test
    void anObserversHigherAcceptedEpochChangesNothing() {
        Rig rig =
                Rig.bootstrapped(3, 1, 1, E1).activate(2).linkUp(4, 9999, true).receive(4, new Message.LearnerInfo(7));
        assertThat(rig.role()).isEqualTo(RoleName.LEADING);
        assertThat(rig.sentTo(4)).containsExactly(new Message.NewEpoch(2));
    }
}
