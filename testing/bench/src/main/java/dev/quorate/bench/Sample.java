package dev.quorate.bench;

import static dev.quorate.bench.client.StaleReads.NOT_MEASURED;
import static java.lang.Double.NaN;

import dev.quorate.bench.client.Flood;
import dev.quorate.bench.client.Measurement;
import dev.quorate.bench.client.StaleReads;

/**
 * The result of one run of a workload. Values that the workload does not measure are NaN.
 *
 * @param value a rate per second, a time in ms, a size or a count, depending on the workload
 * @param memberCpuMicros the CPU time of all members per operation
 * @param allocatedBytes the bytes that all members allocated on their heaps per operation
 * @param fsyncs the fsyncs of all members per operation
 * @param generatorShare the generator's share, from 0 to 1, of the CPU time that it and the members used
 * @param disconnects the number of established connections to followers that broke during leader changes
 * @param millicores the CPU use of one member, in thousandths of a CPU
 */
record Sample(
        double value,
        Latencies latencies,
        double memberCpuMicros,
        double allocatedBytes,
        double fsyncs,
        double generatorShare,
        double disconnects,
        double millicores,
        StaleReads staleReads) {
    static Sample of(double value) {
        return of(value, Latencies.NONE);
    }

    static Sample of(double value, Latencies latencies) {
        return new Sample(value, latencies, NaN, NaN, NaN, NaN, NaN, NaN, NOT_MEASURED);
    }

    static Sample ofGap(double gapMs, double disconnects) {
        return new Sample(gapMs, Latencies.NONE, NaN, NaN, NaN, NaN, disconnects, NaN, NOT_MEASURED);
    }

    static Sample ofIdle(double residentMiB, double millicores) {
        return new Sample(residentMiB, Latencies.NONE, NaN, NaN, NaN, NaN, NaN, millicores, NOT_MEASURED);
    }

    static Sample of(StaleReads staleReads) {
        return new Sample(NaN, Latencies.NONE, NaN, NaN, NaN, NaN, NaN, NaN, staleReads);
    }

    /** Combines the flood's rate with the latencies of the client beside it. */
    static Sample of(Flood result) {
        return of(
                result.flood().operationsPerSecond(),
                Latencies.withP99(result.bystander().latencies()));
    }

    /** The ensembles of a paired measurement share its time and its generator, so one has no rate and no share. */
    static Sample ofPaired(Measurement measurement, int memberCount) {
        return new Sample(
                NaN,
                Latencies.of(measurement.latencies()),
                measurement.memberCpuMicros(),
                measurement.allocatedBytes(),
                measurement.fsyncs(),
                NaN,
                NaN,
                measurement.memberMillicores() / memberCount,
                NOT_MEASURED);
    }

    static Sample of(Measurement measurement) {
        return new Sample(
                measurement.operationsPerSecond(),
                Latencies.of(measurement.latencies()),
                measurement.memberCpuMicros(),
                measurement.allocatedBytes(),
                measurement.fsyncs(),
                measurement.generatorShare(),
                NaN,
                NaN,
                NOT_MEASURED);
    }
}
