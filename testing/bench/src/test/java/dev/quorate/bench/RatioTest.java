package dev.quorate.bench;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;

import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the confidence interval against known values, and its error rates against synthetic noise. */
class RatioTest {
    private static final int EXPERIMENTS = 2_000;

    private final Random random = new Random(1);

    @Test
    void intervalIsSymmetricInLogarithms() {
        Ratio ratio = Ratio.of(List.of(new double[] {1, 4}, new double[] {1, 1}, new double[] {0.5, 0.5}), 1);
        assertThat(ratio.estimate()).isCloseTo(1, within(1e-9));
        assertThat(ratio.high()).isCloseTo(Math.pow(2, 4.303 / Math.sqrt(3)), within(0.01));
        assertThat(ratio.low() * ratio.high()).isCloseTo(1, within(1e-9));
    }

    /** An interval over all turns would be far too narrow in the last two cases. */
    @ParameterizedTest
    @CsvSource({"0, 0.2", "0.05, 0.1", "0.1, 0.01"})
    void intervalCoversTheTruthWhereverTheNoiseComesFrom(double startNoise, double turnNoise) {
        assertThat(frequency(() -> {
                    Ratio ratio = Ratio.of(starts(0.7, startNoise, turnNoise), 1);
                    return ratio.low() < 0.7 && 0.7 < ratio.high();
                }))
                .isBetween(0.935, 0.965);
    }

    @Test
    void manyRowsDoNotAddUpToFalseAlarms() {
        int rows = 20;
        assertThat(frequency(() -> Stream.generate(() -> Ratio.of(starts(1, 0.05, 0.1), rows))
                        .limit(rows)
                        .anyMatch(Ratio::confirmsLoss)))
                .isBetween(0.01, 0.04);
    }

    @Test
    void burstsOfNoiseCauseNoFalseAlarms() {
        assertThat(frequency(() -> {
                    List<double[]> starts = starts(1, 0.02, 0.05);
                    starts.forEach(turns -> IntStream.range(0, turns.length).forEach(i -> turns[i] *= burst()));
                    return Ratio.of(starts, 1).confirmsLoss();
                }))
                .isLessThan(0.035);
    }

    @Test
    void lossOfFifteenPercentIsUsuallyConfirmed() {
        assertThat(frequency(() -> Ratio.of(starts(0.85, 0.04, 0.1), 4).confirmsLoss()))
                .isGreaterThan(0.95);
    }

    /** Another process takes two thirds of the machine during a tenth of each build's turns. */
    private double burst() {
        return switch (random.nextInt(10)) {
            case 0 -> 3;
            case 1 -> 1 / 3.0;
            default -> 1;
        };
    }

    /** Returns six starts of six pairs. The noise is the standard deviation of the log ratio. */
    private List<double[]> starts(double truth, double startNoise, double turnNoise) {
        return Stream.generate(() -> {
                    double ofStart = truth * Math.exp(startNoise * random.nextGaussian());
                    return DoubleStream.generate(() -> ofStart * Math.exp(turnNoise * random.nextGaussian()))
                            .limit(6)
                            .toArray();
                })
                .limit(6)
                .toList();
    }

    private static double frequency(BooleanSupplier event) {
        return (double) IntStream.range(0, EXPERIMENTS)
                        .filter(i -> event.getAsBoolean())
                        .count()
                / EXPERIMENTS;
    }
}
