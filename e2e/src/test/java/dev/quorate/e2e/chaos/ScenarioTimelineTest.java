package dev.quorate.e2e.chaos;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.sim.history.Call;
import dev.quorate.sim.history.Op;
import dev.quorate.sim.history.Result;
import java.time.Duration;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that {@link ScenarioTimeline} fails a scenario whose writes pause too long or are too slow. */
@Tag("smoke")
class ScenarioTimelineTest {
    @Test
    void steadyWritesPass() {
        assertThatCode(() -> check(99, 999, 1998)).doesNotThrowAnyException();
    }

    @Test
    void gapBetweenWritesFails() {
        assertThatThrownBy(() -> check(5, 100, 1200)).hasMessageContaining("longest gap: a restart");
    }

    @Test
    void gapBeforeTheFirstWriteFails() {
        assertThatThrownBy(() -> check(5, 1100, 1200)).hasMessageContaining("longest gap: a restart");
    }

    @Test
    void slowWritesFailWithoutAGap() {
        assertThatThrownBy(() -> check(150, 200, 400, 600)).hasMessageContaining("median write: a restart");
    }

    /** Checks a scenario that starts at 0 and allows a gap of one second. Each write takes {@code tookMs}. */
    private static void check(long tookMs, long... doneMs) {
        var nowNs = new AtomicLong();
        var scenarios = new ScenarioTimeline(nowNs::get);
        scenarios.add("a restart", Duration.ofSeconds(1), () -> nowNs.set(MILLISECONDS.toNanos(2000)));
        scenarios.checkGaps(LongStream.of(doneMs)
                .mapToObj(ms -> new Op(
                        1,
                        ms,
                        MILLISECONDS.toNanos(ms - tookMs),
                        new Call.Delete("/a", -1),
                        new Op.Done(MILLISECONDS.toNanos(ms), ms, 0, Result.NONE)))
                .toList());
    }
}
