package dev.quorate.bench;

import dev.quorate.bench.server.Side;
import java.util.DoubleSummaryStatistics;
import java.util.List;
import java.util.Locale;

/**
 * Draws an SVG bar chart that shows, for each row, how many times better the server under test is than another one. The
 * scale is logarithmic, and the bars start at 1, so twice as good and half as good are equally long. The chart has no
 * background, and its colors are legible on white and on black.
 */
final class Chart {
    private static final int WIDTH = 760;
    private static final int PLOT_LEFT = 350;
    private static final int PLOT_WIDTH = 380;
    private static final int PLOT_TOP = 52;
    private static final int LINE_HEIGHT = 19;
    private static final String GRAY = "#767d86";
    private static final String BETTER = "#2f81f7";
    private static final String WORSE = "#db6d28";

    private final Results results;
    private final Side other;
    private final List<Row> rows;
    /** The scale runs between these powers of two. */
    private final int lowestPower;

    private final int highestPower;

    Chart(Results results, Side other) {
        this.results = results;
        this.other = other;
        this.rows = results.rows().stream()
                .filter(row -> Double.isFinite(power(results.ratio(row, other))))
                .toList();
        DoubleSummaryStatistics powers = rows.stream()
                .mapToDouble(row -> power(results.ratio(row, other)))
                .summaryStatistics();
        this.lowestPower = (int) Math.floor(Math.min(0, powers.getMin()));
        this.highestPower = (int) Math.ceil(Math.max(1, powers.getMax()));
    }

    String title() {
        return "How many times better " + results.sides().getFirst().title() + " is than " + other.title();
    }

    String svg() {
        int bottom = PLOT_TOP + rows.size() * LINE_HEIGHT;
        var svg = new StringBuilder(format(
                "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' viewBox='0 0 %1$d %2$d'"
                        + " font-family='Helvetica, Arial, sans-serif' font-size='13' fill='%s'>",
                WIDTH, bottom + 6, GRAY));
        svg.append(format(
                "<text x='%d' y='18' text-anchor='middle' font-weight='bold'>%s (log scale)</text>",
                WIDTH / 2, title()));
        for (int power = lowestPower; power <= highestPower; power++) {
            String label = power < 0 ? "1/" + (1L << -power) : Long.toString(1L << power);
            svg.append(format("<text x='%.1f' y='%d' text-anchor='middle'>%s ×</text>", x(power), PLOT_TOP - 8, label));
            svg.append(format(
                    "<path d='M%.1f %dV%d' stroke='%s' opacity='%s'/>",
                    x(power), PLOT_TOP - 2, bottom, GRAY, power == 0 ? "1" : "0.3"));
        }
        int y = PLOT_TOP;
        for (Row row : rows) {
            double power = power(results.ratio(row, other));
            svg.append(format("<text x='%d' y='%d' text-anchor='end'>%s</text>", PLOT_LEFT - 10, y + 13, row.title()));
            svg.append(format(
                    "<rect x='%.1f' y='%d' width='%.1f' height='12' fill='%s'/>",
                    x(Math.min(0, power)), y + 3, Math.abs(x(power) - x(0)), power < 0 ? WORSE : BETTER));
            y += LINE_HEIGHT;
        }
        return svg.append("</svg>\n").toString();
    }

    private static double power(double ratio) {
        return Math.log(ratio) / Math.log(2);
    }

    private double x(double power) {
        return PLOT_LEFT + PLOT_WIDTH * (power - lowestPower) / (highestPower - lowestPower);
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not a dependency
    private static String format(String element, Object... values) {
        return String.format(Locale.ROOT, element, values) + "\n";
    }
}
