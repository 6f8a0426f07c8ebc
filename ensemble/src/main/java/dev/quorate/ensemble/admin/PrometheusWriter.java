package dev.quorate.ensemble.admin;

import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.metrics.Tally;
import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.Collector.MetricFamilySamples.Sample;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/** Collects the metric families of one scrape. */
public final class PrometheusWriter implements MetricWriter {
    static final double NS_PER_MS = 1e6;

    private static final double NS_PER_SECOND = 1e9;
    private static final double[] QUANTILES = {0.5, 0.9, 0.99, 0.999};
    /** Counters are untyped, because the counter type would append {@code _total} to ZooKeeper's names. */
    private static final Collector.Type COUNTER = Collector.Type.UNKNOWN;

    /** The values of a histogram's label {@code le}. */
    private static final List<String> BOUNDS = Stream.concat(
                    Histogram.BOUNDS_NS.stream().map(PrometheusWriter::formatSeconds), Stream.of("+Inf"))
            .toList();

    private final List<MetricFamilySamples> families = new ArrayList<>();

    PrometheusWriter() {}

    List<MetricFamilySamples> families() {
        return families;
    }

    @Override
    public void gauge(String name, String help, Number value) {
        add(name, Collector.Type.GAUGE, help, List.of(sample(name, value)));
    }

    @Override
    public void counter(String name, String help, Number value) {
        add(name, COUNTER, help, List.of(sample(name, value)));
    }

    @Override
    public void summary(String name, String help, Histogram ns) {
        var samples = new ArrayList<Sample>();
        for (double quantile : QUANTILES) {
            var label = List.of(Collector.doubleToGoString(quantile));
            samples.add(new Sample(name, List.of("quantile"), label, ns.quantile(quantile) / NS_PER_MS));
        }
        samples.add(sample(name + "_count", ns.count()));
        samples.add(sample(name + "_sum", ns.sum() / NS_PER_MS));
        add(name, Collector.Type.SUMMARY, help, samples);
    }

    @Override
    public void summary(String name, String help, Tally.Values counts) {
        var samples = List.of(sample(name + "_count", counts.samples()), sample(name + "_sum", counts.sum()));
        add(name, Collector.Type.SUMMARY, help, samples);
    }

    @Override
    public void leaderGauge(String name, String help, Number value) {
        gauge(name, help, value);
    }

    @Override
    public void resettableGauge(
            String name, String help, Number sinceStart, Function<ServerStats.Values, Number> sinceReset) {
        gauge(name, help, sinceStart);
    }

    @Override
    public void resettableCounter(
            String name, String help, Number sinceStart, Function<ServerStats.Values, Number> sinceReset) {
        counter(name, help, sinceStart);
    }

    @Override
    public void lastDuration(String name, String event, long lastMs, Histogram ns) {
        gauge(name, "Duration of the last " + event + ", in milliseconds.", lastMs);
        counter(name + "_count", "Number of " + event + "s taken (ZooKeeper's name).", ns.count());
        counter(name + "_sum", "Total duration of " + event + "s, in milliseconds.", ns.sum() / NS_PER_MS);
    }

    /** Durations, reported in seconds. */
    void histogram(String name, String help, Histogram ns) {
        add(name, Collector.Type.HISTOGRAM, help, histogramSamples(name, ns, List.of(), List.of()));
    }

    /** Returns a writer of metrics that have one series for each of the items. The number of items must be bounded. */
    public <T> Labeled<T> labeled(Collection<T> items, List<String> labels, Function<T, List<String>> labelValues) {
        return new Labeled<>(items, labels, labelValues);
    }

    /** Writes metrics that share their labels. */
    public final class Labeled<T> {
        private final Collection<T> items;
        private final List<String> labels;
        private final Function<T, List<String>> labelValues;

        private Labeled(Collection<T> items, List<String> labels, Function<T, List<String>> labelValues) {
            this.items = items;
            this.labels = labels;
            this.labelValues = labelValues;
        }

        public void gauge(String name, String help, Function<T, Number> value) {
            add(name, Collector.Type.GAUGE, help, samples(name, value));
        }

        public void counter(String name, String help, Function<T, Number> value) {
            add(name, COUNTER, help, samples(name, value));
        }

        void histogram(String name, String help, Function<T, Histogram> ns) {
            var samples = items.stream()
                    .flatMap(item -> histogramSamples(name, ns.apply(item), labels, labelValues.apply(item)).stream());
            add(name, Collector.Type.HISTOGRAM, help, samples.toList());
        }

        private List<Sample> samples(String name, Function<T, Number> value) {
            return items.stream()
                    .map(item -> new Sample(
                            name,
                            labels,
                            labelValues.apply(item),
                            value.apply(item).doubleValue()))
                    .toList();
        }
    }

    private void add(String name, Collector.Type type, String help, List<Sample> samples) {
        families.add(new MetricFamilySamples(name, type, help, samples));
    }

    private static Sample sample(String name, Number value) {
        return new Sample(name, List.of(), List.of(), value.doubleValue());
    }

    private static List<Sample> histogramSamples(String name, Histogram ns, List<String> labels, List<String> values) {
        long[] counts = ns.cumulativeCounts();
        int last = counts.length - 1;
        var samples = new ArrayList<Sample>();
        String bucket = name + "_bucket";
        List<String> bucketLabels = append(labels, "le");
        for (int i = 0; i <= last; i++) {
            samples.add(new Sample(bucket, bucketLabels, append(values, BOUNDS.get(i)), (double) counts[i]));
        }
        samples.add(new Sample(name + "_count", labels, values, (double) counts[last]));
        samples.add(new Sample(name + "_sum", labels, values, ns.sum() / NS_PER_SECOND));
        return samples;
    }

    private static List<String> append(List<String> list, String last) {
        var longer = new ArrayList<>(list);
        longer.add(last);
        return longer;
    }

    private static String formatSeconds(long ns) {
        return BigDecimal.valueOf(ns, 9).stripTrailingZeros().toPlainString();
    }
}
