/** Latency histograms that any thread can update without locking or allocating. The admin package exports them. */
@org.jspecify.annotations.NullMarked
package dev.quorate.ensemble.metrics;
