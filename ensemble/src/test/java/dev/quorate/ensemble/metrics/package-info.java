/** Tests of the latency histograms. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.metrics;
