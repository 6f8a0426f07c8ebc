package dev.quorate.ensemble.metrics;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the accuracy and the range of the histogram. */
class HistogramTest {
    @Test
    void emptyHistogramReportsZeros() {
        var histogram = new Histogram();
        assertThat(histogram.count()).isZero();
        assertThat(histogram.min()).isZero();
        assertThat(histogram.max()).isZero();
        assertThat(histogram.quantile(0.99)).isZero();
    }

    @Test
    void quantilesAreAtMostAQuarterTooHigh() {
        var histogram = new Histogram();
        for (int i = 1; i <= 100_000; i++) {
            histogram.record(i);
        }
        assertThat(histogram.count()).isEqualTo(100_000);
        assertThat(histogram.sum()).isEqualTo(100_000L * 100_001 / 2);
        assertThat(histogram.min()).isEqualTo(1);
        assertThat(histogram.max()).isEqualTo(100_000);
        for (double fraction : new double[] {0.001, 0.1, 0.5, 0.9, 0.99}) {
            assertThat((double) histogram.quantile(fraction)).isBetween(fraction * 100_000, fraction * 100_000 * 1.26);
        }
        assertThat(histogram.quantile(1)).isEqualTo(100_000);
    }

    @Test
    void countsAreExactAtEveryBound() {
        var histogram = new Histogram();
        for (long boundNs : Histogram.BOUNDS_NS) {
            histogram.record(boundNs);
            histogram.record(boundNs + 1);
        }
        long[] counts = histogram.cumulativeCounts();
        for (int i = 0; i < Histogram.BOUNDS_NS.size(); i++) {
            assertThat(counts[i]).isEqualTo(2L * i + 1);
        }
        assertThat(counts[counts.length - 1]).isEqualTo(histogram.count()).isEqualTo(2L * Histogram.BOUNDS_NS.size());
    }

    @Test
    void acceptsTheWholeRangeOfLong() {
        var histogram = new Histogram();
        histogram.record(Long.MAX_VALUE);
        histogram.record(-5);
        assertThat(histogram.min()).isZero();
        assertThat(histogram.quantile(1)).isEqualTo(Long.MAX_VALUE);
    }
}
