package dev.quorate.sim.inject;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import dev.quorate.sim.ThreeMembersTestBase;
import dev.quorate.sim.member.SimMember;
import java.util.List;
import org.junit.jupiter.api.Test;

class SimEnsembleTest extends ThreeMembersTestBase {
    private static final long WINDOW_NS = 100_000_000;

    SimEnsembleTest() {
        super(1_000);
    }

    @Test
    void writeThatIsDurableButNotCommittedAtTheEndExtendsTheWait() {
        var ensemble = new SimEnsemble(context, members, List.of());
        SimMember leader = member(RoleName.LEADING);
        int extended = 0;
        for (long leadNs = 50_000; leadNs < 4_000_000; leadNs += 50_000) {
            long endNs = scheduler.nowNs() + WINDOW_NS;
            long before = newestDurableZxid();
            scheduler.at(endNs - leadNs, () -> leader.submit(new Command.Check("", Command.ANY_VERSION), (_, _) -> {}));

            ensemble.runUntilNoWriteFor(WINDOW_NS);

            if (newestDurableZxid() > before) {
                assertThat(scheduler.nowNs())
                        .as("a write %d ns before the end", leadNs)
                        .isGreaterThan(endNs);
                extended++;
            }
            pass(100);
        }
        assertThat(extended).isPositive();
    }

    private long newestDurableZxid() {
        return members.stream()
                .mapToLong(member -> context.invariants().ledger(member.id()).durableEnd())
                .max()
                .orElseThrow();
    }
}
