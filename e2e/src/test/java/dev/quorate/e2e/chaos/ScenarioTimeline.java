package dev.quorate.e2e.chaos;

import dev.quorate.sim.history.Call;
import dev.quorate.sim.history.Op;
import dev.quorate.testkit.Durations;
import dev.quorate.testkit.Durations.Comparison;
import dev.quorate.testkit.Durations.Limit;
import java.time.Duration;
import java.time.LocalTime;
import java.time.ZoneId;
import java.time.temporal.ChronoUnit;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** Records when each scenario ran, and measures the write gaps and latencies that clients saw during it. */
final class ScenarioTimeline {
    /** A change takes about ten times as many sequential messages and fsyncs as a write. */
    private static final int CALM_WRITES = 10;

    /** A median would hide a long pause in one scenario, so none may exceed this multiple of its limit. */
    private static final int OUTLIER = 3;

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
     * @param longestGap the limit for the time without a write by any client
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
                            within.isEmpty()
                                    ? 0
                                    : Durations.median(latencies(within)).toNanos() / 1e6,
                            gap.length.toMillis(),
                            gap.from));
        }
        return table.toString();
    }

    /**
     * Compares the scenarios that have the same limit with it: the median of their longest gaps, each gap, and each
     * scenario's median write, which gets a tenth of the limit. The writes outside all scenarios are the baseline.
     */
    List<Comparison> durations(List<Op> ops) {
        List<Duration> calm = latencies(writes(ops).stream()
                .filter(op -> windows.stream().noneMatch(window -> window.has(doneNs(op))))
                .toList());
        List<Comparison> comparisons = new ArrayList<>();
        Map<Duration, List<Duration>> gapsByLimit = new TreeMap<>();
        for (Window window : windows) {
            List<Op> within = within(window, ops);
            if (within.isEmpty()) {
                continue; // The clients had not started. Every later scenario waits for a write.
            }
            Duration gap = longestGap(window, ops).length;
            gapsByLimit
                    .computeIfAbsent(window.longestGap, limit -> new ArrayList<>())
                    .add(gap);
            comparisons.add(new Comparison(
                    "longest gap: " + window.what,
                    List.of(gap),
                    Limit.of(window.longestGap.multipliedBy(OUTLIER), CALM_WRITES, calm)));
            comparisons.add(new Comparison(
                    "write: " + window.what, latencies(within), Limit.of(window.longestGap.dividedBy(10), 1, calm)));
        }
        gapsByLimit.forEach((limit, gaps) ->
                comparisons.add(new Comparison("longest gaps", gaps, Limit.of(limit, CALM_WRITES, calm))));
        return comparisons;
    }

    private static List<Op> within(Window window, List<Op> ops) {
        return writes(ops).stream().filter(op -> window.has(doneNs(op))).toList();
    }

    private static List<Duration> latencies(List<Op> writes) {
        return writes.stream()
                .map(op -> Duration.ofNanos(doneNs(op) - op.invokedNs()))
                .toList();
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
