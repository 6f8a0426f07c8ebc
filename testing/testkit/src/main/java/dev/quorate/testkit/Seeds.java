package dev.quorate.testkit;

import java.time.Duration;
import java.util.List;
import java.util.OptionalLong;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * The seeds of a {@link SeededTest}: its fixed ones, and then new ones from {@code -Dquorate.firstSeed} on, for {@code
 * -Dquorate.seedSeconds}. {@code -Dquorate.seed=N} replays one seed instead.
 */
public final class Seeds {
    /** The run of one seed. */
    public interface Trial {
        void run(long seed) throws Exception;
    }

    private final long firstFixed;
    private final int fixedCount;
    private final long firstNew;
    private final Duration timeForNew;
    private final Consumer<String> onNewRange;

    private long taken;
    private long endNs;
    private boolean hasEnded;

    Seeds(long firstFixed, int fixedCount, long firstNew, Duration timeForNew, Consumer<String> onNewRange) {
        this.onNewRange = onNewRange;
        this.firstFixed = firstFixed;
        this.fixedCount = fixedCount;
        this.firstNew = firstNew;
        this.timeForNew = timeForNew;
    }

    /** For a test with a runner of its own, like the simulator's and the rig's. */
    public static long firstNew() {
        return Long.getLong("quorate.firstSeed", 1);
    }

    public static Duration timeForNew() {
        return Duration.ofSeconds(Long.getLong("quorate.seedSeconds", 0));
    }

    public void run(Trial trial) {
        while (runNext(trial)) {
            // Each call runs one seed.
        }
    }

    /** Returns false if no seed was left. It lets a test renew its fixtures after some seeds. */
    public boolean runNext(Trial trial) {
        OptionalLong next = next();
        if (next.isEmpty()) {
            return false;
        }
        try {
            trial.run(next.getAsLong());
            return true;
        } catch (AssertionError | Exception e) {
            end();
            throw new AssertionError("-Dquorate.seed=" + next.getAsLong() + ": " + e.getMessage(), e);
        }
    }

    /** Waits for the running seeds before it fails. They would otherwise keep the common pool from later tests. */
    public void runInParallel(Trial trial) {
        List<AssertionError> failures = new CopyOnWriteArrayList<>();
        IntStream.range(0, Runtime.getRuntime().availableProcessors())
                .parallel()
                .forEach(_ -> {
                    try {
                        run(trial);
                    } catch (AssertionError e) {
                        failures.add(e);
                    }
                });
        if (!failures.isEmpty()) {
            throw new AssertionError(
                    failures.stream().map(Throwable::getMessage).collect(Collectors.joining("\n")),
                    failures.getFirst());
        }
    }

    private synchronized OptionalLong next() {
        if (taken == fixedCount) {
            endNs = System.nanoTime() + timeForNew.toNanos();
        }
        if (hasEnded || (taken >= fixedCount && System.nanoTime() - endNs >= 0)) {
            end();
            return OptionalLong.empty();
        }
        long index = taken++;
        return OptionalLong.of(index < fixedCount ? firstFixed + index : firstNew + index - fixedCount);
    }

    private synchronized void end() {
        if (!hasEnded && taken > fixedCount) {
            onNewRange.accept(firstNew + ".." + (firstNew + taken - fixedCount - 1));
        }
        hasEnded = true;
    }

    /** The only source of instances, so that no test gets seeds without the tag. */
    static final class Resolver implements ParameterResolver {
        @Override
        public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
            return parameter.getParameter().getType() == Seeds.class;
        }

        @Override
        public Seeds resolveParameter(ParameterContext parameter, ExtensionContext context) {
            var method = context.getRequiredTestMethod();
            String test = method.getDeclaringClass().getSimpleName() + "#" + method.getName();
            SeededTest seeded = method.getAnnotation(SeededTest.class);
            // .ci/lib/maven shows this line.
            Consumer<String> print = range -> System.out.println("New seeds: " + range + " in " + test);
            Long only = Long.getLong("quorate.seed");
            return only == null
                    ? new Seeds(seeded.from(), seeded.fixed(), firstNew(), timeForNew(), print)
                    : new Seeds(only, 1, 0, Duration.ZERO, print);
        }
    }
}
