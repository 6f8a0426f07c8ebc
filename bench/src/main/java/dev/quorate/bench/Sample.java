package dev.quorate.bench;

import dev.quorate.bench.client.Measurement;

/**
 * The result of one run of a row. Values that the row does not measure are NaN.
 *
 * @param value the main result, in the row's unit
 * @param memberCpuMicros the CPU time of all members per request
 * @param generatorShare the generator's share, from 0 to 1, of the CPU time that it and the members used
 * @param disconnects the number of established connections to followers that broke during leader changes
 */
record Sample(
        double value, double p50Ms, double p99Ms, double memberCpuMicros, double generatorShare, double disconnects) {
    static Sample of(double value) {
        return ofGap(value, Double.NaN);
    }

    static Sample ofGap(double gapMs, double disconnects) {
        return new Sample(gapMs, Double.NaN, Double.NaN, Double.NaN, Double.NaN, disconnects);
    }

    static Sample of(Measurement measurement) {
        return new Sample(
                measurement.operationsPerSecond(),
                measurement.latencyMs(50),
                measurement.latencyMs(99),
                measurement.memberCpuMicros(),
                measurement.generatorShare(),
                Double.NaN);
    }
}
