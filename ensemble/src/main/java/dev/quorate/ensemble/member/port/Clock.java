package dev.quorate.ensemble.member.port;

/** The source of time: the system's clocks in production, virtual time in the simulator. */
public interface Clock {
    /** Returns monotonic time. Only differences are meaningful. It keeps advancing while the process is paused. */
    long monotonicMs();

    /** Returns monotonic time at the clock's full resolution, for measuring durations. */
    default long monotonicNs() {
        return monotonicMs() * 1_000_000;
    }

    /** Returns the time since the Unix epoch. The protocol never bases a decision on it. */
    long wallMs();
}
