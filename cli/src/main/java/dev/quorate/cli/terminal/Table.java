package dev.quorate.cli.terminal;

import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Aligned columns in the style of kubectl. Every cell is escaped. */
public final class Table {
    private static final String GAP = "   ";
    private static final int ALWAYS_ALIGNED_CHARS = 256;
    private static final int MAX_WIDTH_OVER_MEAN = 16;

    private final List<List<String>> rows = new ArrayList<>();

    /** Without headers, the table is a list of names and values. */
    public Table(String... headers) {
        if (headers.length > 0) {
            rows.add(List.of(headers));
        }
    }

    /** Adds a row. A null cell is shown as a dash. */
    public Table row(@Nullable Object... cells) {
        var row = new ArrayList<String>();
        for (Object cell : cells) {
            row.add(cell == null ? "-" : SafeText.line(cell.toString()));
        }
        rows.add(row);
        return this;
    }

    Stream<String> lines() {
        int columns = rows.stream().mapToInt(List::size).max().orElse(0);
        int[] widths = IntStream.range(0, columns).map(this::width).toArray();
        return rows.stream().map(row -> align(row, widths));
    }

    /** A cell that is far longer than the others sticks out, so that the padding stays in proportion to the cells. */
    private int width(int column) {
        int[] lengths = rows.stream()
                .filter(row -> column < row.size())
                .mapToInt(row -> row.get(column).length())
                .toArray();
        double limit = Math.max(
                ALWAYS_ALIGNED_CHARS,
                MAX_WIDTH_OVER_MEAN * IntStream.of(lengths).average().orElse(0));
        return IntStream.of(lengths).filter(length -> length <= limit).max().orElse(0);
    }

    private static String align(List<String> row, int[] widths) {
        var line = new StringBuilder();
        for (int column = 0; column < row.size(); column++) {
            String cell = row.get(column);
            line.append(cell);
            if (column < row.size() - 1) {
                line.repeat(' ', Math.max(0, widths[column] - cell.length())).append(GAP);
            }
        }
        return line.toString();
    }
}
