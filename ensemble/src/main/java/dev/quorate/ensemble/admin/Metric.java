package dev.quorate.ensemble.admin;

import dev.quorate.ensemble.metrics.Histogram;

/** A metric under ZooKeeper's name, for both {@code mntr} and the Prometheus page. */
sealed interface Metric {
    record Gauge(String name, String help, long value) implements Metric {}

    record Counter(String name, String help, long value) implements Metric {}

    /** Durations, reported in milliseconds. */
    record Summary(String name, String help, Histogram ns) implements Metric {}
}
