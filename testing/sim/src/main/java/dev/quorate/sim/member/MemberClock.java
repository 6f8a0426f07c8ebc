package dev.quorate.sim.member;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import java.util.List;

/** A member's clocks. The monotonic clock drifts, and the wall clock has a random offset that can change. */
final class MemberClock implements Clock {
    private static final long EPOCH_MS = 1_700_000_000_000L;
    private static final List<Long> ERRORS_MS = List.of(500L, 60_000L, 86_400_000L);

    private final Scheduler scheduler;
    private final SimRandom random;
    private final double rate;
    private final long offsetMs;
    private long wallOffsetMs;

    MemberClock(Scheduler scheduler, SimRandom random, double maxDrift) {
        this.scheduler = scheduler;
        this.random = random;
        this.rate = 1 + maxDrift * (random.between(-1000, 1000) / 1000.0);
        this.offsetMs = random.between(0, 1_000_000_000);
        setWall();
    }

    @Override
    public long monotonicMs() {
        return offsetMs + (long) (scheduler.nowNs() * rate / 1e6);
    }

    @Override
    public long wallMs() {
        return EPOCH_MS + wallOffsetMs + scheduler.nowNs() / 1_000_000;
    }

    /** Steps the wall clock forward or back: to about the right time, or to an error of up to a minute or a day. */
    void setWall() {
        long errorMs = random.pick(ERRORS_MS);
        wallOffsetMs = random.between(-errorMs, errorMs);
    }

    /** Converts a duration on this clock to scheduler nanoseconds. */
    long realNs(long ms) {
        return Math.round(ms * 1e6 / rate);
    }

    /** Returns the scheduler's time at which the monotonic clock shows {@code atMs}, or the present if that is later. */
    long reachesNs(long atMs) {
        return Math.max(scheduler.nowNs(), realNs(atMs - offsetMs) + 2); // never early through rounding
    }
}
