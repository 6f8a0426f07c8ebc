package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.port.Clock;

/**
 * Decides when a member ticks, for the {@link Loop} and for the simulator.
 *
 * <p>Ticks are at least one interval apart. Every batch begins with a tick if that interval has passed, so an input
 * never meets an outdated timeout. Without inputs, the loop sleeps until the member's next deadline.
 */
public final class TickSchedule {
    /** With more batches in an interval, the member gets every tick, and is not asked for its deadline. */
    static final int MAX_QUIET_BATCHES = 16;

    private final Loop.Handler member;
    private final Clock clock;
    private final long intervalMs;
    private long earliestTickMs;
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
        member.tick();
        return true;
    }

    /** Ends a batch, and returns when the next one must run at the latest. Under load, that changes only with a tick. */
    public long endBatch() {
        member.endBatch();
        boolean busy = ++batchesSinceTick > MAX_QUIET_BATCHES || wasBusy;
        return busy ? earliestTickMs : Math.max(earliestTickMs, member.nextTickMs());
    }
}
