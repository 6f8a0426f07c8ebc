package dev.quorate.e2e.rig;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The rules of the verdict, at their limits. */
@Tag("smoke")
class FindingTest {
    private static final Experience CLEAN = new Experience(10, 0, 0, 0, 500);

    @ParameterizedTest
    @CsvSource({
        "0,0,0,2000,25000,[]",
        "1,0,0,0,0,[ERROR]",
        "0,1,0,0,0,[DISCONNECT]",
        "0,0,1,0,0,[EXPIRY]",
        "0,0,0,2001,0,[WAIT]",
        "0,0,0,0,25001,[LOCK]"
    })
    void findsWhatZooKeeperDoesNotDo(
            int errors, int disconnects, int expiries, long waitMs, long lockMs, String kinds) {
        var ours = outcome(lockMs, new Experience(10, errors, disconnects, expiries, waitMs));
        assertThat(Finding.compare(ours, outcome(20_000, CLEAN), Reference.ZOOKEEPER).stream()
                        .map(Finding::kind)
                        .toList())
                .hasToString(kinds);
        assertThat(Finding.compare(ours, ours, Reference.ZOOKEEPER)).isEmpty();
    }

    @Test
    void harmToAnotherClientOfZooKeeperIsNoExcuse() {
        var disconnected = new Experience(10, 0, 1, 0, 500);
        assertThat(Finding.compare(
                        outcome(0, CLEAN, disconnected), outcome(0, disconnected, CLEAN), Reference.ZOOKEEPER))
                .containsExactly(new Finding(Finding.Kind.DISCONNECT, 1));
    }

    @Test
    void waitOutlastsErrorsAndIncludesUnansweredRequests() {
        var session = new SessionRecord(text -> {});
        session.started(100);
        session.failed(new IOException());
        session.started(3_000);
        session.succeeded(3_000, 3_100);
        assertThat(session.until(9_000)).isEqualTo(new Experience(1, 1, 0, 0, 3_000));
        session.started(10_000);
        assertThat(session.until(15_000).longestWaitMs()).isEqualTo(5_000);
    }

    private static Outcome outcome(long lockMs, Experience... probes) {
        return new Outcome(List.of(probes), Map.of(Outcome.Milestone.LOCK_FREE, lockMs), List.of(), List.of());
    }
}
