package dev.quorate.ensemble.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class SilenceToleranceTest {
    private final SilenceTolerance tolerance = new SilenceTolerance(15_000);
    private long nowMs;

    @Test
    void toleratesTwiceTheLastSilence() {
        assertThat(periodsBeyondTolerance(3)).isEqualTo(3);
        assertThat(periodsBeyondTolerance(7)).isEqualTo(1);
        assertThat(periodsBeyondTolerance(1)).isZero();
        assertThat(periodsBeyondTolerance(3)).isEqualTo(1);
    }

    @Test
    void forgetsAnOldSilence() {
        periodsBeyondTolerance(3);
        nowMs += 15_000;
        assertThat(periodsBeyondTolerance(2)).isEqualTo(2);
    }

    private int periodsBeyondTolerance(int silentPeriods) {
        int beyond = 0;
        for (int i = 0; i < silentPeriods; i++) {
            nowMs += 1_000;
            beyond += tolerance.onSilence(nowMs) ? 1 : 0;
        }
        tolerance.onSilenceEnded(nowMs);
        return beyond;
    }
}
