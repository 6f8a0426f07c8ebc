package dev.quorate.bench;

import static dev.quorate.bench.Results.median;
import static dev.quorate.bench.Results.number;

import dev.quorate.bench.server.Side;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.DoubleSummaryStatistics;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Formats the results as Markdown and CSV. Rows and sides without samples are omitted. */
public final class Tables {
    private static final double PERCENT = 100;
    private static final List<Figure> PERCENTILES = List.of(Figure.P50, Figure.P99, Figure.P999, Figure.MAX);
    private static final List<String> DETAIL_HEADINGS = List.of(
            "row",
            "side",
            "spread %",
            "p50 ms",
            "p99 ms",
            "p99.9 ms",
            "max ms",
            "CPU µs",
            "generator's CPU %",
            "disconnects");

    private final Results results;
    private final List<Row> rows;
    private final List<Side> sides;

    Tables(Results results) {
        this.results = results;
        this.rows = results.rows().stream()
                .filter(row -> results.sides().stream().anyMatch(side -> results.has(row, side)))
                .toList();
        this.sides = results.sides().stream()
                .filter(side -> results.rows().stream().anyMatch(row -> results.has(row, side)))
                .toList();
    }

    /** Returns each row's figure for each side, with the ratios. */
    String summary() {
        var headings = new ArrayList<>(List.of("row", "unit"));
        sides.forEach(side -> headings.add(side.title()));
        var table = new StringBuilder(heading(headings));
        for (Row row : rows) {
            var cells = new ArrayList<>(List.of(row.title(), row.figure().unit()));
            sides.forEach(side -> cells.add(summaryCell(row, side)));
            table.append(line(cells));
        }
        return table.toString();
    }

    private String summaryCell(Row row, Side side) {
        if (!results.has(row, side)) {
            return row.appliesTo(side) ? "failed" : "";
        }
        String figure = number(results.figure(row, side));
        double ratio = results.ratio(row, side);
        return side.equals(results.sides().getFirst()) || !Double.isFinite(ratio)
                ? figure
                : figure + " (**" + number(ratio) + " ×**)";
    }

    /** Returns the spread, the latencies and the CPU times, without the figures that the summary has. */
    String details() {
        return heading(DETAIL_HEADINGS)
                + detailLines(false).stream().map(Tables::line).collect(Collectors.joining());
    }

    /** Returns the details and the figures as CSV. Numbers lose their thousands separators, so no cell needs quotes. */
    String csv() {
        List<String> headings = Stream.concat(DETAIL_HEADINGS.stream(), Stream.of("figure", "unit"))
                .toList();
        return Stream.concat(Stream.of(headings), detailLines(true).stream())
                .map(cells ->
                        cells.stream().map(cell -> cell.replace(",", "")).collect(Collectors.joining(",", "", "\n")))
                .collect(Collectors.joining());
    }

    private List<List<String>> detailLines(boolean withFigures) {
        var lines = new ArrayList<List<String>>();
        var shown = new HashSet<List<?>>();
        for (Row row : rows) {
            boolean firstOfWorkload = shown.add(List.of(row.stage(), row.workload()));
            for (Side side : sides) {
                if (results.has(row, side)) {
                    var cells = new ArrayList<>(List.of(row.name(), side.title(), spread(row, side)));
                    workloadCells(row, side).forEach(cell -> cells.add(firstOfWorkload ? cell : ""));
                    if (withFigures) {
                        cells.addAll(List.of(
                                number(results.figure(row, side)), row.figure().unit()));
                    }
                    lines.add(cells);
                }
            }
        }
        return lines;
    }

    private List<String> workloadCells(Row row, Side side) {
        var cells = new ArrayList<String>();
        for (Figure percentile : PERCENTILES) {
            boolean inSummary = rows.stream()
                    .anyMatch(other -> other.stage() == row.stage()
                            && other.workload().equals(row.workload())
                            && other.figure() == percentile);
            cells.add(inSummary ? "" : medianCell(results.values(row, side, percentile::of)));
        }
        cells.add(medianCell(results.values(row, side, Sample::memberCpuMicros)));
        cells.add(medianCell(results.values(row, side, sample -> PERCENT * sample.generatorShare())));
        double[] disconnects = results.values(row, side, Sample::disconnects);
        cells.add(
                disconnects.length == 0
                        ? ""
                        : Long.toString(Math.round(Arrays.stream(disconnects).sum())));
        return cells;
    }

    /** Returns the difference between the highest and the lowest run, relative to the median. */
    private String spread(Row row, Side side) {
        double[] figures = results.values(row, side, row.figure()::of);
        DoubleSummaryStatistics range = Arrays.stream(figures).summaryStatistics();
        return figures.length < 2 || median(figures) == 0
                ? ""
                : String.format(Locale.ROOT, "%.0f", PERCENT * (range.getMax() - range.getMin()) / median(figures));
    }

    private static String medianCell(double[] values) {
        return values.length == 0 ? "" : number(median(values));
    }

    /** The first two columns are text, and the others are numbers. */
    public static String heading(List<String> titles) {
        return line(titles) + "|---|---|" + "---:|".repeat(titles.size() - 2) + "\n";
    }

    public static String line(List<String> cells) {
        return "| " + String.join(" | ", cells) + " |\n";
    }
}
