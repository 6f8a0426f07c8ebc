/** The histograms, counters and per-connection statistics that a member records. The admin package exports them. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.metrics;
