package dev.quorate.e2e.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.sim.history.Call;
import dev.quorate.sim.history.Op;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.LongSupplier;

/** What happened, from when to when, and what clients saw meanwhile. */
final class Scenarios {
    private final List<Window> windows = new ArrayList<>();
    private final LongSupplier clockNs;

    /** @param clockNs the one by which operations are timed */
    Scenarios(LongSupplier clockNs) {
        this.clockNs = clockNs;
    }

    private record Window(String what, Duration longestGap, long fromNs, long toNs) {
        boolean has(long ns) {
            return ns - fromNs >= 0 && ns - toNs <= 0;
        }
    }

    /**
     * Does it, and keeps when.
     *
     * @param longestGap how long there may be no write of any client
     */
    void add(String what, Duration longestGap, LoadedEnsemble.Action action) {
        long fromNs = clockNs.getAsLong();
        try {
            action.run();
        } catch (RuntimeException failed) {
            throw failed;
        } catch (Exception failed) {
            throw new IllegalStateException(what, failed);
        }
        windows.add(new Window(what, longestGap, fromNs, clockNs.getAsLong()));
    }

    /** A line for each scenario, as docs/testing.md has them. */
    String table(List<Op> ops) {
        var table = new StringBuilder(
                "| scenario | seconds | writes | p50 ms | longest gap ms |\n|---|---|---|---|---|\n");
        for (Window window : windows) {
            List<Op> within = within(window, ops);
            table.append("| %s | %.1f | %d | %.1f | %d |%n".formatted(window.what,
                    (window.toNs - window.fromNs) / 1e9, within.size(), median(within).toNanos() / 1e6,
                    longestGap(window, ops).toMillis()));
        }
        return table.toString();
    }

    /** Fails when nobody wrote for longer than a scenario allows, or most of its writes took a tenth of that. */
    void checkGaps(List<Op> ops) {
        for (Window window : windows) {
            assertThat(longestGap(window, ops)).as("longest gap: " + window.what).isLessThan(window.longestGap);
            assertThat(median(within(window, ops))).as("median write: " + window.what)
                    .isLessThan(window.longestGap.dividedBy(10));
        }
    }

    private static List<Op> within(Window window, List<Op> ops) {
        return writes(ops).stream().filter(op -> window.has(doneNs(op))).toList();
    }

    private static Duration median(List<Op> writes) {
        return Duration.ofNanos(writes.stream().mapToLong(op -> doneNs(op) - op.invokedNs()).sorted()
                .skip(writes.size() / 2).findFirst().orElse(0));
    }

    /** Before a write of any client; before the first one, too, since a scenario may stop all writes at once. */
    private static Duration longestGap(Window window, List<Op> ops) {
        long lastNs = window.fromNs;
        long longestNs = 0;
        for (long doneNs : within(window, ops).stream().mapToLong(Scenarios::doneNs).sorted().toArray()) {
            longestNs = Math.max(longestNs, doneNs - lastNs);
            lastNs = doneNs;
        }
        return Duration.ofNanos(longestNs);
    }

    private static long doneNs(Op op) {
        return Objects.requireNonNull(op.done()).completedNs();
    }

    private static List<Op> writes(List<Op> ops) {
        return ops.stream().filter(op -> op.call() instanceof Call.Write && op.succeeded()).toList();
    }
}
