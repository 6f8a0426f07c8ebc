package dev.quorate.operator.plan;

import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongConsumer;
import java.util.stream.Collectors;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/**
 * Runs a randomized test for a range of seeds. With {@code -Dquorate.seedSeconds}, it continues for that long with the
 * seeds from {@code -Dquorate.firstSeed} on. {@code -Dquorate.seed=N} replays one.
 */
public final class Seeds {
    private static final int BATCH = 8;

    private Seeds() {}

    public static void playAll(long first, int count, LongConsumer play) {
        Long only = Long.getLong("quorate.seed");
        play(only == null ? LongStream.range(first, first + count) : LongStream.of(only), play);
        long endNs = System.nanoTime() + TimeUnit.SECONDS.toNanos(Long.getLong("quorate.seedSeconds", 0));
        for (long next = Long.getLong("quorate.firstSeed", 0); System.nanoTime() - endNs < 0; next += BATCH) {
            play(LongStream.range(next, next + BATCH), play);
        }
    }

    /** Finishes all seeds before it fails. Otherwise the rest would keep the common pool from serving later tests. */
    private static void play(LongStream seeds, LongConsumer play) {
        List<AssertionError> failures =
                seeds.parallel().boxed().flatMap(seed -> failure(seed, play)).toList();
        if (!failures.isEmpty()) {
            throw new AssertionError(
                    failures.stream().map(Throwable::getMessage).collect(Collectors.joining("\n")),
                    failures.getFirst());
        }
    }

    private static Stream<AssertionError> failure(long seed, LongConsumer play) {
        try {
            play.accept(seed);
            return Stream.empty();
        } catch (AssertionError | RuntimeException e) {
            return Stream.of(new AssertionError("seed " + seed + ": " + e.getMessage(), e));
        }
    }
}
