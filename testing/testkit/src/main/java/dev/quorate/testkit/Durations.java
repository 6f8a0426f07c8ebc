package dev.quorate.testkit;

import static java.nio.file.StandardOpenOption.APPEND;
import static java.nio.file.StandardOpenOption.CREATE;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;

/**
 * Compares a median duration with a baseline from the same run, and reports the outcome without failing the test. A busy
 * machine therefore cannot turn a correct result into a failure.
 *
 * <p>Each comparison adds a line to the module's {@code target/durations.txt}. It starts with {@code met} or
 * {@code missed}, and {@code .ci/run --full} fails if one was missed.
 */
public final class Durations {
    private static final Path REPORT = Path.of("target", "durations.txt");

    private Durations() {}

    /**
     * The longest acceptable median: {@code allowance + factor * baseline}.
     *
     * @param baseline the median of something that a busy machine slows down too, but the suspected regression does not
     */
    public record Limit(Duration allowance, double factor, Duration baseline) {
        public static Limit of(Duration allowance, double factor, List<Duration> baseline) {
            return new Limit(allowance, factor, median(baseline));
        }

        Duration value() {
            return allowance.plusNanos(Math.round(factor * baseline.toNanos()));
        }
    }

    /** The samples of one duration, and the limit for their median. */
    public record Comparison(String what, List<Duration> samples, Limit limit) {
        public boolean isMissed() {
            return median(samples).compareTo(limit.value()) > 0;
        }

        /** Prints the outcome, and adds it to the report. */
        public void report() {
            reportTo(REPORT);
        }

        void reportTo(Path file) {
            String line = String.format(
                    Locale.ROOT,
                    "%s %s: %s: median of %d is %s, limit is %s (%s + %s * baseline of %s)%n",
                    isMissed() ? "missed" : "met",
                    callingTest(),
                    what,
                    samples.size(),
                    text(median(samples)),
                    text(limit.value()),
                    text(limit.allowance()),
                    limit.factor(),
                    text(limit.baseline()));
            System.out.print(line);
            try {
                // One write, so that the lines of test JVMs that run side by side do not mix.
                Files.writeString(file, line, CREATE, APPEND);
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }

    /** Work whose duration is measured. */
    public interface Work<E extends Exception> {
        void run() throws E;
    }

    /** Reports whether the median of the samples is within the limit. */
    public static void compare(String what, List<Duration> samples, Limit limit) {
        new Comparison(what, samples, limit).report();
    }

    /** Runs the work, and returns how long it took. */
    public static <E extends Exception> Duration time(Work<E> work) throws E {
        long startNs = System.nanoTime();
        work.run();
        return Duration.ofNanos(System.nanoTime() - startNs);
    }

    /** Returns the lower of two middle samples, because a busy machine only ever adds time. */
    public static Duration median(List<Duration> samples) {
        if (samples.isEmpty()) {
            throw new IllegalArgumentException("A median needs at least one sample");
        }
        return samples.stream().sorted().toList().get((samples.size() - 1) / 2);
    }

    private static String text(Duration duration) {
        return String.format(Locale.ROOT, "%.1f ms", duration.toNanos() / 1e6);
    }

    private static String callingTest() {
        return Stream.of(Thread.currentThread().getStackTrace())
                .map(StackTraceElement::getClassName)
                .filter(name -> name.endsWith("Test") || name.endsWith("TestBase"))
                .map(name -> name.substring(name.lastIndexOf('.') + 1))
                .findFirst()
                .orElse("unknown test");
    }
}
