package dev.quorate.ensemble.rehearsal;

import dev.quorate.ensemble.member.port.Clock;

/** The play's own time. */
final class Time implements Clock {
    private long nowMs;

    void passMs() {
        nowMs++;
    }

    @Override
    public long monotonicMs() {
        return nowMs;
    }

    @Override
    public long wallMs() {
        return nowMs;
    }
}
