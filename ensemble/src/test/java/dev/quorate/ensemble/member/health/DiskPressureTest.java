package dev.quorate.ensemble.member.health;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.ensemble.zab.PeerView;
import dev.quorate.ensemble.zab.PeerView.LearnerView;
import dev.quorate.ensemble.zab.PeerView.RoleName;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Tests the reaction to low disk space with three voters and one observer. Member 1 is the leader. */
class DiskPressureTest {
    private static final Configuration MEMBERS = Configuration.initial(IntStream.rangeClosed(1, 4)
            .mapToObj(id -> new ConfigMember(id, 10 + id, id < 4, ""))
            .toList());

    private final DiskPressure pressure = new DiskPressure(1, 11);

    private static PeerView view(int... inSync) {
        List<LearnerView> learners = IntStream.of(inSync)
                .mapToObj(id -> new LearnerView(id, 10 + id, 1, id < 4, true, true, 0))
                .toList();
        return new PeerView(RoleName.LEADING, 1, 1, 0, true, true, 0, 0, 0, learners, 1, 0, MEMBERS, null);
    }

    private boolean rejectsWith(int... inSync) {
        pressure.updateAsLeader(view(inSync));
        return pressure.isRejectingWrites();
    }

    @Test
    void writesAreAcceptedWhileAQuorumHasFreeSpace() {
        assertThat(rejectsWith(2, 3)).isFalse();
        pressure.onLearnerReport(2, true);
        assertThat(rejectsWith(2, 3)).isFalse();
        pressure.onLocalFreeSpace(5, true);
        assertThat(rejectsWith(2, 3)).isTrue();
        pressure.onLearnerReport(2, false);
        assertThat(rejectsWith(2, 3)).isFalse();
        pressure.onLearnerReport(4, true);
        pressure.onLocalFreeSpace(500, false);
        assertThat(rejectsWith(2, 3, 4)).as("an observer does not count").isFalse();
    }

    @Test
    void disconnectedVoterDoesNotCountAsHavingFreeSpace() {
        assertThat(rejectsWith(2)).as("no member is low on space").isFalse();
        pressure.onLearnerReport(2, true);
        assertThat(rejectsWith(2))
                .as("the quorum needs the member that is low on space")
                .isTrue();
        assertThat(rejectsWith(2, 3)).isFalse();
    }

    @Test
    void freeSpaceIsCheckedEverySecondUnlessTheMemberIsIdleAndHasEnough() {
        assertThat(pressure.isCheckDue(0)).isTrue();
        assertThat(pressure.isCheckDue(4_999)).isFalse();
        assertThat(pressure.isCheckDue(5_000)).isTrue();

        pressure.onAppend();
        assertThat(pressure.latestCheckMs()).isEqualTo(6_250);
        assertThat(pressure.isCheckDue(6_000)).isTrue();
        assertThat(pressure.isCheckDue(7_000)).isFalse();

        pressure.onLocalFreeSpace(5, true);
        assertThat(pressure.isCheckDue(7_000)).isTrue();
        assertThat(pressure.isCheckDue(8_000)).isTrue();
    }

    @Test
    void reportIsDroppedWhenTheLearnerDisconnects() {
        pressure.onLocalFreeSpace(5, true);
        pressure.onLearnerReport(2, true);
        assertThat(rejectsWith(2, 3)).isTrue();
        pressure.updateAsLeader(view(3));
        assertThat(rejectsWith(2, 3)).isFalse();
    }

    @Test
    void leaderLowOnSpaceHandsOverToAVoterWithSpaceOncePerInterval() {
        assertThat(pressure.shouldHandOver(view(2, 3), 0)).isFalse();
        pressure.onLocalFreeSpace(5, true);
        pressure.onLearnerReport(2, true);
        assertThat(pressure.shouldHandOver(view(2), 0)).isFalse();
        assertThat(pressure.shouldHandOver(view(2, 4), 0))
                .as("an observer does not lead")
                .isFalse();
        assertThat(pressure.shouldHandOver(view(3), 0))
                .as("every quorum needs the leader's disk")
                .isFalse();
        assertThat(pressure.unfitSuccessors(view(2)))
                .as("there is no better successor")
                .isEmpty();
        assertThat(pressure.shouldHandOver(view(2, 3), 0)).isTrue();
        assertThat(pressure.unfitSuccessors(view(2, 3))).containsExactly(2);
        assertThat(pressure.shouldHandOver(view(2, 3), 9_999)).isFalse();
        assertThat(pressure.shouldHandOver(view(2, 3), 10_000)).isTrue();
    }
}
