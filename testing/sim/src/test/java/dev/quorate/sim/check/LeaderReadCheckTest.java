package dev.quorate.sim.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import dev.quorate.sim.ThreeMembersTestBase;
import dev.quorate.sim.member.SimMember;
import org.junit.jupiter.api.Test;

/** In both cases, other members commit a write of the leader's epoch without its knowledge. */
class LeaderReadCheckTest extends ThreeMembersTestBase {
    LeaderReadCheckTest() {
        super(1_000);
    }

    @Test
    void leaderMustShowWhatItsFollowerHasCommitted() {
        SimMember leader = member(RoleName.LEADING);
        writeWithoutAcknowledgments(leader);

        assertThatThrownBy(() -> answerWrongly(leader)).hasMessageContaining("stale read");
    }

    @Test
    void deposedLeaderNeedNotShowWhatItsSuccessorHasCommitted() {
        SimMember leader = member(RoleName.LEADING);
        leader.stallLog(scheduler.nowNs() + 5_000_000_000L);
        writeWithoutAcknowledgments(leader);
        members.forEach(peer -> context.network().reset(leader.id(), peer.id()));

        assertThatCode(() -> answerWrongly(leader)).doesNotThrowAnyException();
    }

    private void writeWithoutAcknowledgments(SimMember leader) {
        members.forEach(peer -> context.network().block(peer.id(), leader.id()));
        leader.submit(new Command.SetData("/", null, -1), (_, _) -> {});
        pass(20);
    }

    private void answerWrongly(SimMember leader) {
        long appliedZxid = status(leader).tree().appliedZxid();
        msUntil(() -> context.invariants().lastCommitted() > appliedZxid);
        assertThat(leader.isInSync()).isTrue();
        LeaderReadCheck check = context.invariants().leaderReads();
        check.onRead(status(leader), this, 1, new Request.Exists("/", false), 1_000);
        check.onReply(leader.id(), this, 1, appliedZxid, Response.Done.DONE, () -> status(leader));
    }
}
