package dev.quorate.bench;

import java.util.Arrays;
import java.util.List;
import org.apache.commons.statistics.distribution.TDistribution;

/** How many times better one build is than another, with the bounds of the confidence interval. */
record Ratio(double estimate, double low, double high) {
    /** The probability that the intervals of all verdicts of a comparison hold together. */
    static final double CONFIDENCE = 0.95;

    /**
     * Estimates the ratio as a geometric mean, with a t interval.
     *
     * <p>The turns of one start share their JVMs' compiled code and memory layout, so they are not independent samples
     * of a build. Each start therefore counts as one observation: the mean of its log ratios.
     *
     * @param starts for each of at least two starts, the ratio of each pair of turns
     * @param verdicts the number of intervals that share the error probability (Bonferroni's correction)
     */
    static Ratio of(List<double[]> starts, int verdicts) {
        double[] observations = starts.stream()
                .mapToDouble(turns -> Math.log(geometricMean(turns)))
                .toArray();
        int count = observations.length;
        double mean = mean(observations);
        double variance =
                Arrays.stream(observations).map(x -> (x - mean) * (x - mean)).sum() / (count - 1);
        double t = TDistribution.of(count - 1).inverseSurvivalProbability((1 - CONFIDENCE) / verdicts / 2);
        double margin = t * Math.sqrt(variance / count);
        return new Ratio(Math.exp(mean), Math.exp(mean - margin), Math.exp(mean + margin));
    }

    static double mean(double... values) {
        return Arrays.stream(values).average().orElse(Double.NaN);
    }

    static double geometricMean(double... values) {
        return Math.exp(mean(Arrays.stream(values).map(Math::log).toArray()));
    }

    /** Widens the interval by a relative error that more starts would not reduce. */
    Ratio allowingFor(double bias) {
        return new Ratio(estimate, low / (1 + bias), high * (1 + bias));
    }

    boolean confirmsLoss() {
        return high < 1;
    }

    /** Whether the interval excludes a loss of 10 %, which is what "no slower" means. */
    boolean isNoSlower() {
        return low > 0.9;
    }

    boolean confirmsGain() {
        return low > 1;
    }
}
