package dev.quorate.ensemble.zab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests what a member does while a majority contradicts its tree. */
class OutvotedRulesTest {
    private static final long END = Zxid.of(1, 10);
    private static final long NEXT = Zxid.of(2, 1);
    private static final Event SELF_OUTVOTED = new Event.Outvoted(List.of(1));

    private static Rig member() {
        return Rig.bootstrapped(3, 1, 1, END);
    }

    private static Rig following() {
        return member().follow(2)
                .receive(2, new Message.Diff(2, END))
                .receive(2, new Message.NewLeader(2, END))
                .saved()
                .receive(2, new Message.UpToDate(2, END));
    }

    @Test
    void followerAcknowledgesButServesOnlyOnceItIsCleared() {
        Rig rig = following().step(SELF_OUTVOTED).receive(2, new Message.Propose(2, Rig.entries(NEXT, NEXT)));
        assertThat(rig.appended(NEXT).sentTo(2)).containsExactly(new Message.Ack(2, NEXT));
        assertThat(rig.peer.view().inSync()).isFalse();
        assertThat(rig.peer.view().exclusion()).isEqualTo(new Exclusion.TreeDiverged());

        rig.step(new Event.Outvoted(List.of()));
        assertThat(rig.peer.view().inSync()).isTrue();
        assertThat(rig.peer.view().exclusion()).isNull();
    }

    @Test
    void votesForAnEqualHistoryInsteadOfItself() {
        Rig rig = member().step(SELF_OUTVOTED).fenced(END).linkUp(2);
        rig.receive(2, new Message.Ballot(1, END, true, 2, List.of(1)));
        assertThat(rig.sentTo(2)).containsExactly(new Message.Ballot(1, END, false, 2, List.of(2)));
    }

    @Test
    void declinesAHandOver() {
        Rig rig = following().step(SELF_OUTVOTED).receive(2, new Message.HandOver(2, 1));
        assertThat(rig.fenced(END).role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void leaderHandsOverAtOnce() {
        Rig rig = member().elect().activate(2).step(SELF_OUTVOTED);
        assertThat(rig.sentTo(2)).contains(new Message.HandOver(2, 2));
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void leaderDoesNotHandOverToAnOutvotedMember() {
        Rig rig = member().elect().activate(2).step(new Event.Outvoted(List.of(2)));
        assertThat(rig.step(new Event.HandOver()).role()).isEqualTo(RoleName.LEADING);
    }

    /** The other voter cannot get this member's vote, so there would otherwise be no leader. */
    @Test
    void newestHistoryIsPassedOnAndLeadershipWithIt() {
        Rig rig = member().step(SELF_OUTVOTED).elect().receive(2, new Message.LearnerInfo(1));
        rig.saved().receive(2, new Message.AckEpoch(2, true, 0, END)).saved();
        rig.receive(2, new Message.AckNewLeader(2, END));
        assertThat(rig.sentTo(2)).contains(new Message.HandOver(2, 2));
        assertThat(rig.has(Effect.Activated.class)).isFalse();
    }

    @Test
    void forcedRecoveryIsRefused() {
        assertThat(member().step(SELF_OUTVOTED).fenced(END).peer.evaluateForcedRecovery(List.of(2, 3), 0))
                .isInstanceOfSatisfying(
                        ForcedRecoveryResult.Refused.class,
                        refused -> assertThat(refused.toString()).contains("quorate.onDivergence=alarm"));
    }
}
