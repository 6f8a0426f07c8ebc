package dev.quorate.bench;

import static dev.quorate.bench.Results.number;

import dev.quorate.bench.server.Side;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.function.DoubleBinaryOperator;
import java.util.function.Predicate;
import java.util.function.ToDoubleFunction;
import java.util.stream.IntStream;

/** Collects the turns of a {@link Comparison}, and reports each row's {@link Ratio} and verdict. */
final class ComparisonReport {
    private static final double PERCENT = 100;

    private final List<Row> rows;
    private final Side candidate;
    private final List<Side> baselines;
    /** For each row and start, the turns of each side. Turns with the same index form a pair. */
    private final Map<Row, List<Map<Side, List<Turn>>>> starts = new HashMap<>();

    /** @param sides the candidate, followed by the builds that it is compared with */
    ComparisonReport(List<Row> rows, List<Side> sides) {
        this.rows = List.copyOf(rows);
        this.candidate = sides.getFirst();
        this.baselines = List.copyOf(sides.subList(1, sides.size()));
        rows.forEach(row -> starts.put(row, new ArrayList<>()));
    }

    /** Adds the turns of one start, of which every side has equally many. */
    void add(Row row, Map<Side, List<Turn>> turns) {
        starts(row).add(turns);
    }

    private List<Map<Side, List<Turn>>> starts(Row row) {
        return starts.getOrDefault(row, List.of());
    }

    /** Whether the row has enough starts for an interval. */
    private boolean isMeasured(Row row) {
        return starts(row).size() >= 2;
    }

    /** Returns the rows with a confirmed loss, as "ROW against BUILD". */
    List<String> losses() {
        return rowsWith(Ratio::confirmsLoss);
    }

    private List<String> rowsWith(Predicate<Ratio> verdict) {
        return baselines.stream()
                .flatMap(baseline -> rows.stream()
                        .filter(row -> isMeasured(row) && verdict.test(verdictRatio(row, baseline)))
                        .map(row -> row.name() + " against " + baseline.title()))
                .toList();
    }

    /** Returns the candidate's ratio in each pair of turns of the latest start. */
    double[] latestRatios(Row row, Side baseline) {
        return pairRatios(starts(row).getLast(), baseline, row.figure()::of, row.figure()::ratio);
    }

    /** A build that is cheaper when idle leaves the other one more of the machine. The interval allows for that. */
    private Ratio verdictRatio(Row row, Side baseline) {
        double bias = Math.abs(waitingShare(row, candidate) - waitingShare(row, baseline));
        return ratio(row, baseline, row.figure()::of, row.figure()::ratio).allowingFor(bias);
    }

    private Ratio ratio(Row row, Side baseline, ToDoubleFunction<Sample> field, DoubleBinaryOperator timesBetter) {
        return Ratio.of(
                starts(row).stream()
                        .map(start -> pairRatios(start, baseline, field, timesBetter))
                        .toList(),
                rows.size() * baselines.size());
    }

    private double[] pairRatios(
            Map<Side, List<Turn>> start,
            Side baseline,
            ToDoubleFunction<Sample> field,
            DoubleBinaryOperator timesBetter) {
        List<Turn> ours = start.getOrDefault(candidate, List.of());
        List<Turn> theirs = start.getOrDefault(baseline, List.of());
        return IntStream.range(0, ours.size())
                .mapToDouble(i -> timesBetter.applyAsDouble(
                        field.applyAsDouble(ours.get(i).sample()),
                        field.applyAsDouble(theirs.get(i).sample())))
                .toArray();
    }

    private double[] values(Row row, Side side, ToDoubleFunction<Turn> field) {
        return starts(row).stream()
                .flatMap(start -> start.getOrDefault(side, List.of()).stream())
                .mapToDouble(field)
                .toArray();
    }

    private double waitingShare(Row row, Side side) {
        return Ratio.mean(values(row, side, Turn::waitingShare));
    }

    /** Returns a table for each baseline, and the overall verdict. */
    String text() {
        var text = new StringBuilder();
        for (Side baseline : baselines) {
            text.append(Tables.heading(
                    List.of("row", "unit", candidate.title(), baseline.title(), "ratio", "interval", "verdict")));
            rows.forEach(row -> text.append(lines(row, baseline)));
            text.append('\n');
        }
        double waitingShare = rows.stream()
                .filter(this::isMeasured)
                .mapToDouble(row -> waitingShare(row, candidate))
                .max()
                .orElse(Double.NaN);
        List<String> losses = losses();
        List<String> open = rowsWith(ratio -> !ratio.confirmsLoss() && !ratio.isNoSlower());
        return text.append(String.format(
                        Locale.ROOT,
                        """
                        A ratio says how many times better %s is. The verdicts hold together with %.0f %% confidence.
                        Waiting builds used up to %s %% of the CPUs.
                        %s%s
                        """,
                        candidate.title(),
                        PERCENT * Ratio.CONFIDENCE,
                        number(PERCENT * waitingShare),
                        open.isEmpty() ? "" : "Inconclusive, so raise --starts: " + String.join(", ", open) + ".\n",
                        losses.isEmpty() ? "No confirmed loss." : "Confirmed loss: " + String.join(", ", losses) + "."))
                .toString();
    }

    private String lines(Row row, Side baseline) {
        if (!isMeasured(row)) {
            return Tables.line(List.of(row.name(), row.figure().unit(), "", "", "", "", "failed"));
        }
        Ratio ratio = verdictRatio(row, baseline);
        return Tables.line(List.of(
                        row.name(),
                        row.figure().unit(),
                        typical(row, candidate, row.figure()::of),
                        typical(row, baseline, row.figure()::of),
                        number(ratio.estimate()),
                        interval(ratio),
                        verdict(ratio)))
                + costLine(row, baseline, "CPU µs/op", Sample::memberCpuMicros)
                + costLine(row, baseline, "allocated B/op", Sample::allocatedBytes);
    }

    private static String verdict(Ratio ratio) {
        if (ratio.confirmsLoss()) {
            return ratio.isNoSlower() ? "**loss**, below 10 %" : "**loss**";
        }
        return ratio.confirmsGain() ? "gain" : ratio.isNoSlower() ? "no slower" : "inconclusive";
    }

    /** Returns nothing if the row does not measure this cost. */
    private String costLine(Row row, Side baseline, String unit, ToDoubleFunction<Sample> cost) {
        Ratio ratio = ratio(row, baseline, cost, (ours, theirs) -> theirs / ours);
        return !Double.isFinite(ratio.high())
                ? ""
                : Tables.line(List.of(
                        "",
                        unit,
                        typical(row, candidate, cost),
                        typical(row, baseline, cost),
                        number(ratio.estimate()),
                        interval(ratio),
                        ""));
    }

    private String typical(Row row, Side side, ToDoubleFunction<Sample> field) {
        return number(Ratio.geometricMean(values(row, side, turn -> field.applyAsDouble(turn.sample()))));
    }

    private static String interval(Ratio ratio) {
        return number(ratio.low()) + " to " + number(ratio.high());
    }
}
