package dev.quorate.bench;

import static java.lang.Double.NaN;

import dev.quorate.bench.client.Flood;
import dev.quorate.bench.client.Measurement;

/**
 * The result of one run of a workload. Values that the workload does not measure are NaN.
 *
 * @param value a rate per second, a time in ms, a size or a count, depending on the workload
 * @param memberCpuMicros the CPU time of all members per operation
 * @param generatorShare the generator's share, from 0 to 1, of the CPU time that it and the members used
 * @param disconnects the number of established connections to followers that broke during leader changes
 * @param idleMillicores the CPU use of an idle member, in thousandths of a CPU
 */
record Sample(
        double value,
        Latencies latencies,
        double memberCpuMicros,
        double generatorShare,
        double disconnects,
        double idleMillicores) {
    static Sample of(double value) {
        return of(value, Latencies.NONE);
    }

    static Sample of(double value, Latencies latencies) {
        return new Sample(value, latencies, NaN, NaN, NaN, NaN);
    }

    static Sample ofGap(double gapMs, double disconnects) {
        return new Sample(gapMs, Latencies.NONE, NaN, NaN, disconnects, NaN);
    }

    static Sample ofIdle(double residentMiB, double millicores) {
        return new Sample(residentMiB, Latencies.NONE, NaN, NaN, NaN, millicores);
    }

    /** Combines the flood's rate with the latencies of the client beside it. */
    static Sample of(Flood result) {
        return of(
                result.flood().operationsPerSecond(),
                Latencies.withP99(result.bystander().latencies()));
    }

    static Sample of(Measurement measurement) {
        return new Sample(
                measurement.operationsPerSecond(),
                Latencies.of(measurement.latencies()),
                measurement.memberCpuMicros(),
                measurement.generatorShare(),
                NaN,
                NaN);
    }
}
