package dev.quorate.bench;

/** Selects the number of a {@link Sample} that a row reports, such as the rate or a percentile, and gives its unit. */
enum Figure {
    RATE("ops/s"),
    TIME("ms"),
    SIZE("B"),
    ZNODES("znodes"),
    MEMORY("MiB"),
    CPU("millicores"),
    CPU_PER_WRITE("µs"),
    FSYNCS_PER_WRITE("fsyncs"),
    P50("ms"),
    P99("ms"),
    P999("ms"),
    MAX("ms"),
    STALE("%"),
    STALE_ON_LEADER("%"),
    STALE_IN_WORST_PAIR("%");

    private final String unit;

    Figure(String unit) {
        this.unit = unit;
    }

    String unit() {
        return unit;
    }

    double of(Sample sample) {
        return switch (this) {
            case RATE, TIME, SIZE, ZNODES, MEMORY -> sample.value();
            case CPU -> sample.millicores();
            case CPU_PER_WRITE -> sample.memberCpuMicros();
            case FSYNCS_PER_WRITE -> sample.fsyncs();
            case P50 -> sample.latencies().p50Ms();
            case P99 -> sample.latencies().p99Ms();
            case P999 -> sample.latencies().p999Ms();
            case MAX -> sample.latencies().maxMs();
            case STALE -> sample.staleReads().allPercent();
            case STALE_ON_LEADER -> sample.staleReads().leaderPercent();
            case STALE_IN_WORST_PAIR -> sample.staleReads().worstPairPercent();
        };
    }

    /** A share of stale reads has no ratio, because it is often 0. */
    boolean hasRatio() {
        return this != STALE && this != STALE_ON_LEADER && this != STALE_IN_WORST_PAIR;
    }

    /** Returns how many times better {@code ours} is than {@code theirs}, or NaN. */
    double ratio(double ours, double theirs) {
        if (!hasRatio()) {
            return Double.NaN;
        }
        return this == RATE || this == ZNODES ? ours / theirs : theirs / ours;
    }
}
