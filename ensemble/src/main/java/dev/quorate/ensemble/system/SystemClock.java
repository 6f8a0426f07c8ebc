package dev.quorate.ensemble.system;

import dev.quorate.ensemble.member.port.Clock;

/** Reads the monotonic clock and the wall clock of the operating system. */
public final class SystemClock implements Clock {
    @Override
    public long monotonicMs() {
        return System.nanoTime() / 1_000_000;
    }

    @Override
    public long monotonicNs() {
        return System.nanoTime();
    }

    @Override
    public long wallMs() {
        return System.currentTimeMillis();
    }
}
