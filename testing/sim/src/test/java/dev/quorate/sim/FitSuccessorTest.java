package dev.quorate.sim;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import dev.quorate.sim.member.SimMember;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** A member's detectors reach the leader's choice of a successor. */
class FitSuccessorTest extends ThreeMembersTestBase {
    FitSuccessorTest() {
        super(1_000);
    }

    @Test
    void memberThatHasHandedOverForItsDiskIsChosenOnlyAsTheLastResort() {
        SimMember sick = member(RoleName.LEADING);
        sick.stallLog(scheduler.nowNs() + 3_000 * MS_NS);
        sick.submit(new Command.Check("/", Command.ANY_VERSION), (_, _) -> {});
        msUntil(() -> !sick.isLeader());
        assertPassedOver(sick, 5);

        members.stream()
                .filter(each -> each.id() != sick.id() && !each.isLeader())
                .forEach(each -> each.crash(false));
        pass(1_000);
        assertThat(handOver()).isSameAs(sick);
    }

    @Test
    void memberWithSlowLinksIsNotChosen() {
        assertPassedOver(member(RoleName.FOLLOWING), 450);
    }

    @Test
    void memberThatShutsDownIsNotChosen() {
        SimMember stopping = member(RoleName.FOLLOWING);
        Objects.requireNonNull(stopping.process()).beginShutdown();
        assertPassedOver(stopping, 5);
    }

    /** With a delay, it is often the member that the leader has heard last. */
    private void assertPassedOver(SimMember sick, int delayMs) {
        for (SimMember peer : members) {
            if (peer.id() != sick.id()) {
                context.network().slowDown(sick.id(), peer.id(), delayMs * MS_NS);
                context.network().reset(sick.id(), peer.id());
            }
        }
        pass(15_000);
        for (int i = 0; i < 12; i++) {
            pass(17L * i);
            assertThat(handOver()).isNotSameAs(sick);
        }
    }

    private SimMember handOver() {
        SimMember former =
                members.stream().filter(SimMember::isLeader).findFirst().orElseThrow();
        former.handOver();
        pass(3_000);
        assertThat(former.isLeader()).isFalse();
        return members.stream().filter(SimMember::isLeader).findFirst().orElseThrow();
    }
}
