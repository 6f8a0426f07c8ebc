package dev.quorate.ensemble.member.session;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests session deadlines. */
class SessionExpiryTrackerTest {
    private final SessionExpiryTracker tracker = new SessionExpiryTracker((_, _) -> true, 100);

    @Test
    void idleSessionExpiresAfterItsFullTimeout() {
        tracker.add(1, 4000, 10_000);
        assertThat(tracker.pollExpired(13_999)).isEmpty();
        assertThat(tracker.pollExpired(14_000)).containsExactly(1L);
    }

    @Test
    void touchRestartsTheTimeout() {
        tracker.add(1, 4000, 10_000);
        tracker.touch(1, 13_000);
        assertThat(tracker.pollExpired(16_999)).isEmpty();
        assertThat(tracker.pollExpired(17_000)).containsExactly(1L);
    }

    @Test
    void lateReportOfAnEarlierTouchDoesNotShortenTheDeadline() {
        tracker.add(1, 4000, 10_000);
        tracker.touch(1, 13_000);
        tracker.touch(1, 12_000);
        assertThat(tracker.pollExpired(16_999)).isEmpty();
    }

    @Test
    void closedSessionDoesNotExpire() {
        tracker.add(1, 4000, 10_000);
        tracker.remove(1);
        assertThat(tracker.pollExpired(20_000)).isEmpty();
    }

    @Test
    void expiredSessionIsReturnedOncePerTimeout() {
        tracker.add(1, 4000, 10_000);
        assertThat(tracker.pollExpired(14_000)).hasSize(1);
        assertThat(tracker.pollExpired(17_999)).isEmpty();
        assertThat(tracker.pollExpired(18_000)).hasSize(1);
    }

    @Test
    void nothingExpiresForAFullTimeoutAfterALeaderPause() {
        tracker.add(1, 4000, 10_000);
        tracker.add(2, 6000, 10_000);
        tracker.postponeNearExpiries(50_000, 60_000);
        assertThat(tracker.pollExpired(63_999)).isEmpty();
        assertThat(tracker.pollExpired(64_000)).containsExactly(1L);
        assertThat(tracker.pollExpired(66_000)).containsExactly(2L);
    }
}
