package dev.quorate.sim.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Origin;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.ConfigurationAt;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.RecoveredState;
import dev.quorate.ensemble.zab.Zxid;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which leaders and which commits {@link Invariants} accepts. */
class InvariantsTest {
    private static final Entry WRITE = entry(Zxid.of(1, 2), new Command.CreateSession(1));
    private static final Configuration INITIAL =
            Configuration.initial(voters(1, 2, 3)).changed(Zxid.of(1, 1), 1, voters(1, 2, 3));
    private static final Configuration JOINT = INITIAL.joint(voters(3, 4, 5));
    private static final Configuration FINAL = JOINT.changed(Zxid.of(1, 9), 1, voters(3, 4, 5));
    private static final Configuration JOINT_AGAIN = FINAL.joint(voters(3, 4, 6));
    private static final List<ConfigurationAt> COMMITTED = List.of(
            new ConfigurationAt(Zxid.of(1, 1), INITIAL),
            new ConfigurationAt(Zxid.of(1, 8), JOINT),
            new ConfigurationAt(Zxid.of(1, 9), FINAL));

    @Test
    void oldAndNewVotersMayLeadDuringJointConsensus() {
        List<ConfigurationAt> committed = COMMITTED.subList(0, 2);
        assertThat(List.of(1, 2, 3, 4, 5)).allMatch(id -> Invariants.mayLead(id, id, JOINT, committed));
        assertThat(Invariants.mayLead(6, 6, JOINT, committed)).isFalse();
        assertThat(Invariants.mayLead(1, 99, JOINT, committed)).isFalse();
    }

    @Test
    void removedVoterMayLeadOnlyUntilTheNextChange() {
        assertThat(List.of(1, 3, 5)).allMatch(id -> Invariants.mayLead(id, id, FINAL, COMMITTED.subList(0, 2)));
        assertThat(List.of(1, 3, 5)).allMatch(id -> Invariants.mayLead(id, id, FINAL, COMMITTED));
        assertThat(List.of(3, 4, 5, 6)).allMatch(id -> Invariants.mayLead(id, id, JOINT_AGAIN, COMMITTED));
        assertThat(List.of(1, 2)).noneMatch(id -> Invariants.mayLead(id, id, JOINT_AGAIN, COMMITTED));
    }

    private static Entry entry(long zxid, Command command) {
        return new Entry(zxid, 0, TxnCodec.encode(new Txn(new Origin(0, 0, 0), 0, Caller.ENSEMBLE, command)));
    }

    /** Returns three voters that have the bootstrap transaction. Member 1 also has {@link #WRITE}. */
    private static Invariants withWriteOnMember1() {
        var invariants = new Invariants(3, entry -> {});
        for (int id = 1; id <= 3; id++) {
            invariants.onStart(id, id, 1, new RecoveredState(0, 0, 0, 0, List.of(), 0, List.of(), List.of(), null));
            store(
                    invariants,
                    id,
                    entry(Zxid.of(1, 1), new Command.Bootstrap(1, "c", Bytes.utf8("key"), voters(1, 2, 3))));
        }
        store(invariants, 1, WRITE);
        return invariants;
    }

    private static void store(Invariants invariants, int member, Entry entry) {
        invariants.ledger(member).append(List.of(entry));
        invariants.ledger(member).appended(entry.zxid());
    }

    @Test
    void longerLogOfAnotherBranchIsNoPartOfAQuorum() {
        Invariants invariants = withWriteOnMember1();
        store(invariants, 2, entry(Zxid.of(2, 1), new Command.CreateSession(1)));
        assertThatThrownBy(() -> invariants.checkOnQuorum(1, WRITE.zxid())).hasMessageContaining("not on a quorum");

        store(invariants, 3, WRITE);
        invariants.checkOnQuorum(1, WRITE.zxid());
    }

    @Test
    void laterConfigurationCountsOnlyInTheLogOfTheMemberThatCommits() {
        Invariants invariants = withWriteOnMember1();
        Command alone = new Command.Final(0, 1, 3, voters(1));
        store(invariants, 2, entry(Zxid.of(2, 1), alone));
        assertThatThrownBy(() -> invariants.checkOnQuorum(1, WRITE.zxid())).hasMessageContaining("not on a quorum");

        store(invariants, 1, entry(Zxid.of(1, 3), alone));
        invariants.checkOnQuorum(1, WRITE.zxid());
    }

    @Test
    void syncMayBeStaleOnlyOnAMemberThatARecoveryLeftOut() {
        Invariants invariants = withWriteOnMember1();
        long staleZxid = Zxid.of(1, 1);
        RecoveryCheck recovery = invariants.recovery();
        recovery.expect(List.of(1), List.of(2, 3), (member, givenUp) -> {});
        recovery.onRequest(List.of(2, 3));
        assertThatThrownBy(() -> invariants.onSyncReply(2, staleZxid, WRITE.zxid()))
                .hasMessageContaining("stale zxid");

        store(invariants, 1, entry(Zxid.of(2, 1), new Command.Recover(1, 3, voters(1))));
        recovery.afterBatch(
                1,
                new PeerView(
                        PeerView.RoleName.LOOKING, 1, 0, 0, false, false, 0, 0, 0, List.of(), 1, 0, INITIAL, null));

        invariants.onSyncReply(2, staleZxid, WRITE.zxid());
        assertThatThrownBy(() -> invariants.onSyncReply(1, staleZxid, WRITE.zxid()))
                .hasMessageContaining("stale zxid");
    }

    private static List<ConfigMember> voters(int... ids) {
        return Arrays.stream(ids)
                .mapToObj(id -> new ConfigMember(id, id, true, "m" + id))
                .toList();
    }
}
