package dev.quorate.ensemble.member.session;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.logging.RecordingLogger;
import org.junit.jupiter.api.Test;

/** Tests how expired sessions are summarized in the log. */
class SessionExpiryLogTest {
    private final RecordingLogger log = new RecordingLogger();
    private final SessionExpiryLog expiries = new SessionExpiryLog(log);

    @Test
    void massExpiryIsSummarizedAtTheEndOfTheWindow() {
        for (long sessionId = 1; sessionId <= 5000; sessionId++) {
            expiries.onExpiring(sessionId, 4000, 100);
        }
        expiries.tick(99 + SessionExpiryLog.WINDOW_MS);
        assertThat(log.lines()).hasSize(SessionExpiryLog.MAX_LINES_PER_WINDOW);
        expiries.tick(100 + SessionExpiryLog.WINDOW_MS);
        expiries.onExpiring(0xabc, 6000, 20_000);
        expiries.tick(60_000);
        assertThat(log.lines())
                .hasSize(SessionExpiryLog.MAX_LINES_PER_WINDOW + 2)
                .endsWith(
                        "INFO Expired 4990 more sessions in the last 10000 ms",
                        "INFO Expiring session 0xabc: timeout of 6000 ms exceeded");
    }
}
