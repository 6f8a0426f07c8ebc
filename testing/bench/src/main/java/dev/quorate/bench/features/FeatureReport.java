package dev.quorate.bench.features;

import static java.util.Objects.requireNonNullElse;

import dev.quorate.bench.Results;
import dev.quorate.bench.Tables;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** Formats the results of the feature suite. A line is printed and appended to the CSV file as soon as it is known. */
final class FeatureReport {
    private static final List<String> HEADINGS = List.of(
            "row",
            "baseline",
            "size",
            "ms",
            "CPU ms",
            "baseline ms",
            "baseline CPU ms",
            "ratio",
            "CPU ratio",
            "growth",
            "CPU growth");

    private final Path csv;
    private final PrintStream progress;
    private final Map<String, Cost> smallCosts = new HashMap<>();
    private final Map<String, String> linesByRow = new LinkedHashMap<>();

    FeatureReport(Path csv, PrintStream progress) throws IOException {
        this.csv = csv;
        this.progress = progress;
        Files.writeString(csv, String.join(",", HEADINGS) + "\n");
        progress.print(Tables.heading(HEADINGS));
    }

    /** A cost is null if its job has failed, and {@link Cost#UNKNOWN} if that has not run. */
    void add(Feature row, boolean large, @Nullable Cost ours, @Nullable Cost baseline) throws IOException {
        Cost cost = requireNonNullElse(ours, Cost.UNKNOWN);
        Cost other = requireNonNullElse(baseline, Cost.UNKNOWN);
        Cost small = smallCosts.getOrDefault(row.name(), Cost.UNKNOWN);
        if (!large) {
            smallCosts.put(row.name(), cost);
        }
        List<String> cells = List.of(
                row.name(),
                row.baseline().title(),
                String.format(
                        Locale.ROOT,
                        "%,d %s",
                        row.sizes().of(large),
                        row.sizes().unit()),
                ours == null ? "failed" : cell(cost.ms()),
                cell(cost.cpuMs()),
                baseline == null ? "failed" : cell(other.ms()),
                cell(other.cpuMs()),
                cell(cost.ms() / other.ms()),
                cell(cost.cpuMs() / other.cpuMs()),
                cell(cost.ms() / small.ms()),
                cell(cost.cpuMs() / small.cpuMs()));
        Files.writeString(
                csv,
                cells.stream().map(cell -> cell.replace(",", "")).collect(Collectors.joining(",", "", "\n")),
                StandardOpenOption.APPEND);
        progress.print(Tables.line(cells));
        linesByRow.merge(row.name(), Tables.line(cells), String::concat);
    }

    private static String cell(double value) {
        return Double.isFinite(value) ? Results.number(value) : "";
    }

    /** Returns all lines as Markdown, with the two sizes of a row together. */
    String table() {
        return Tables.heading(HEADINGS) + String.join("", linesByRow.values());
    }
}
