package dev.quorate.ensemble.zab;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests when a member gives up a damaged last write. */
class LastWriteRulesTest {
    private static final long INTACT = Zxid.of(1, 3);
    private static final long BOUND = Zxid.of(1, 9);

    private static Rig damaged(PeerSettings settings, int voters) {
        var holes = List.of(new Hole(INTACT, BOUND, true));
        var disk = new RecoveredState(
                1, 1, BOUND, Zxid.NONE, List.of(INTACT), 1000, Rig.initialMembers(voters), holes, null);
        return new Rig(settings, Rig.configuredMembers(voters), disk).fenced(INTACT);
    }

    private static Rig damaged(int voters) {
        return damaged(Rig.SETTINGS, voters);
    }

    /** The peer connects, reports its last zxid, and cannot send the write. */
    private static Rig cannotSend(Rig rig, int peer, long lastZxid) {
        return rig.linkUp(peer)
                .receive(peer, Rig.ballot(1, lastZxid, 0))
                .receive(peer, new Message.Records(INTACT, List.of()));
    }

    private static boolean drops(Rig rig) {
        return rig.tickAfter(10).all(Effect.Fill.class).contains(new Effect.Fill(rig.generation(), List.of()));
    }

    @Test
    void writeIsDroppedOnlyOnceAllVotersLackIt() {
        Rig rig = cannotSend(damaged(3), 2, INTACT);
        assertThat(drops(rig)).isFalse();
        assertThat(Rig.exclusionMessage(rig.peer.view())).contains("last write", "Unreachable voters: [3]");

        assertThat(drops(cannotSend(rig, 3, INTACT))).isTrue();
        rig.step(new Event.Repaired(rig.generation(), Rig.recovered(3, 1, 1, INTACT), List.of()))
                .fenced(INTACT);
        assertThat(rig.peer.view().exclusion()).isNull();
        assertThat(rig.peer.view().lastLoggedZxid()).isEqualTo(INTACT);
    }

    @Test
    void answerOfAVoterThatHasLeftDoesNotCount() {
        assertThat(drops(cannotSend(cannotSend(damaged(3), 2, INTACT).linkDown(2), 3, INTACT)))
                .isFalse();
    }

    @Test
    void loneMemberDropsIt() {
        assertThat(drops(damaged(1))).isTrue();
    }

    @Test
    void leaderThatOthersElectedIsFollowed() {
        Rig rig = damaged(5).linkUp(2).receive(2, new Message.Lead(2, true, 2, INTACT));
        assertThat(rig.role()).isEqualTo(RoleName.FOLLOWING);
    }

    @Test
    void voterThatHasTheWriteOnlyInASnapshotGetsTheVote() {
        long last = Zxid.of(1, 5);
        Rig rig = cannotSend(cannotSend(damaged(3), 2, last), 3, INTACT);
        assertThat(drops(rig)).isFalse();

        rig.receive(2, new Message.Ballot(1, last, true, 2, List.of(1)));
        assertThat(rig.sentTo(2)).contains(new Message.Ballot(1, last, false, 2, List.of(2, 3)));
    }

    @Test
    void votersWithTheSameDamageDoNotWaitForEachOther() {
        Rig rig = cannotSend(damaged(2), 2, BOUND);
        assertThat(drops(rig)).isFalse();
        assertThat(drops(rig.receive(2, new Message.Fetch(INTACT, BOUND)))).isTrue();
    }

    @Test
    void voterThatAFetchedEntryAddsMustAnswerToo() {
        long fetched = Zxid.of(1, 4);
        List<ConfigMember> members = Stream.of(1, 2, 4)
                .map(id -> new ConfigMember(id, 100 + id, true, "m" + id))
                .toList();
        Rig rig = damaged(Rig.SETTINGS.withConfigurations(entry -> Configuration.initial(members)), 2)
                .linkUp(2)
                .receive(2, Rig.ballot(1, fetched, 0))
                .receive(2, new Message.Records(INTACT, Rig.entries(fetched, fetched)));
        rig.step(new Event.Filled(rig.generation(), List.of(new Hole(fetched, BOUND, true))))
                .receive(2, new Message.Records(fetched, List.of()));

        assertThat(drops(rig)).isFalse();
        assertThat(Rig.exclusionMessage(rig.peer.view())).contains("Unreachable voters: [4]");
    }

    @Test
    void forcedRecoveryDropsItBeforeItAppendsAnything() {
        List<Integer> lost = List.of(2, 3, 4);
        Rig rig = damaged(3).pass(2100);
        assertThat(rig.peer.evaluateForcedRecovery(lost, 0)).isInstanceOf(ForcedRecoveryResult.Possible.class);

        rig.step(new Event.Recover(new Payload(new byte[1]), 5000));
        assertThat(rig.effects).containsExactly(new Effect.Fill(rig.generation(), List.of()));
        assertThat(rig.peer.evaluateForcedRecovery(lost, 0)).isInstanceOf(ForcedRecoveryResult.Undecided.class);
    }
}
