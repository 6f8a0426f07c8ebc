package dev.quorate.ensemble.member.leader;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SessionExpiryTrackerTest {
    private final SessionExpiryTracker clock = new SessionExpiryTracker();

    @Test
    void aSilentSessionExpiresAfterItsFullTimeout() {
        clock.add(1, 4000, 10_000);
        assertThat(clock.pollExpired(13_999)).isEmpty();
        assertThat(clock.pollExpired(14_000)).containsExactly(1L);
    }

    @Test
    void aTouchGivesTheFullTimeoutAgain() {
        clock.add(1, 4000, 10_000);
        clock.touch(1, 13_000);
        assertThat(clock.pollExpired(16_999)).isEmpty();
        assertThat(clock.pollExpired(17_000)).containsExactly(1L);
    }

    @Test
    void aLateReportOfAnEarlierTouchTakesNothingBack() {
        clock.add(1, 4000, 10_000);
        clock.touch(1, 13_000);
        clock.touch(1, 12_000);
        assertThat(clock.pollExpired(16_999)).isEmpty();
    }

    @Test
    void aClosedSessionDoesNotExpire() {
        clock.add(1, 4000, 10_000);
        clock.remove(1);
        assertThat(clock.pollExpired(20_000)).isEmpty();
    }

    @Test
    void anExpiredSessionIsNamedOnceATimeout() {
        clock.add(1, 4000, 10_000);
        assertThat(clock.pollExpired(14_000)).hasSize(1);
        assertThat(clock.pollExpired(17_999)).isEmpty();
        assertThat(clock.pollExpired(18_000)).hasSize(1);
    }

    @Test
    void afterAPauseOfTheLeaderNothingExpiresForAFullTimeout() {
        clock.add(1, 4000, 10_000);
        clock.add(2, 6000, 10_000);
        clock.touchAll(60_000);
        assertThat(clock.pollExpired(63_999)).isEmpty();
        assertThat(clock.pollExpired(64_000)).containsExactly(1L);
        assertThat(clock.pollExpired(66_000)).containsExactly(2L);
    }
}
