package dev.quorate.sim.kernel;

import java.util.List;
import java.util.SplittableRandom;

/**
 * A seeded random stream. Each part of a run gets its own stream from {@link #split}, so that an extra draw in one part
 * does not affect the others.
 */
public final class SimRandom {
    private final SplittableRandom generator;

    public SimRandom(long seed) {
        this(new SplittableRandom(seed));
    }

    private SimRandom(SplittableRandom generator) {
        this.generator = generator;
    }

    public SimRandom split() {
        return new SimRandom(generator.split());
    }

    /** Returns true with this probability. */
    public boolean chance(double probability) {
        return generator.nextDouble() < probability;
    }

    /** Returns a value from 0 to {@code bound} - 1. */
    public int below(int bound) {
        return generator.nextInt(bound);
    }

    /** Returns a value from {@code low} to {@code high}, inclusive. */
    public long between(long low, long high) {
        return low == high ? low : generator.nextLong(low, high + 1);
    }

    /** Returns a log-uniform value between two positive bounds. */
    public long logUniform(long low, long high) {
        return Math.round(low * Math.exp(generator.nextDouble() * Math.log((double) high / low)));
    }

    /** Returns an exponentially distributed value, capped at twenty times the mean. */
    public long exponential(long mean) {
        return Math.min(20 * mean, Math.round(-mean * Math.log(1 - generator.nextDouble())));
    }

    public <T> T pick(List<T> from) {
        return from.get(generator.nextInt(from.size()));
    }

    public long nextLong() {
        return generator.nextLong();
    }

    public void nextBytes(byte[] bytes) {
        generator.nextBytes(bytes);
    }
}
