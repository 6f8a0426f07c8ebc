package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.port.Clock;

/** A clock that the test advances. */
public final class ManualClock implements Clock {
    public long nowMs = 1_000_000;

    @Override
    public long monotonicMs() {
        return nowMs;
    }

    @Override
    public long wallMs() {
        return nowMs;
    }
}
