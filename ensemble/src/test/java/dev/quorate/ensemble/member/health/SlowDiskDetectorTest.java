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

/** Tests when the disk of the leader, member 1 of three voters, counts as slow. */
class SlowDiskDetectorTest {
    private static final Configuration MEMBERS = Configuration.initial(IntStream.rangeClosed(1, 3)
            .mapToObj(id -> new ConfigMember(id, 10 + id, true, ""))
            .toList());

    private final SlowDiskDetector disk = new SlowDiskDetector();
    private long nowMs = 1_000_000;
    private long zxid;

    /** Returns a view in which member 2 has acknowledged {@code acked}, and member 3, if connected, nothing. */
    private static PeerView view(long acked, boolean both) {
        LearnerView quick = new LearnerView(2, 12, 1, true, true, true, acked);
        LearnerView other = new LearnerView(3, 13, 1, true, true, true, 0);
        return new PeerView(
                RoleName.LEADING,
                1,
                1,
                0,
                true,
                true,
                0,
                0,
                0,
                both ? List.of(quick, other) : List.of(quick),
                1,
                0,
                MEMBERS,
                null);
    }

    /** Performs sequential appends with a tick every 10 ms, and returns whether any tick reported a slow disk. */
    private boolean appends(int count, long latencyMs, long otherLatencyMs) {
        boolean reported = false;
        for (int i = 0; i < count; i++) {
            disk.onAppendStarted(++zxid, nowMs);
            for (long waited = 0; waited < latencyMs; waited += 10) {
                nowMs += Math.min(10, latencyMs - waited);
                reported |= disk.shouldHandOver(view(waited >= otherLatencyMs ? zxid : zxid - 1, true), false, nowMs);
            }
            disk.onDurable(zxid, nowMs);
        }
        return reported;
    }

    private boolean appends(int count, long latencyMs) {
        return appends(count, latencyMs, 0);
    }

    @Test
    void latencyBelowTenTimesTheBaselineIsNotSlow() {
        assertThat(appends(1000, 50)).isFalse();
        assertThat(appends(100, 400)).as("eight times").isFalse();
    }

    @Test
    void stalledDiskIsSlowAfterASecond() {
        appends(500, 1);
        assertThat(appends(1, 990)).isFalse();
        assertThat(appends(1, 1010)).isTrue();
    }

    @Test
    void latencyFarAboveTheBaselineIsSlowAfterASecond() {
        appends(500, 1);
        assertThat(appends(6, 150)).isFalse();
        assertThat(appends(2, 150)).isTrue();
    }

    @Test
    void diskIsSuspectUntilItHasBeenFastForAnHourAlthoughTheBaselineAdapts() {
        appends(500, 1);
        assertThat(disk.isSuspect(nowMs)).isFalse();
        assertThat(appends(8, 150)).isTrue();
        disk.reset();

        appends(30_000, 150, 150);
        assertThat(disk.isSuspect(nowMs + 3_599_000))
                .as("after 75 slow minutes")
                .isTrue();

        long fastSinceMs = nowMs;
        nowMs += 60_000;
        appends(10, 1);
        appends(1, 150);
        assertThat(disk.isSuspect(fastSinceMs + 3_600_000))
                .as("one slow append does not count")
                .isFalse();
    }

    @Test
    void catchUpReadsExcuseSlowAppends() {
        appends(500, 1);
        assertThat(appends(6, 150)).isFalse();
        assertThat(disk.shouldHandOver(view(zxid, true), true, nowMs)).isFalse();
        assertThat(appends(6, 150)).as("the second starts when the reads end").isFalse();
        assertThat(appends(2, 150)).isTrue();
    }

    @Test
    void stalledDiskIsSlowDespiteCatchUpReads() {
        appends(500, 1);
        disk.onAppendStarted(++zxid, nowMs);
        for (long waitedMs = 0; waitedMs < 10_900; waitedMs += 10) {
            assertThat(disk.shouldHandOver(view(zxid, true), true, nowMs += 10)).isFalse();
        }
        nowMs += 200;
        assertThat(disk.shouldHandOver(view(zxid, true), true, nowMs)).isTrue();
    }

    @Test
    void oneFastAppendRestartsTheDetection() {
        appends(500, 1);
        for (int i = 0; i < 20; i++) {
            assertThat(appends(6, 150)).isFalse();
            appends(1, 5);
        }
    }

    @Test
    void latencyBelowTheFloorIsNotSlow() {
        appends(500, 0);
        assertThat(appends(100, 90)).isFalse();
    }

    @Test
    void diskIsSlowOnlyComparedWithAnotherVoter() {
        appends(500, 1);
        assertThat(appends(3, 2000, Long.MAX_VALUE)).isFalse();
        assertThat(appends(3, 2000, 200)).as("all disks got slower").isFalse();
        assertThat(appends(1, 2000, 100)).isTrue();
    }

    @Test
    void firstSamplesSetTheBaseline() {
        assertThat(appends(30, 400)).isFalse();
        assertThat(appends(1, 2000)).isFalse();
        assertThat(appends(1, 6000)).isTrue();
    }

    /**
     * Without the third voter, every commit waits for this disk under any leader, so a hand-over only adds downtime.
     */
    @Test
    void slowDiskThatEveryQuorumNeedsCausesNoHandOver() {
        appends(500, 1);
        disk.onAppendStarted(++zxid, nowMs);
        for (long waitedMs = 0; waitedMs < 20_000; waitedMs += 10) {
            assertThat(disk.shouldHandOver(view(zxid, false), false, nowMs += 10))
                    .isFalse();
        }
        assertThat(disk.shouldHandOver(view(zxid, true), false, nowMs))
                .as("member 3 connected")
                .isTrue();
    }

    @Test
    void slowDiskIsReportedOncePerMinute() {
        appends(500, 1);
        assertThat(appends(1, 2000)).isTrue();
        assertThat(appends(28, 2000)).isFalse();
        nowMs += 10_000;
        assertThat(appends(1, 2000)).isTrue();
    }

    @Test
    void persistentSlownessBecomesTheBaseline() {
        appends(500, 1);
        assertThat(appends(20, 150)).isTrue();
        appends(400, 150);
        assertThat(appends(100, 200)).isFalse();
    }

    @Test
    void resetDropsPendingAppends() {
        appends(500, 1);
        disk.onAppendStarted(++zxid, nowMs);
        disk.reset();
        nowMs += 5000;
        assertThat(disk.shouldHandOver(view(zxid, true), false, nowMs)).isFalse();
    }
}
