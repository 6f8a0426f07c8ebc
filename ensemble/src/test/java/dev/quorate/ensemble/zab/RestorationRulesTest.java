package dev.quorate.ensemble.zab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.ForcedRecoveryResult.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Data that was set aside is put back only where nobody who is seen has any, and yields to every voter's own. */
class RestorationRulesTest {
    private static final Recovered ANEW = new Recovered(0, 0, 0, 0, List.of(), 0, List.of(), List.of(), "it is a copy");
    private static final long E1 = Zxid.of(1, 5);

    /** Member 1 of three, whose data was set aside. */
    private static Rig anew() {
        return new Rig(Rig.SETTINGS, Rig.founders(3), ANEW);
    }

    /** The same, and a founded member has told it of the ensemble. */
    private static Rig told() {
        return anew().linkUp(2).receive(2, new Message.InitialMembers(Rig.founding(3))).step(new Event.InitialMembersSaved())
                .fenced(0);
    }

    @Test
    void whereEverybodyBeganAnewItIsPutBackAfterAWhile() {
        Rig rig = anew().linkUp(2, 902, false).linkUp(3, 903, false);
        assertThat(rig.peer.evaluateRestore()).as("others may be on their way")
                .isEqualTo(new ForcedRecoveryResult.Undecided());
        assertThat(rig.pass(2100).peer.evaluateRestore()).isEqualTo(new ForcedRecoveryResult.Restorable());
        rig.linkDown(3).linkUp(3);
        assertThat(rig.peer.evaluateRestore()).as("a founded member").isEqualTo(new ForcedRecoveryResult.Undecided());
    }

    @Test
    void whoHasDataComesFirst() {
        Rig rig = told().pass(2100);
        assertThat(rig.peer.evaluateRestore()).as("it may follow a leader").isEqualTo(new ForcedRecoveryResult.Undecided());
        rig.receive(2, Rig.ballot(1, E1, 0));
        assertThat(rig.peer.evaluateRestore()).isInstanceOfSatisfying(ForcedRecoveryResult.Refused.class, refused -> {
            assertThat(refused.reason()).isEqualTo(Reason.MEMBER_NEWER);
            assertThat(refused.error()).contains("member 2 has data");
        });
    }

    @Test
    void whoKnowsTheEnsembleButHasNothingIsNoObstacle() {
        Rig rig = told().pass(2100).receive(2, Rig.ballot(0, 0, 0));
        assertThat(rig.peer.evaluateRestore()).isEqualTo(new ForcedRecoveryResult.Restorable());
    }

    @Test
    void theEntriesOfARefillThatBrokeOffAreNothingToGoOnWith() {
        Rig rig = new Rig(PeerSettings.defaults(1, 900), Rig.founders(3), Rig.recovered(3, 1, 0, E1)).fenced(E1)
                .pass(2100);
        assertThat(rig.peer.evaluateRecoveryFromQuarantine(List.of(2, 3, 4))).isEqualTo(new ForcedRecoveryResult.Restorable());
    }

    @Test
    void anothersRefillThatBrokeOffIsNoObstacle() {
        Rig rig = told().pass(2100).receive(2, Rig.ballot(0, E1, 0));
        assertThat(rig.peer.evaluateRestore()).isEqualTo(new ForcedRecoveryResult.Restorable());
    }

    @Test
    void withALeaderThereIsNothingToPutBack() {
        assertThat(Rig.founded(3, 1, 1, E1).activate(2).peer.evaluateRestore())
                .isEqualTo(new ForcedRecoveryResult.Undecided());
    }

    /** Member 1 has its old data on another disk; a voter with older data, which is the same disk as ever, turns up. */
    @Test
    void whatWasPutBackYieldsToAnyVotersOwnData() {
        Rig rig = new Rig(PeerSettings.defaults(1, 900), Rig.founders(3), Rig.recovered(3, 1, 1, E1)).fenced(E1)
                .pass(2100).linkUp(2, 902, true).receive(2, Rig.ballot(0, 0, 0));
        assertThat(rig.peer.evaluateRecoveryFromQuarantine(List.of(3, 4))).isInstanceOf(ForcedRecoveryResult.Possible.class);
        rig.linkDown(2).linkUp(2).receive(2, Rig.ballot(1, E1 - 1, 0));
        assertThat(rig.peer.evaluateForcedRecovery(List.of(3, 4))).isInstanceOf(ForcedRecoveryResult.Possible.class);
        assertThat(rig.peer.evaluateRecoveryFromQuarantine(List.of(3, 4))).isInstanceOfSatisfying(
                ForcedRecoveryResult.Refused.class,
                refused -> assertThat(refused.error()).contains("members [2] have their own data"));
    }
}
