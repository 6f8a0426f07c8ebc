package dev.quorate.ensemble.logging;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Repeated log lines are suppressed and counted, separately for each key. */
class RateLimitedLogTest {
    private final RecordingLogger logger = new RecordingLogger();
    private final RateLimitedLog log = new RateLimitedLog(logger, 1000);

    @Test
    void nextLineAfterTheIntervalReportsTheSuppressedCount() {
        for (long nowMs : new long[] {-500, 0, 499, 500, 1500}) {
            log.warn(nowMs, "cause", "At {}", nowMs);
        }
        assertThat(logger.lines())
                .containsExactly("WARN At -500", "WARN At 500 (similar messages suppressed: 2)", "WARN At 1500");
    }

    @Test
    void noisyKeyDoesNotHideAnotherKey() {
        log.warn(0, "noisy", "First");
        log.warn(1, "noisy", "Second");
        log.info(2, "quiet", "Third");
        assertThat(logger.lines()).containsExactly("WARN First", "INFO Third");
    }

    @Test
    void leastRecentlyUsedKeyIsDroppedWhenTheTableIsFull() {
        log.warn(0, "idle", "Idle");
        for (int key = 0; key < RateLimitedLog.MAX_KEYS; key++) {
            log.warn(0, "busy", "Busy");
            log.warn(0, key, "Other");
        }
        log.warn(0, "idle", "Idle");
        assertThat(logger.lines()).containsOnlyOnce("WARN Busy").endsWith("WARN Idle");
    }
}
