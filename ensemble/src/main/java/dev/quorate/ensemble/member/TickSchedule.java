package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.zab.Deadline;

/**
 * Decides when a member ticks, for the {@link Loop} and for the simulator.
 *
 * <p>Ticks are at least one interval apart. A batch begins with a tick if the member's deadline has passed, so an input
 * never meets an outdated timeout. Without inputs, the loop sleeps until that deadline.
 */
public final class TickSchedule {
    /** With more batches in an interval, the member gets every tick, and is not asked for its deadline. */
    static final int MAX_QUIET_BATCHES = 16;

    /**
     * After this many intervals without a tick, a batch begins with one even before the deadline. Work that may leave
     * early then needs no wake-up of its own. This is less than a heartbeat, and more than most pauses between writes.
     */
    static final int EARLY_TICK_INTERVALS = 8;

    private final Loop.Handler member;
    private final Clock clock;
    private final long intervalMs;
    private long earliestTickMs;
    private long lastTickMs;
    private long deadlineMs = Deadline.NOW;
    private int batchesSinceTick;
    private boolean wasBusy;

    public TickSchedule(Loop.Handler member, Clock clock, long intervalMs) {
        this.member = member;
        this.clock = clock;
        this.intervalMs = intervalMs;
        this.earliestTickMs = clock.monotonicMs();
    }

    boolean isTickDue() {
        return clock.monotonicMs() >= earliestTickMs;
    }

    /**
     * Call this before the inputs of a batch, so that the member notices a process pause before it handles what arrived
     * during it. Returns whether the member has ticked.
     */
    public boolean tickIfDue() {
        long nowMs = clock.monotonicMs();
        if (nowMs < earliestTickMs) {
            return false;
        }
        earliestTickMs = nowMs + intervalMs;
        wasBusy = batchesSinceTick > MAX_QUIET_BATCHES;
        batchesSinceTick = 0;
        if (nowMs < deadlineMs && nowMs - lastTickMs < EARLY_TICK_INTERVALS * intervalMs) {
            return false;
        }
        lastTickMs = nowMs;
        member.tick();
        return true;
    }

    /** Ends a batch, and returns when the next one must run at the latest. Under load, that changes only with a tick. */
    public long endBatch() {
        member.endBatch();
        boolean busy = ++batchesSinceTick > MAX_QUIET_BATCHES || wasBusy;
        deadlineMs = busy ? Deadline.NOW : member.nextTickMs();
        return Math.max(earliestTickMs, deadlineMs);
    }
}
