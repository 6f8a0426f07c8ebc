package dev.quorate.operator.reconcile;

import dev.quorate.operator.desired.meta.ResourceNames;
import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples.Sample;
import io.prometheus.client.CollectorRegistry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Exports a registry with chosen {@code commonLabels} on each series about an Ensemble, so that alerts need no join. */
public final class CommonLabelMetrics extends Collector {
    private final CollectorRegistry plain;
    private final List<String> keys;
    private final Function<ResourceNames, Map<String, String>> commonLabels;

    public CommonLabelMetrics(
            CollectorRegistry plain, List<String> keys, Function<ResourceNames, Map<String, String>> commonLabels) {
        this.plain = plain;
        this.keys = keys;
        this.commonLabels = commonLabels;
    }

    @Override
    public List<MetricFamilySamples> collect() {
        return Collections.list(plain.metricFamilySamples()).stream()
                .map(family -> new MetricFamilySamples(
                        family.name,
                        family.unit,
                        family.type,
                        family.help,
                        family.samples.stream().map(this::labeled).toList()))
                .toList();
    }

    private Sample labeled(Sample sample) {
        if (Collections.indexOfSubList(sample.labelNames, EnsembleMetrics.LABELS) != 0) {
            return sample;
        }
        Map<String, String> labels =
                commonLabels.apply(new ResourceNames(sample.labelValues.get(0), sample.labelValues.get(1)));
        var names = new ArrayList<>(sample.labelNames);
        var values = new ArrayList<>(sample.labelValues);
        for (String key : keys) {
            // Prometheus names a Pod's label like this. A repeated name would fail the whole scrape.
            String name = key.replaceAll("\\W", "_");
            if (labels.containsKey(key) && !names.contains(name)) {
                names.add(name);
                values.add(labels.get(key));
            }
        }
        return new Sample(sample.name, names, values, sample.value);
    }
}
