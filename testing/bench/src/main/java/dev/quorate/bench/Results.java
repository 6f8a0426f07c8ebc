package dev.quorate.bench;

import dev.quorate.bench.server.Side;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;

/** Collects the samples of each row and {@link Side}, and computes their medians and the ratios between sides. */
public final class Results {
    private record Cell(Row row, Side side) {}

    private final List<Row> rows;
    private final List<Side> sides;
    private final Map<Cell, List<Sample>> samples = new HashMap<>();

    /** @param sides the side under test, followed by the sides that it is compared with */
    Results(List<Row> rows, List<Side> sides) {
        this.rows = List.copyOf(rows);
        this.sides = List.copyOf(sides);
    }

    List<Row> rows() {
        return rows;
    }

    /** Returns the results of some rows. */
    Results only(Predicate<Row> kept) {
        var selected = new Results(rows.stream().filter(kept).toList(), sides);
        selected.samples.putAll(samples);
        return selected;
    }

    /** Returns whether any other side is better than the side under test. */
    boolean isLoss(Row row) {
        return sides.stream().anyMatch(side -> ratio(row, side) < 1);
    }

    List<Side> sides() {
        return sides;
    }

    void add(Row row, Side side, Sample sample) {
        samples.computeIfAbsent(new Cell(row, side), cell -> new ArrayList<>()).add(sample);
    }

    boolean has(Row row, Side side) {
        return samples.containsKey(new Cell(row, side));
    }

    /** Returns a field's value in each run that has measured it. */
    double[] values(Row row, Side side, ToDoubleFunction<Sample> field) {
        return samples.getOrDefault(new Cell(row, side), List.of()).stream()
                .mapToDouble(field)
                .filter(Double::isFinite)
                .toArray();
    }

    /** Returns the row's figure, as the median over the runs, or NaN. */
    double figure(Row row, Side side) {
        return median(values(row, side, row.figure()::of));
    }

    /** Returns how many times better the side under test is than {@code other}, or NaN. */
    double ratio(Row row, Side other) {
        return row.figure().ratio(figure(row, sides.getFirst()), figure(row, other));
    }

    /** Returns the median, which is the mean of the middle two for an even count, and NaN for no values. */
    public static double median(double... values) {
        if (values.length == 0) {
            return Double.NaN;
        }
        double[] sorted = values.clone();
        Arrays.sort(sorted);
        int middle = sorted.length / 2;
        return sorted.length % 2 == 1 ? sorted[middle] : (sorted[middle - 1] + sorted[middle]) / 2;
    }

    /** Formats a number with at least three significant digits: 0.123, 12.3, 123, 12,345. */
    public static String number(double value) {
        if (!Double.isFinite(value)) {
            return "–";
        }
        double size = Math.abs(value);
        String format = size >= 100 ? "%,.0f" : size >= 10 ? "%.1f" : size >= 1 ? "%.2f" : "%.3f";
        return String.format(Locale.ROOT, format, value);
    }
}
