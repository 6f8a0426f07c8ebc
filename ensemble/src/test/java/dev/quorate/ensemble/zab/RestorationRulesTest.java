package dev.quorate.ensemble.zab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.ForcedRecoveryResult.Reason;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests when a member may restore its quarantined data: only if no connected peer has data. A forced recovery from the
 * restored data is refused if a connected voter has its own data, even older data.
 */
class RestorationRulesTest {
    private static final RecoveredState QUARANTINED =
            new RecoveredState(0, 0, 0, 0, List.of(), 0, List.of(), List.of(), "it is a copy");
    private static final long E1 = Zxid.of(1, 5);

    /** Member 1 of three, whose data is quarantined. */
    private static Rig quarantined() {
        return new Rig(Rig.SETTINGS, Rig.configuredMembers(3), QUARANTINED);
    }

    /** The same member, after a bootstrapped peer has sent it the initial members. */
    private static Rig withInitialMembers() {
        return quarantined()
                .linkUp(2)
                .receive(2, new Message.InitialMembers(Rig.initialMembers(3)))
                .step(new Event.InitialMembersSaved())
                .fenced(0);
    }

    @Test
    void restoreIsAllowedAfterADelayIfNoMemberHasData() {
        Rig rig = quarantined().linkUp(2, 902, false).linkUp(3, 903, false);
        assertThat(rig.peer.evaluateRestore())
                .as("other members may still connect")
                .isEqualTo(new ForcedRecoveryResult.Undecided());
        assertThat(rig.pass(2100).peer.evaluateRestore()).isEqualTo(new ForcedRecoveryResult.Restorable());
        rig.linkDown(3).linkUp(3);
        assertThat(rig.peer.evaluateRestore())
                .as("a bootstrapped peer")
                .isEqualTo(new ForcedRecoveryResult.Undecided());
    }

    @Test
    void peerWithDataTakesPrecedence() {
        Rig rig = withInitialMembers().pass(2100);
        assertThat(rig.peer.evaluateRestore())
                .as("it may follow a leader")
                .isEqualTo(new ForcedRecoveryResult.Undecided());
        rig.receive(2, Rig.ballot(1, E1, 0));
        assertThat(rig.peer.evaluateRestore()).isInstanceOfSatisfying(ForcedRecoveryResult.Refused.class, refused -> {
            assertThat(refused.reason()).isEqualTo(Reason.MEMBER_NEWER);
            assertThat(refused.error()).contains("member 2 has data");
        });
    }

    @Test
    void bootstrappedPeerWithoutDataDoesNotBlockARestore() {
        Rig rig = withInitialMembers().pass(2100).receive(2, Rig.ballot(0, 0, 0));
        assertThat(rig.peer.evaluateRestore()).isEqualTo(new ForcedRecoveryResult.Restorable());
    }

    @Test
    void ownInterruptedResynchronizationDoesNotBlockARestore() {
        Rig rig = new Rig(PeerSettings.defaults(1, 900), Rig.configuredMembers(3), Rig.recovered(3, 1, 0, E1))
                .fenced(E1)
                .pass(2100);
        assertThat(rig.peer.evaluateRecoveryFromQuarantine(List.of(2, 3, 4), 0))
                .isEqualTo(new ForcedRecoveryResult.Restorable());
    }

    @Test
    void peersInterruptedResynchronizationDoesNotBlockARestore() {
        Rig rig = withInitialMembers().pass(2100).receive(2, Rig.ballot(0, E1, 0));
        assertThat(rig.peer.evaluateRestore()).isEqualTo(new ForcedRecoveryResult.Restorable());
    }

    @Test
    void leaderDoesNotRestore() {
        assertThat(Rig.bootstrapped(3, 1, 1, E1).activate(2).peer.evaluateRestore())
                .isEqualTo(new ForcedRecoveryResult.Undecided());
    }

    /**
     * Member 1 has restored its data under a new incarnation. A voter with older data on its original disk connects.
     */
    @Test
    void restoredDataYieldsToAnyVotersOwnData() {
        Rig rig = new Rig(PeerSettings.defaults(1, 900), Rig.configuredMembers(3), Rig.recovered(3, 1, 1, E1))
                .fenced(E1)
                .pass(2100)
                .linkUp(2, 902, true)
                .receive(2, Rig.ballot(0, 0, 0));
        assertThat(rig.peer.evaluateRecoveryFromQuarantine(List.of(3, 4), 0))
                .isInstanceOf(ForcedRecoveryResult.Possible.class);
        rig.linkDown(2).linkUp(2).receive(2, Rig.ballot(1, E1 - 1, 0));
        assertThat(rig.peer.evaluateForcedRecovery(List.of(3, 4), 0)).isInstanceOf(ForcedRecoveryResult.Possible.class);
        assertThat(rig.peer.evaluateRecoveryFromQuarantine(List.of(3, 4), 0))
                .isInstanceOfSatisfying(
                        ForcedRecoveryResult.Refused.class,
                        refused -> assertThat(refused.error()).contains("Members [2] have their own data"));
    }
}
