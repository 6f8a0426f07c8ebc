package dev.quorate.ensemble.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.Deadline;
import org.junit.jupiter.api.Test;

/** Tests when a member ticks, and how long its loop may sleep. */
class TickScheduleTest {
    private static final long INTERVAL_MS = 10;

    private final ManualClock clock = new ManualClock();
    private long deadlineMs = clock.nowMs + 1_000;
    private int ticks;
    private int questions;

    private final TickSchedule schedule = new TickSchedule(
            new Loop.Handler() {
                @Override
                public void tick() {
                    ticks++;
                }

                @Override
                public long nextTickMs() {
                    questions++;
                    return deadlineMs;
                }

                @Override
                public void endBatch() {}
            },
            clock,
            INTERVAL_MS);

    private long batch() {
        schedule.tickIfDue();
        return schedule.endBatch();
    }

    @Test
    void loopSleepsUntilTheDeadline() {
        assertThat(batch()).isEqualTo(deadlineMs);
    }

    @Test
    void workInProgressGetsOneTickAnInterval() {
        deadlineMs = Deadline.NOW;
        long wakeMs = batch();
        assertThat(wakeMs).isEqualTo(clock.nowMs + INTERVAL_MS);
        clock.nowMs = wakeMs - 1;
        assertThat(batch()).isEqualTo(wakeMs);
        assertThat(ticks).isEqualTo(1);
    }

    @Test
    void inputAtTheDeadlineIsPrecededByATick() {
        deadlineMs = clock.nowMs + 2 * INTERVAL_MS;
        batch();
        clock.nowMs = deadlineMs;
        assertThat(schedule.tickIfDue()).isTrue();
    }

    @Test
    void inputBeforeTheDeadlineIsPrecededByATickOnlyAfterALongPause() {
        batch();
        clock.nowMs += TickSchedule.EARLY_TICK_INTERVALS * INTERVAL_MS - 1;
        batch();
        assertThat(ticks).isEqualTo(1);
        clock.nowMs += INTERVAL_MS;
        assertThat(schedule.tickIfDue()).isTrue();
    }

    @Test
    void workThatEndsWithinAnIntervalCausesNoTick() {
        batch();
        long idleDeadlineMs = deadlineMs;
        clock.nowMs += 3 * INTERVAL_MS;
        deadlineMs = Deadline.NOW;
        assertThat(batch()).isEqualTo(clock.nowMs + INTERVAL_MS);
        clock.nowMs++;
        deadlineMs = idleDeadlineMs;
        assertThat(batch()).isEqualTo(idleDeadlineMs);
        assertThat(ticks).isEqualTo(1);
    }

    @Test
    void busyMemberIsNotAskedForItsDeadlineUntilTheLoadEnds() {
        for (int interval = 0; interval < 5; interval++) {
            for (int i = 0; i < 100; i++) {
                batch();
            }
            assertThat(batch()).isEqualTo(clock.nowMs + INTERVAL_MS);
            clock.nowMs += INTERVAL_MS;
        }
        assertThat(questions).isEqualTo(TickSchedule.MAX_QUIET_BATCHES);
        clock.nowMs = batch();
        assertThat(batch()).isEqualTo(deadlineMs);
    }
}
