package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sim.history.Call;
import dev.quorate.sim.history.Op;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;

/** Records when each scenario ran, and checks the write gaps and latencies that clients saw during it. */
final class ScenarioTimeline {
    private final List<Window> windows = new ArrayList<>();
    private final LongSupplier clockNs;

    /** @param clockNs the clock that also times the operations */
    ScenarioTimeline(LongSupplier clockNs) {
        this.clockNs = clockNs;
    }

    private record Window(String what, Duration longestGap, LocalTime from, long fromNs, long toNs) {
        boolean has(long ns) {
            return ns - fromNs >= 0 && ns - toNs <= 0;
        }

        /** The time of day, as the logs show it. */
        LocalTime timeOf(long ns) {
            return from.plusNanos(ns - fromNs).truncatedTo(ChronoUnit.MILLIS);
        }
    }

    private record Gap(LocalTime from, Duration length) {}

    /**
     * Runs a scenario and records its time window.
     *
     * @param longestGap the longest allowed time without a write by any client
     */
    void add(String what, Duration longestGap, LoadedEnsemble.Action action) {
        LocalTime from = LocalTime.now(ZoneId.systemDefault());
        long fromNs = clockNs.getAsLong();
        try {
            action.run();
        } catch (RuntimeException failed) {
            throw failed;
        } catch (Exception failed) {
            throw new IllegalStateException(what, failed);
        }
        windows.add(new Window(what, longestGap, from, fromNs, clockNs.getAsLong()));
    }

    /** A Markdown table with one row for each scenario. */
    String table(List<Op> ops) {
        var table = new StringBuilder(
                "| scenario | seconds | writes | p50 ms | longest gap ms | gap from |\n|---|---|---|---|---|---|\n");
        for (Window window : windows) {
            List<Op> within = within(window, ops);
            Gap gap = longestGap(window, ops);
            table.append("| %s | %.1f | %d | %.1f | %d | %s |%n"
                    .formatted(
                            window.what,
                            (window.toNs - window.fromNs) / 1e9,
                            within.size(),
                            median(within).toNanos() / 1e6,
                            gap.length.toMillis(),
                            gap.from));
        }
        return table.toString();
    }

    /** Fails if a write gap exceeds its scenario's limit, or the median write exceeds a tenth of that limit. */
    void checkGaps(List<Op> ops) {
        for (Window window : windows) {
            Gap gap = longestGap(window, ops);
            assertThat(gap.length)
                    .as("longest gap: %s, from %s", window.what, gap.from)
                    .isLessThan(window.longestGap);
            assertThat(median(within(window, ops)))
                    .as("median write: " + window.what)
                    .isLessThan(window.longestGap.dividedBy(10));
        }
    }

    private static List<Op> within(Window window, List<Op> ops) {
        return writes(ops).stream().filter(op -> window.has(doneNs(op))).toList();
    }

    private static Duration median(List<Op> writes) {
        return Duration.ofNanos(writes.stream()
                .mapToLong(op -> doneNs(op) - op.invokedNs())
                .sorted()
                .skip(writes.size() / 2)
                .findFirst()
                .orElse(0));
    }

    /**
     * The longest time without a write. It includes the time before the first one, since a scenario can stop all writes
     * at once.
     */
    private static Gap longestGap(Window window, List<Op> ops) {
        long lastNs = window.fromNs;
        var longest = new Gap(window.timeOf(lastNs), Duration.ZERO);
        for (long doneNs : within(window, ops).stream()
                .mapToLong(ScenarioTimeline::doneNs)
                .sorted()
                .toArray()) {
            if (doneNs - lastNs > longest.length.toNanos()) {
                longest = new Gap(window.timeOf(lastNs), Duration.ofNanos(doneNs - lastNs));
            }
            lastNs = doneNs;
        }
        return longest;
    }

    private static long doneNs(Op op) {
        return Objects.requireNonNull(op.done()).completedNs();
    }

    private static List<Op> writes(List<Op> ops) {
        return ops.stream()
                .filter(op -> op.call() instanceof Call.Write && op.succeeded())
                .toList();
    }
}
