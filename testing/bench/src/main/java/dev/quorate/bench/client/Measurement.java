package dev.quorate.bench.client;

import org.HdrHistogram.Histogram;

/**
 * The result of a workload's measurement window.
 *
 * @param operations the number of answered requests
 * @param latencies the latencies of those requests, in ns
 * @param generatorCpuNanos the CPU time of this whole process in the window
 * @param members what all members used in the window
 */
public record Measurement(
        long operations, long windowNanos, Histogram latencies, long generatorCpuNanos, Usage members) {
    /** The number of significant digits of recorded latencies. */
    public static final int LATENCY_DIGITS = 3;

    private static final double NANOS_PER_SECOND = 1e9;
    private static final double NANOS_PER_MICRO = 1e3;

    public double operationsPerSecond() {
        return operations * NANOS_PER_SECOND / windowNanos;
    }

    /** Returns the CPU time of all members per request. */
    public double memberCpuMicros() {
        return members.cpuNanos() / NANOS_PER_MICRO / operations;
    }

    /** Returns the CPU use of all members, in thousandths of a CPU. */
    public double memberMillicores() {
        return 1000.0 * members.cpuNanos() / windowNanos;
    }

    /** Returns the bytes that all members allocated per request, or NaN. */
    public double allocatedBytes() {
        return members.allocatedBytes() / operations;
    }

    /** Returns the fsyncs of all members per request, or NaN. */
    public double fsyncs() {
        return members.fsyncs() / operations;
    }

    /** Returns the generator's share, from 0 to 1, of the CPU time that it and the members used. */
    public double generatorShare() {
        return (double) generatorCpuNanos / (generatorCpuNanos + members.cpuNanos());
    }
}
