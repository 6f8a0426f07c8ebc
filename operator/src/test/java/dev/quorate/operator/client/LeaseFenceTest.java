package dev.quorate.operator.client;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.Test;

/** Tests that an operator may act only until its Lease term expires, even if a clock jumps or stops. */
class LeaseFenceTest {
    private Instant wall = Instant.parse("2026-01-01T00:00:00Z");
    private long monotonicNs = Long.MAX_VALUE - 1; // The clock's origin is arbitrary, so it may wrap.
    private final LeaseFence fence = new LeaseFence(LeaseTimes.DEFAULT, () -> wall, () -> monotonicNs);

    private void pass(long wallSeconds, long monotonicSeconds) {
        wall = wall.plusSeconds(wallSeconds);
        monotonicNs += Duration.ofSeconds(monotonicSeconds).toNanos();
    }

    @Test
    void standbyMayNotActAndHasLostNothing() {
        pass(100, 100);
        assertThat(fence.isOpen()).isFalse();
        assertThat(fence.isClosed()).isFalse();
    }

    @Test
    void eachRenewalExtendsTheTerm() {
        for (int i = 0; i < 3; i++) {
            fence.onRenewed(wall);
            pass(9, 9);
            assertThat(fence.isOpen()).isTrue();
        }
    }

    @Test
    void termCountsFromTheRenewTimeAndNotFromTheResponse() {
        fence.onRenewed(wall.minusSeconds(7));
        pass(0, 2);
        assertThat(fence.isOpen()).isTrue();
        pass(0, 1);
        assertThat(fence.isClosed()).isTrue();
    }

    @Test
    void wallClockThatIsSetBackDoesNotExtendTheTerm() {
        fence.onRenewed(wall.plusSeconds(3600));
        pass(-3600, 10);
        assertThat(fence.isClosed()).isTrue();
    }

    @Test
    void suspendedMachineLosesItsTerm() {
        fence.onRenewed(wall);
        pass(10, 0);
        assertThat(fence.isClosed()).isTrue();
    }

    @Test
    void lateRenewalDoesNotReopenTheFence() {
        fence.onRenewed(wall);
        pass(10, 10);
        fence.onRenewed(wall);
        assertThat(fence.isOpen()).isFalse();
    }
}
