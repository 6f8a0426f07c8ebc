package dev.quorate.e2e.soak;

import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** Draws one panel for each resource over time, from zero. The colors are legible on white and on black. */
final class ResourceChart {
    private static final int COLUMNS = 2;
    private static final int PANEL_WIDTH = 380;
    private static final int PANEL_HEIGHT = 165;
    private static final int PLOT_LEFT = 75;
    private static final int PLOT_TOP = 30;
    private static final int PLOT_WIDTH = 290;
    private static final int PLOT_HEIGHT = 105;
    private static final String GRAY = "#767d86";
    private static final List<String> MEMBER_COLORS = List.of("#2f81f7", "#db6d28", "#3fb950");

    private final StringBuilder svg = new StringBuilder();

    private ResourceChart() {}

    static String svg(List<Series> all) {
        var chart = new ResourceChart();
        chart.add(
                "<svg xmlns='http://www.w3.org/2000/svg' width='%d' height='%d' viewBox='0 0 %1$d %2$d'"
                        + " font-family='Helvetica, Arial, sans-serif' font-size='12' fill='%s'>",
                COLUMNS * PANEL_WIDTH, Math.ceilDiv(Resource.values().length, COLUMNS) * PANEL_HEIGHT, GRAY);
        int panel = 0;
        for (Resource resource : Resource.values()) {
            chart.add(
                    "<g transform='translate(%d %d)'>",
                    panel % COLUMNS * PANEL_WIDTH + PLOT_LEFT, panel / COLUMNS * PANEL_HEIGHT + PLOT_TOP);
            chart.addPanel(
                    resource,
                    all.stream().filter(series -> series.resource() == resource).toList());
            chart.add("</g>");
            panel++;
        }
        return chart.svg.append("</svg>\n").toString();
    }

    private void addPanel(Resource resource, List<Series> members) {
        List<Series.Sample> samples =
                members.stream().flatMap(series -> series.samples().stream()).toList();
        long max = Math.max(1, samples.stream().mapToLong(Series.Sample::value).reduce(0, Math::max));
        long seconds =
                samples.stream().mapToLong(sample -> sample.time().toSeconds()).reduce(1, Math::max);
        add("<text y='-10' font-weight='bold'>%s</text>", resource.title());
        add("<path d='M0 0V%dH%d' fill='none' stroke='%s'/>", PLOT_HEIGHT, PLOT_WIDTH, GRAY);
        add("<text x='-6' y='8' text-anchor='end'>%s</text>", resource.format(max));
        add("<text x='-6' y='%d' text-anchor='end'>0</text>", PLOT_HEIGHT);
        add("<text x='%d' y='%d' text-anchor='end'>%d min</text>", PLOT_WIDTH, PLOT_HEIGHT + 15, seconds / 60);
        int legendRight = PLOT_WIDTH;
        for (Series series : members.reversed()) {
            String color = MEMBER_COLORS.get(series.member() - 1);
            add(
                    "<text x='%d' y='-10' text-anchor='end' fill='%s'>member %d</text>",
                    legendRight, color, series.member());
            legendRight -= 66;
            String points = series.samples().stream()
                    .map(sample -> PLOT_WIDTH * sample.time().toSeconds() / seconds + ","
                            + (PLOT_HEIGHT - PLOT_HEIGHT * sample.value() / max))
                    .collect(Collectors.joining(" "));
            add("<polyline points='%s' fill='none' stroke='%s' stroke-linejoin='round'/>", points, color);
        }
    }

    @SuppressWarnings("AnnotateFormatMethod") // the annotation is not a dependency
    private void add(String element, Object... values) {
        svg.append(String.format(Locale.ROOT, element, values)).append('\n');
    }
}
