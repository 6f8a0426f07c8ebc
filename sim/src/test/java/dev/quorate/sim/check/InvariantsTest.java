package dev.quorate.sim.check;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.ConfigurationAt;
import dev.quorate.ensemble.zab.Zxid;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests which members {@link Invariants#mayLead} accepts as the leader during and after a reconfig. */
class InvariantsTest {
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

    private static List<ConfigMember> voters(int... ids) {
        return Arrays.stream(ids)
                .mapToObj(id -> new ConfigMember(id, id, true, "m" + id))
                .toList();
    }
}
