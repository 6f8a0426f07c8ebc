package dev.quorate.e2e.soak;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Locale;
import java.util.stream.Collectors;

/** All samples of a soak. */
final class ResourceLog {
    static final String CHART = "resources.svg";

    private final List<Series> all = new ArrayList<>();

    void add(Resource resource, int member, Duration time, long value) {
        Series series = all.stream()
                .filter(known -> known.resource() == resource && known.member() == member)
                .findFirst()
                .orElse(null);
        if (series == null) {
            series = new Series(resource, member, new ArrayList<>());
            all.add(series);
            all.sort(Comparator.comparing(Series::resource).thenComparingInt(Series::member));
        }
        series.samples().add(new Series.Sample(time, value));
    }

    /** The last sample of each resource. */
    String latest() {
        return all.stream()
                .map(series -> "%s of %d: %s"
                        .formatted(
                                series.resource().title(),
                                series.member(),
                                series.resource()
                                        .format(series.samples().getLast().value())))
                .collect(Collectors.joining(", "));
    }

    List<String> summary() {
        return all.stream().map(Series::summary).toList();
    }

    void requireNoGrowth() {
        List<String> growing =
                all.stream().filter(Series::keepsGrowing).map(Series::summary).toList();
        if (!growing.isEmpty()) {
            throw new AssertionError("These keep growing:\n" + String.join("\n", growing));
        }
    }

    /** Writes the chart, and the samples as {@code resources.csv}. */
    void write(Path folder) throws IOException {
        var rows = new ArrayList<>(List.of("resource,member,seconds,value"));
        for (Series series : all) {
            String name = series.resource().name().toLowerCase(Locale.ROOT);
            for (Series.Sample sample : series.samples()) {
                rows.add(name + "," + series.member() + "," + sample.time().toSeconds() + "," + sample.value());
            }
        }
        Files.write(folder.resolve("resources.csv"), rows);
        Files.writeString(folder.resolve(CHART), ResourceChart.svg(all));
    }
}
