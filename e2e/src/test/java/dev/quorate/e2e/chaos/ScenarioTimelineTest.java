package dev.quorate.e2e.chaos;

import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sim.history.Call;
import dev.quorate.sim.history.Op;
import dev.quorate.sim.history.Result;
import dev.quorate.testkit.Durations.Comparison;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests that {@link ScenarioTimeline} reports scenarios whose writes pause too long or are too slow. */
@Tag("smoke")
class ScenarioTimelineTest {
    private final AtomicLong nowNs = new AtomicLong();
    private final ScenarioTimeline scenarios = new ScenarioTimeline(nowNs::get);
    private final List<Op> ops = new ArrayList<>();

    @Test
    void oneGapJustAboveTheLimitMissesNothing() {
        calmWrite(2);
        restart("first", 5, 999, 999);
        restart("second", 5, 100, 1100);
        restart("third", 99, 100);
        assertThat(missed()).isEmpty();
    }

    @Test
    void usualGapAboveTheLimitIsMissed() {
        calmWrite(2);
        restart("first", 5, 100, 1100);
        restart("the gap comes before the first write", 5, 1100, 100);
        restart("third", 5, 100);
        assertThat(missed()).containsExactly("longest gaps");
    }

    @Test
    void oneGapOfSeveralSecondsIsMissed() {
        calmWrite(2);
        restart("first", 5, 100);
        restart("second", 5, 100, 3100);
        restart("third", 5, 100);
        assertThat(missed()).containsExactly("longest gap: second");
    }

    @Test
    void slowWritesAreMissedWithoutAGap() {
        calmWrite(2);
        restart("first", 150, 200, 200, 200);
        assertThat(missed()).containsExactly("write: first");
    }

    @Test
    void busyMachineRaisesTheLimits() {
        calmWrite(60);
        restart("first", 150, 200, 1500);
        assertThat(missed()).isEmpty();
    }

    private void calmWrite(long tookMs) {
        write(tookMs, tookMs);
        nowNs.incrementAndGet();
    }

    /** A scenario with a limit of one second. A write that took {@code tookMs} ends each gap. */
    private void restart(String what, long tookMs, long... gapsMs) {
        scenarios.add(what, Duration.ofSeconds(1), () -> LongStream.of(gapsMs).forEach(gapMs -> write(tookMs, gapMs)));
        nowNs.incrementAndGet();
    }

    private void write(long tookMs, long afterMs) {
        long doneNs = nowNs.addAndGet(MILLISECONDS.toNanos(afterMs));
        ops.add(new Op(
                1,
                ops.size(),
                doneNs - MILLISECONDS.toNanos(tookMs),
                new Call.Delete("/a", -1),
                new Op.Done(doneNs, ops.size(), 0, Result.NONE)));
    }

    private List<String> missed() {
        return scenarios.durations(ops).stream()
                .filter(Comparison::isMissed)
                .map(Comparison::what)
                .toList();
    }
}
