package dev.quorate.bench;

import static java.lang.Double.NaN;

import org.HdrHistogram.Histogram;

/** Percentiles of a measurement. A percentile is NaN if there are too few values to tell it from the maximum. */
record Latencies(double p50Ms, double p99Ms, double p999Ms, double maxMs) {
    static final Latencies NONE = new Latencies(NaN, NaN, NaN, NaN);
    static final double NANOS_PER_MS = 1e6;

    static Latencies of(Histogram nanos) {
        return new Latencies(at(nanos, 50, 1), at(nanos, 99, 100), at(nanos, 99.9, 1_000), at(nanos, 100, 1));
    }

    /** Like {@link #of}, for a client that may be too slow for a hundred values. Its p99 is then the maximum. */
    static Latencies withP99(Histogram nanos) {
        Latencies all = of(nanos);
        return new Latencies(all.p50Ms, at(nanos, 99, 1), all.p999Ms, all.maxMs);
    }

    private static double at(Histogram nanos, double percentile, int minValues) {
        return nanos.getTotalCount() < minValues ? NaN : nanos.getValueAtPercentile(percentile) / NANOS_PER_MS;
    }
}
