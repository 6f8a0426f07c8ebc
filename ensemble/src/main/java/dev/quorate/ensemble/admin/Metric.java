package dev.quorate.ensemble.admin;

import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.metrics.Tally;

/** A metric under ZooKeeper's name, for both {@code mntr} and the Prometheus page. */
sealed interface Metric {
    record Gauge(String name, String help, long value) implements Metric {}

    record Counter(String name, String help, long value) implements Metric {}

    /** Durations, reported in milliseconds. */
    record Summary(String name, String help, Histogram ns) implements Metric {}

    /** A summary of counts, without quantiles. */
    record Counts(String name, String help, Tally.Values values) implements Metric {}
}
