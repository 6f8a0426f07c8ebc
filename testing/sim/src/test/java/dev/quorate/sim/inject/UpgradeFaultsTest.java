package dev.quorate.sim.inject;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.PeerView.RoleName;
import dev.quorate.sim.ThreeMembersTestBase;
import dev.quorate.sim.member.SimBuilds;
import dev.quorate.sim.member.SimMember;
import java.util.List;
import org.junit.jupiter.api.Test;

class UpgradeFaultsTest extends ThreeMembersTestBase {
    UpgradeFaultsTest() {
        super(1_000);
    }

    @Override
    protected int initialBuild() {
        return SimBuilds.OLDEST;
    }

    @Test
    void earlierRequestThatOvertakesTheCheckIsNoViolation() {
        for (SimMember member : members) {
            member.setTreeCapacity(() -> 1); // keeps the leader from raising the level by itself
            member.install(SimBuilds.NEWEST);
            member.crash(false);
            member.start();
        }
        var ensemble = new SimEnsemble(context, members, List.of());
        ensemble.awaitCalm();
        SimMember leader = member(RoleName.LEADING);
        leader.raiseLevel(2, _ -> {});

        new UpgradeFaults(members, members, _ -> {}, scheduler::nowNs, random).raiseAndCheck(ensemble);

        assertThat(status(leader).peer().configuration().level()).isGreaterThanOrEqualTo(2);
    }
}
