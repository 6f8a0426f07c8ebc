package dev.quorate.bench.features;

import dev.quorate.bench.Results;
import java.util.List;

/**
 * What one job of the feature suite took.
 *
 * @param ms the elapsed time
 * @param cpuMs the CPU time of the servers and the tool, or NaN
 */
record Cost(double ms, double cpuMs) {
    static final Cost UNKNOWN = new Cost(Double.NaN, Double.NaN);
    static final double NANOS_PER_MS = 1e6;

    Cost plus(Cost other) {
        return new Cost(ms + other.ms, cpuMs + other.cpuMs);
    }

    static Cost median(List<Cost> costs) {
        return new Cost(
                Results.median(costs.stream().mapToDouble(Cost::ms).toArray()),
                Results.median(costs.stream().mapToDouble(Cost::cpuMs).toArray()));
    }
}
