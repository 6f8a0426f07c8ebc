package dev.quorate.sim.inject;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.member.client.ClientTable;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import dev.quorate.sim.ThreeMembersTestBase;
import dev.quorate.sim.client.ClientHistory;
import dev.quorate.sim.client.ClientOptions;
import dev.quorate.sim.client.SimClient;
import dev.quorate.sim.member.SimMember;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Test;

class CutOffScenarioTest extends ThreeMembersTestBase {
    private static final int TIMEOUT_MS = 5_000;
    /** After the cut, which is at most one timeout away, and before the scenario ends. */
    private static final long DURING_CUT_NS = 9_000_000_000L;

    CutOffScenarioTest() {
        super(500);
    }

    /** Flow control can evict a client of a healthy member, which then tries any member. */
    @Test
    void cutOffMemberMayRefuseTheClientOfAnother() {
        SimMember victim = member(RoleName.FOLLOWING);
        SimClient other = clientOf(member(RoleName.LEADING));

        run(List.of(clientOf(victim), other), () -> {
            other.behaveLikeIdleJavaClient(false);
            other.stickTo(victim.process());
        });

        assertThat(other.dropped()).isPositive();
    }

    @Test
    void healthyMemberMustKeepItsClients() {
        SimMember leader = member(RoleName.LEADING);
        List<SimClient> clients = List.of(clientOf(member(RoleName.FOLLOWING)), clientOf(leader));

        assertThatThrownBy(() -> run(
                        clients,
                        () -> ((ClientTable)
                                        Objects.requireNonNull(leader.process()).clients())
                                .rebalance(0)))
                .hasMessageContaining("disconnected a client");
    }

    private void run(List<SimClient> clients, Runnable duringCut) {
        scheduler.after(DURING_CUT_NS, duringCut);
        new CutOffScenario(context, members, clients, TIMEOUT_MS, random).run(false);
    }

    private SimClient clientOf(SimMember member) {
        var options = new ClientOptions(3, 100_000_000, 1, TIMEOUT_MS, 3, 0.3, 0, 0, 0);
        var client = new SimClient(context, members, random.split(), options, member.id(), new ClientHistory());
        client.paused(true);
        client.stickTo(member.process());
        client.start();
        msUntil(() -> client.session() != 0);
        return client;
    }
}
