package dev.quorate.e2e.soak;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.Random;
import java.util.function.DoubleUnaryOperator;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests which shapes count as growth. Each is a function of the minute, and is drawn with many kinds of noise. */
@Tag("smoke")
class SeriesTest {
    private static final double MIB = 1 << 20;
    private static final int DRAWS = 200;
    private static final int SAMPLES = 300;

    private final Random random = new Random(1);

    @Test
    void steadyLeakIsFoundInNoiseLargerThanTheTolerance() {
        assertThat(found(Resource.HEAP, minute -> 10 * MIB + minute * MIB / 20 + noise(MIB)))
                .isEqualTo(DRAWS);
        assertThat(found(Resource.NATIVE_MEMORY, minute -> 90 * MIB + minute * MIB / 3 + noise(4 * MIB)))
                .isEqualTo(DRAWS);
    }

    @Test
    void oneDescriptorInEachRoundIsFound() {
        assertThat(found(Resource.DESCRIPTORS, minute -> 200 + Math.floor(minute / 6) + random.nextInt(4)))
                .isEqualTo(DRAWS);
    }

    @Test
    void leakBelowASawtoothIsFound() {
        assertThat(found(Resource.DISK, minute -> minute * 6 * MIB + minute % 5 * 13 * MIB))
                .isEqualTo(DRAWS);
    }

    @Test
    void noiseIsNoGrowth() {
        assertThat(found(Resource.HEAP, minute -> 10 * MIB + noise(MIB))).isZero();
        assertThat(found(Resource.DESCRIPTORS, minute -> 200 + random.nextInt(10)))
                .isZero();
    }

    @Test
    void spikesAreNoGrowthEvenIfTheyRise() {
        assertThat(found(Resource.THREADS, minute -> 30 + (random.nextInt(5) == 0 ? minute : 0)))
                .isZero();
    }

    @Test
    void warmUpIsNoGrowth() {
        assertThat(found(Resource.NATIVE_MEMORY, minute -> MIB * (120 - 60 * Math.exp(-minute / 20)) + noise(MIB)))
                .isZero();
    }

    @Test
    void oneStepIsNoGrowth() {
        for (int at = 0; at < 120; at += 5) {
            int stepMinute = at;
            assertThat(found(Resource.THREADS, minute -> minute < stepMinute ? 30 : 60))
                    .isZero();
        }
    }

    @Test
    void purgedLogIsNoGrowthWhateverItsPeriod() {
        for (int minutes = 2; minutes < 120; minutes += 7) {
            int period = minutes;
            assertThat(found(Resource.DISK, minute -> minute % period / period * 190 * MIB))
                    .isZero();
        }
    }

    @Test
    void shortRunToleratesItsWarmUpButNotALargeLeak() {
        assertThat(series(Resource.HEAP, 10, minute -> minute * MIB).keepsGrowing())
                .isFalse();
        assertThat(series(Resource.HEAP, 10, minute -> minute * 3 * MIB).keepsGrowing())
                .isTrue();
    }

    private double noise(double amplitude) {
        return random.nextDouble(-amplitude, amplitude);
    }

    /** Returns in how many runs of two hours the shape counts as growth. */
    private static long found(Resource resource, DoubleUnaryOperator shape) {
        return IntStream.range(0, DRAWS)
                .filter(draw -> series(resource, 120, shape).keepsGrowing())
                .count();
    }

    private static Series series(Resource resource, int minutes, DoubleUnaryOperator shape) {
        return new Series(
                resource,
                1,
                IntStream.rangeClosed(1, SAMPLES)
                        .mapToObj(i -> new Series.Sample(
                                Duration.ofMinutes(minutes).multipliedBy(i).dividedBy(SAMPLES),
                                Math.round(shape.applyAsDouble((double) minutes * i / SAMPLES))))
                        .toList());
    }
}
