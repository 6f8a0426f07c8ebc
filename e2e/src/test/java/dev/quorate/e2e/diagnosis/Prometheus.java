package dev.quorate.e2e.diagnosis;

import com.fasterxml.jackson.databind.ObjectMapper;
import dev.quorate.testkit.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Evaluates the chart's alert rules with promtool, on scrapes that each last longer than any rule waits. */
final class Prometheus {
    private static final Path RULES = Path.of("..", "charts", "quorate-operator", "files", "alerts.yaml");
    private static final Pattern SAMPLE = Pattern.compile("(\\w+)(?:\\{(.*?),?})? (-?[\\d.]+(?:E-?\\d+)?)");
    private static final int MINUTES = 20;

    private Prometheus() {}

    /** The samples of all targets at one moment. */
    static final class Scrape {
        private final Map<String, String> values = new TreeMap<>();

        /** @param targetLabels those that the chart's monitors add, each followed by a comma */
        void add(String page, String targetLabels) {
            page.lines().map(SAMPLE::matcher).filter(Matcher::matches).forEach(sample -> {
                String labels = targetLabels + (sample.group(2) == null ? "" : sample.group(2));
                values.put(sample.group(1) + "{" + labels + "}", Double.toString(Double.parseDouble(sample.group(3))));
            });
        }
    }

    /** Asserts that the alerts fire at the end of the first scrape, and no longer at the end of the second. */
    static void assertFireAndEnd(List<String> alerts, Scrape during, Scrape after, Path folder)
            throws IOException, InterruptedException {
        String rules = Files.readString(RULES);
        var names = new TreeSet<>(during.values.keySet());
        names.addAll(after.values.keySet());
        var series = names.stream()
                .filter(name -> rules.contains(name.substring(0, name.indexOf('{'))))
                .map(name -> Map.of("series", name, "values", values(during, name) + " " + values(after, name)))
                .toList();
        String firing = "count(count by (alertname) (ALERTS{alertstate=\"firing\", alertname=~\""
                + String.join("|", alerts) + "\"}))";
        var checks = List.of(
                Map.of(
                        "expr",
                        firing,
                        "eval_time",
                        MINUTES + "m",
                        "exp_samples",
                        List.of(Map.of("labels", "{}", "value", alerts.size()))),
                Map.of("expr", firing, "eval_time", 2 * MINUTES + "m", "exp_samples", List.of()));
        Files.writeString(folder.resolve("alerts.yaml"), rules);
        new ObjectMapper()
                .writeValue(
                        folder.resolve("alerts_test.yaml").toFile(),
                        Map.of(
                                "rule_files",
                                List.of("alerts.yaml"),
                                "tests",
                                List.of(Map.of("interval", "1m", "input_series", series, "promql_expr_test", checks))));
        Programs.assertExit(
                0, new ProcessBuilder("promtool", "test", "rules", "alerts_test.yaml").directory(folder.toFile()));
    }

    private static String values(Scrape scrape, String series) {
        String value = scrape.values.get(series);
        return value == null ? "stale _x" + MINUTES : value + "+0x" + MINUTES;
    }
}
