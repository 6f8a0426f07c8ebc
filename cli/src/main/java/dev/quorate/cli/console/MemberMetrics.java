package dev.quorate.cli.console;

import dev.quorate.admin.diagnosis.Lag;
import java.util.Collection;
import java.util.HashMap;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * One scrape of a member's {@code /metrics}.
 *
 * @param values by name; the series of one name are summed, and also kept {@linkplain #ofTenant by tenant}
 * @param latencyBuckets the number of requests that took at most each bound, in seconds
 */
record MemberMetrics(long timeMs, Map<String, Double> values, NavigableMap<Double, Double> latencyBuckets) {
    private static final Pattern SAMPLE = Pattern.compile("(\\w+)(?:\\{(.*)})? (-?\\d+(?:\\.\\d+)?(?:E-?\\d+)?)");
    private static final Pattern BOUND = Pattern.compile("le=\"(\\d+(?:\\.\\d+)?|\\+Inf)\"");
    private static final Pattern TENANT = Pattern.compile("\\btenant=\"([^\"]+)\"");

    static MemberMetrics parse(long timeMs, String text) {
        var values = new HashMap<String, Double>();
        var buckets = new TreeMap<Double, Double>();
        text.lines().map(SAMPLE::matcher).filter(Matcher::matches).forEach(sample -> {
            double value = Double.parseDouble(sample.group(3));
            Matcher bound = BOUND.matcher(String.valueOf(sample.group(2)));
            if (sample.group(1).equals("quorate_request_duration_seconds_bucket") && bound.find()) {
                buckets.put(Double.parseDouble(bound.group(1).replace("+Inf", "Infinity")), value);
            } else {
                values.merge(sample.group(1), value, Double::sum);
                Matcher tenant = TENANT.matcher(String.valueOf(sample.group(2)));
                if (tenant.find()) {
                    values.merge(ofTenant(sample.group(1), tenant.group(1)), value, Double::sum);
                }
            }
        });
        return new MemberMetrics(timeMs, values, buckets);
    }

    /** Returns the name under which one tenant's share of a metric is kept. */
    static String ofTenant(String metric, String tenant) {
        return metric + "/" + tenant;
    }

    Stream<String> tenants() {
        String prefix = ofTenant("tenant_znodes", "");
        return values.keySet().stream()
                .filter(name -> name.startsWith(prefix))
                .map(name -> name.substring(prefix.length()));
    }

    /** Returns 0 for a metric that the member lacks. */
    double get(String name) {
        return values.getOrDefault(name, 0.0);
    }

    /** What happened on a member between two scrapes of the same process. */
    record Interval(MemberMetrics earlier, MemberMetrics later) {
        double increase(String name) {
            return Math.max(0, later.get(name) - earlier.get(name));
        }

        double perSecond(String name) {
            return increase(name) * 1000 / Math.max(1, later.timeMs - earlier.timeMs);
        }

        /** Returns the mean duration of an fsync, or null if none has finished. */
        @Nullable
        Double fsyncMs() {
            double count = increase("fsynctime_count");
            return count == 0 ? null : increase("fsynctime_sum") / count;
        }

        Lag.Work work() {
            long stalledBytes = earlier.get("log_queue_bytes") > 0 ? (long) later.get("log_queue_bytes") : 0;
            return new Lag.Work(fsyncMs(), stalledBytes, perSecond("jvm_gc_collection_seconds_sum"));
        }
    }

    /** Estimates a quantile of all members' request latency as Prometheus does. Returns null without requests. */
    static @Nullable Double latencyMs(Collection<Interval> intervals, double quantile) {
        var buckets = new TreeMap<Double, Double>();
        for (Interval interval : intervals) {
            interval.later.latencyBuckets.forEach((bound, count) -> buckets.merge(
                    bound, count - interval.earlier.latencyBuckets.getOrDefault(bound, 0.0), Double::sum));
        }
        if (buckets.isEmpty() || buckets.lastEntry().getValue() <= 0) {
            return null;
        }
        double rank = quantile * buckets.lastEntry().getValue();
        double lowerBound = 0;
        double lowerCount = 0;
        for (var bucket : buckets.headMap(Double.POSITIVE_INFINITY).entrySet()) {
            if (bucket.getValue() >= rank) {
                double share = (rank - lowerCount) / (bucket.getValue() - lowerCount);
                return 1000 * (lowerBound + share * (bucket.getKey() - lowerBound));
            }
            lowerBound = bucket.getKey();
            lowerCount = bucket.getValue();
        }
        return 1000 * lowerBound;
    }
}
