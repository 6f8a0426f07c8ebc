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

/** When the log of a leader, the first of three voters, counts as slow. */
class SlowDiskTest {
    private static final Configuration MEMBERS = Configuration.initial(
            IntStream.rangeClosed(1, 3).mapToObj(id -> new ConfigMember(id, 10 + id, true, "")).toList());

    private final SlowDiskDetector disk = new SlowDiskDetector();
    private long nowMs = 1_000_000;
    private long zxid;

    /** What the leader sees when member 2 has everything up to there, and 3, if it is present, nothing. */
    private static PeerView view(long acked, boolean both) {
        LearnerView quick = new LearnerView(2, 12, 1, true, true, true, acked);
        LearnerView other = new LearnerView(3, 13, 1, true, true, true, 0);
        return new PeerView(RoleName.LEADING, 1, 1, 0, true, 0, 0, 0, both ? List.of(quick, other) : List.of(quick), 1,
                MEMBERS, null);
    }

    /**
     * Appends one after the other, each durable after so long; whether the disk was called slow at some tick of 10 ms.
     */
    private boolean appends(int count, long tookMs, long otherTookMs) {
        boolean told = false;
        for (int i = 0; i < count; i++) {
            disk.onAppendStarted(++zxid, nowMs);
            for (long waited = 0; waited < tookMs; waited += 10) {
                nowMs += Math.min(10, tookMs - waited);
                told |= disk.shouldHandOver(view(waited >= otherTookMs ? zxid : zxid - 1, true), false, nowMs);
            }
            disk.onDurable(zxid, nowMs);
        }
        return told;
    }

    private boolean appends(int count, long tookMs) {
        return appends(count, tookMs, 0);
    }

    @Test
    void aDiskThatIsAsSlowAsEverIsNotSlow() {
        assertThat(appends(1000, 50)).isFalse();
        assertThat(appends(100, 400)).as("eight times").isFalse();
    }

    @Test
    void aDiskThatStandsStillIsSlowAfterASecond() {
        appends(500, 1);
        assertThat(appends(1, 990)).isFalse();
        assertThat(appends(1, 1010)).isTrue();
    }

    @Test
    void aDiskThatIsFarSlowerThanItWasIsSlowAfterASecond() {
        appends(500, 1);
        assertThat(appends(6, 150)).isFalse();
        assertThat(appends(2, 150)).isTrue();
    }

    @Test
    void aLogThatIsReadForALearnerIsNotSlow() {
        appends(500, 1);
        assertThat(appends(6, 150)).isFalse();
        assertThat(disk.shouldHandOver(view(zxid, true), true, nowMs)).isFalse();
        assertThat(appends(6, 150)).as("a second begins when nobody reads any more").isFalse();
        assertThat(appends(2, 150)).isTrue();
    }

    @Test
    void aDiskThatStandsStillIsSlowWhoeverReadsIt() {
        appends(500, 1);
        disk.onAppendStarted(++zxid, nowMs);
        for (long waitedMs = 0; waitedMs < 10_900; waitedMs += 10) {
            assertThat(disk.shouldHandOver(view(zxid, true), true, nowMs += 10)).isFalse();
        }
        nowMs += 200;
        assertThat(disk.shouldHandOver(view(zxid, true), true, nowMs)).isTrue();
    }

    @Test
    void oneQuickAppendInBetweenMeansThatItIsNotSlow() {
        appends(500, 1);
        for (int i = 0; i < 20; i++) {
            assertThat(appends(6, 150)).isFalse();
            appends(1, 5);
        }
    }

    @Test
    void whatTakesNoTimeThatMattersIsNotSlow() {
        appends(500, 0);
        assertThat(appends(100, 90)).isFalse();
    }

    @Test
    void aDiskIsSlowOnlyComparedWithAnother() {
        appends(500, 1);
        assertThat(appends(3, 2000, Long.MAX_VALUE)).isFalse();
        assertThat(appends(3, 2000, 200)).as("all disks got slower").isFalse();
        assertThat(appends(1, 2000, 100)).isTrue();
    }

    @Test
    void aDiskOfWhichNothingElseIsKnownIsNotSlow() {
        assertThat(appends(30, 400)).isFalse();
        assertThat(appends(1, 2000)).isFalse();
        assertThat(appends(1, 6000)).isTrue();
    }

    /** Without a third voter every commit waits for this disk, whoever leads: a leader that goes is only missed. */
    @Test
    void aSlowDiskThatIsNeededForAQuorumIsNoReasonToLeave() {
        appends(500, 1);
        disk.onAppendStarted(++zxid, nowMs);
        for (long waitedMs = 0; waitedMs < 20_000; waitedMs += 10) {
            assertThat(disk.shouldHandOver(view(zxid, false), false, nowMs += 10)).isFalse();
        }
        assertThat(disk.shouldHandOver(view(zxid, true), false, nowMs)).as("as soon as the third voter is here").isTrue();
    }

    @Test
    void itIsSaidOnceAMinute() {
        appends(500, 1);
        assertThat(appends(1, 2000)).isTrue();
        assertThat(appends(28, 2000)).isFalse();
        nowMs += 10_000;
        assertThat(appends(1, 2000)).isTrue();
    }

    @Test
    void aDiskThatStaysSlowIsTheUsualOne() {
        appends(500, 1);
        assertThat(appends(20, 150)).isTrue();
        appends(400, 150);
        assertThat(appends(100, 200)).isFalse();
    }

    @Test
    void whatARoleAskedForEndsWithIt() {
        appends(500, 1);
        disk.onAppendStarted(++zxid, nowMs);
        disk.reset();
        nowMs += 5000;
        assertThat(disk.shouldHandOver(view(zxid, true), false, nowMs)).isFalse();
    }
}
