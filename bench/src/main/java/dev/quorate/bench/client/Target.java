package dev.quorate.bench.client;

import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.function.LongSupplier;

/**
 * The members that a workload runs against, and its duration.
 *
 * @param members their client addresses
 * @param cpuNanos returns the CPU time that the members have used so far
 * @param warmUp the time under load before the window
 * @param window the measured time
 */
public record Target(List<InetSocketAddress> members, LongSupplier cpuNanos, Duration warmUp, Duration window) {
    /** Returns a copy with other durations. */
    public Target lasting(Duration otherWarmUp, Duration otherWindow) {
        return new Target(members, cpuNanos, otherWarmUp, otherWindow);
    }
}
