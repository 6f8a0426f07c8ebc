package dev.quorate.ensemble.zab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.List;
import org.junit.jupiter.api.Test;

/**
 * Tests that a new ensemble bootstraps only if all voters propose the same list of initial members, and that no member
 * votes before it has saved that list to disk.
 */
class BootstrapRulesTest {
    private static final RecoveredState EMPTY =
            new RecoveredState(0, 0, 0, 0, List.of(), 0, List.of(), List.of(), null);

    private static Rig bootstrapping(int voters) {
        return new Rig(Rig.SETTINGS, Rig.configuredMembers(voters), EMPTY);
    }

    private static Rig proposing() {
        return bootstrapping(3).linkUp(2, 102, false).linkUp(3, 103, false);
    }

    @Test
    void voterProposesOnlyOnceAllVotersAreConnected() {
        Rig rig = bootstrapping(3).linkUp(2, 102, false);
        assertThat(rig.effects).isEmpty();
        rig.linkUp(3, 103, false);
        assertThat(rig.sentTo(2)).containsExactly(new Message.BootstrapProposal(Rig.initialMembers(3)));
        assertThat(rig.sentTo(3)).containsExactly(new Message.BootstrapProposal(Rig.initialMembers(3)));
    }

    @Test
    void initialMembersAreSavedOnlyWhenAllProposalsMatch() {
        Rig rig = proposing().receive(2, new Message.BootstrapProposal(Rig.initialMembers(3)));
        assertThat(rig.has(Effect.SaveInitialMembers.class)).isFalse();
        List<InitialMember> other =
                List.of(new InitialMember(1, 101), new InitialMember(2, 102), new InitialMember(3, 666));
        rig.receive(3, new Message.BootstrapProposal(other));
        assertThat(rig.has(Effect.SaveInitialMembers.class)).isFalse();
        rig.receive(3, new Message.BootstrapProposal(Rig.initialMembers(3)));
        assertThat(rig.all(Effect.SaveInitialMembers.class))
                .containsExactly(new Effect.SaveInitialMembers(Rig.initialMembers(3)));
    }

    @Test
    void proposalIsDiscardedWhenItsLinkCloses() {
        Rig rig = proposing()
                .receive(2, new Message.BootstrapProposal(Rig.initialMembers(3)))
                .linkDown(2);
        rig.linkUp(2, 202, false).receive(3, new Message.BootstrapProposal(Rig.initialMembers(3)));
        assertThat(rig.has(Effect.SaveInitialMembers.class)).isFalse();
    }

    @Test
    void memberDoesNotVoteUntilInitialMembersAreDurable() {
        Rig rig = proposing()
                .receive(2, new Message.BootstrapProposal(Rig.initialMembers(3)))
                .receive(3, new Message.BootstrapProposal(Rig.initialMembers(3)))
                .receive(2, new Message.Ballot(0, 0, true, 2, List.of(1, 3)));
        assertThat(rig.effects).isEmpty();
        assertThat(rig.role()).isEqualTo(RoleName.BOOTSTRAPPING);
        rig.step(new Event.InitialMembersSaved());
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void emptyVoterDoesNotBootstrapWhenAPeerIsBootstrapped() {
        Rig rig = bootstrapping(3)
                .linkUp(2, 102, false)
                .linkUp(3, 103, true)
                .receive(2, new Message.BootstrapProposal(Rig.initialMembers(3)))
                .receive(3, new Message.BootstrapProposal(Rig.initialMembers(3)));
        assertThat(rig.role()).isEqualTo(RoleName.BOOTSTRAPPING);
        assertThat(rig.has(Effect.SaveInitialMembers.class)).isFalse();
    }

    @Test
    void initialMembersAreSentOnlyToBootstrappingPeers() {
        Rig rig = Rig.bootstrapped(3, 0, 0).linkUp(2, 102, false);
        assertThat(rig.sentTo(2)).contains(new Message.InitialMembers(Rig.initialMembers(3)));
        rig.linkUp(3, 103, true);
        assertThat(rig.sentTo(3)).doesNotContain(new Message.InitialMembers(Rig.initialMembers(3)));
    }

    @Test
    void bootstrappingVoterAdoptsInitialMembersThatIncludeItsDisk() {
        Rig rig = bootstrapping(3).linkUp(2).receive(2, new Message.InitialMembers(Rig.initialMembers(3)));
        assertThat(rig.all(Effect.SaveInitialMembers.class))
                .containsExactly(new Effect.SaveInitialMembers(Rig.initialMembers(3)));
    }

    @Test
    void emptiedDiskAdoptsInitialMembersButIsNotAVoter() {
        List<InitialMember> withFormerDisk =
                List.of(new InitialMember(1, 666), new InitialMember(2, 102), new InitialMember(3, 103));
        Rig rig = bootstrapping(3).linkUp(2).receive(2, new Message.InitialMembers(withFormerDisk));
        assertThat(rig.has(Effect.SaveInitialMembers.class)).isTrue();
        rig.step(new Event.InitialMembersSaved()).fenced(0);
        assertThat(rig.peer.view().configuration().isVoter(1, 101)).isFalse();
        rig.receive(2, Rig.ballot(0, 0, 0)).receive(2, Rig.ballot(0, 0, 1));
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void initialMembersOverrideTheServerLines() {
        Rig rig = bootstrapping(5).linkUp(2).receive(2, new Message.InitialMembers(Rig.initialMembers(3)));
        rig.step(new Event.InitialMembersSaved());
        assertThat(rig.peer.view().configuration().voters()).containsExactly(1, 2, 3);
    }

    @Test
    void memberMissingFromTheServerLinesDoesNotBootstrap() {
        Rig rig = new Rig(PeerSettings.defaults(7, 107), Rig.configuredMembers(2), EMPTY);
        rig.linkUp(1, 101, false)
                .linkUp(2, 102, false)
                .receive(1, new Message.BootstrapProposal(Rig.initialMembers(2)));
        assertThat(rig.effects).isEmpty();
        assertThat(rig.role()).isEqualTo(RoleName.BOOTSTRAPPING);
    }

    @Test
    void observerAdoptsTheInitialMembersItReceives() {
        Rig rig = new Rig(PeerSettings.defaults(4, 104), Rig.configuredMembers(3), EMPTY);
        rig.linkUp(2).receive(2, new Message.InitialMembers(Rig.initialMembers(3)));
        assertThat(rig.has(Effect.SaveInitialMembers.class)).isTrue();
        assertThat(rig.step(new Event.InitialMembersSaved()).role()).isEqualTo(RoleName.LOOKING);
    }

    @Test
    void singleVoterBootstrapsImmediately() {
        Rig rig = bootstrapping(1);
        assertThat(rig.all(Effect.SaveInitialMembers.class))
                .containsExactly(new Effect.SaveInitialMembers(Rig.initialMembers(1)));
    }

    @Test
    void diskMissingFromTheInitialMembersIsNeverACandidate() {
        Rig rig = new Rig(PeerSettings.defaults(1, 7), Rig.configuredMembers(3), Rig.recovered(3, 0, 0));
        rig.fenced(0).linkUp(2).receive(2, Rig.ballot(0, 0, 0)).receive(2, Rig.ballot(0, 0, 1));
        assertThat(rig.role()).isEqualTo(RoleName.LOOKING);
        assertThat(rig.sentTo(2)).noneMatch(m -> m instanceof Message.Ballot ballot && ballot.viable());
    }
}
