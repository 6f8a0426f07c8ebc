package dev.quorate.sim.search;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.Effect;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import dev.quorate.ensemble.zab.Zxid;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Shows that the checks fail which no planted bug is the first to break. */
class RulesTest {
    private static final Configuration VOTERS = Configuration.initial(Setup.THREE_VOTERS.initialVoters());
    private static final Entry BY_1 = new Entry(Zxid.of(1, 1), 0, Transactions.write(1));
    private static final Entry BY_2 = new Entry(Zxid.of(1, 1), 0, Transactions.write(2));
    private static final Ledger COMMITTED_IN_EPOCH_1 =
            new Ledger(List.of(BY_1), Map.of(1L, new Ledger.Epoch(1, List.of(), BY_1.zxid())));

    @Test
    void secondLeaderOfAnEpochBreaksInvariant1() {
        assertViolates(COMMITTED_IN_EPOCH_1, follower(2, 0), leader(2, 1), "invariant 1: member 2 is the second");
    }

    @Test
    void leaderWithoutAQuorumOfPromisesBreaksInvariant1() {
        assertViolates(Ledger.EMPTY, follower(2, 0), leader(2, 2), "invariant 1: member 2 leads epoch 2");
    }

    @Test
    void differentEntriesAtOneZxidBreakInvariant2() {
        assertViolates(Ledger.EMPTY, follower(2, 1), follower(2, 1, BY_2), "invariant 2: members 2 and 1");
    }

    @Test
    void gapBreaksInvariant2() {
        Observation gap = follower(2, 1, BY_1, new Entry(Zxid.of(1, 3), 0, BY_1.payload()));
        assertThatThrownBy(() -> MemberChecks.check(gap, Input.Local.TICK, List.of(), gap))
                .hasMessageStartingWith("invariant 2");
    }

    @Test
    void activationWithoutACommittedTransactionBreaksInvariant4() {
        Observation activated = member(2, RoleName.LEADING, true, 2, Zxid.NONE);
        assertViolates(COMMITTED_IN_EPOCH_1, leader(2, 2), activated, "invariant 4: the leader of epoch 2 lacks");
    }

    @Test
    void activationWithAnUncommittedHistoryBreaksInvariant4() {
        Observation leader = leader(2, 2, BY_1);
        assertThatThrownBy(() ->
                        MemberChecks.check(leader, Input.Local.TICK, List.of(new Effect.Activated(2, false)), leader))
                .hasMessageStartingWith("invariant 4");
    }

    @Test
    void decreasingEpochBreaksInvariant6() {
        assertThatThrownBy(() -> MemberChecks.check(follower(2, 2), Input.Local.TICK, List.of(), follower(2, 1)))
                .hasMessageStartingWith("invariant 6");
    }

    @Test
    void commitOfAnotherHistoryBreaksInvariant8() {
        Entry other = new Entry(Zxid.of(2, 1), 0, BY_2.payload());
        Observation committed = member(2, RoleName.FOLLOWING, false, 2, other.zxid(), other);
        assertViolates(COMMITTED_IN_EPOCH_1, follower(2, 2, other), committed, "invariant 8");
    }

    @Test
    void commitThatALaterLeaderLacksBreaksInvariant9() {
        Ledger ledger = new Ledger(
                List.of(),
                Map.of(1L, new Ledger.Epoch(2, List.of(), Zxid.NONE), 2L, new Ledger.Epoch(3, List.of(), Zxid.NONE)));
        Observation committed = member(2, RoleName.LEADING, false, 1, BY_1.zxid(), BY_1);
        assertViolates(ledger, leader(2, 1, BY_1), committed, "invariant 9: the leader of epoch 2 lacks");
    }

    /** A leader without a tree is activated and hands over in one step. */
    @Test
    void onlyALeaderMayBeTheFirstToCommitATransactionOfAnEarlierEpoch() throws Violation {
        Observation committed = member(2, RoleName.LOOKING, false, 2, BY_1.zxid(), BY_1);
        Ledger.EMPTY.check(leader(2, 2, BY_1), committed, List.of(follower(1, 2, BY_1), committed, follower(3, 1)));
        assertViolates(Ledger.EMPTY, follower(2, 2, BY_1), committed, "invariant");
    }

    /** Checks a step of member 2, while member 1 has the transaction of epoch 1 and member 3 has none. */
    private static void assertViolates(Ledger ledger, Observation before, Observation after, String expected) {
        List<Observation> members = List.of(follower(1, 1, BY_1), after, follower(3, 1));
        assertThatThrownBy(() -> ledger.check(before, after, members)).hasMessageStartingWith(expected);
    }

    private static Observation follower(int id, long epoch, Entry... log) {
        return member(id, RoleName.FOLLOWING, false, epoch, Zxid.NONE, log);
    }

    private static Observation leader(int id, long epoch, Entry... log) {
        return member(id, RoleName.LEADING, false, epoch, Zxid.NONE, log);
    }

    private static Observation member(
            int id, RoleName role, boolean isActivated, long epoch, long committedZxid, Entry... entries) {
        List<Entry> log = List.of(entries);
        Disk disk = Disk.empty(Disk.FIRST_INCARNATION).withEpochs(epoch, epoch).withLog(log);
        PeerView view = new PeerView(
                role,
                epoch,
                0,
                0,
                false,
                false,
                disk.lastZxid(),
                committedZxid,
                disk.lastZxid(),
                List.of(),
                0,
                0,
                VOTERS,
                null);
        return new Observation(id, view, isActivated, disk, List.of(), log, log, null, false);
    }
}
