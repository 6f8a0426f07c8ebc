package dev.quorate.ensemble.admin;

import dev.quorate.admin.MemberStatus;
import dev.quorate.ensemble.logging.Logging;
import dev.quorate.ensemble.member.client.TenantStatus;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.metrics.Latencies;
import dev.quorate.ensemble.metrics.Tally;
import dev.quorate.ensemble.zab.MemberIds;
import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.Collector.MetricFamilySamples.Sample;
import io.prometheus.client.CollectorRegistry;
import io.prometheus.client.exporter.common.TextFormat;
import io.prometheus.client.hotspot.DefaultExports;
import java.io.IOException;
import java.io.StringWriter;
import java.io.UncheckedIOException;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Renders {@code GET /metrics} in the Prometheus text format. Metrics that ZooKeeper also has keep ZooKeeper's names and
 * units, so that its dashboards work. The number of label values is bounded by the numbers of members and
 * tenants.
 */
public final class MetricsPage {
    static final String CONTENT_TYPE = TextFormat.CONTENT_TYPE_004;

    private static final double[] QUANTILES = {0.5, 0.9, 0.99, 0.999};
    private static final double NS_PER_MS = 1e6;
    private static final double NS_PER_SECOND = 1e9;

    private final Latencies latencies;
    private final ZooKeeperMetrics zooKeeperMetrics;
    private final Map<String, Counter> counters = new LinkedHashMap<>();
    private final List<Labeled> labeled = new ArrayList<>();
    private Supplier<List<TenantStatus>> tenants = List::of;
    private @Nullable CollectorRegistry jvm;

    public MetricsPage(ZooKeeperMetrics zooKeeperMetrics) {
        this.latencies = zooKeeperMetrics.latencies();
        this.zooKeeperMetrics = zooKeeperMetrics;
    }

    private record Counter(String help, LongSupplier value) {}

    /**
     * Adds a counter that is not part of the {@link MemberView}.
     *
     * @param value the total since the start of the process; called from any thread
     */
    public void addCounter(String name, String help, LongSupplier value) {
        counters.put(name, new Counter(help, value));
    }

    /** One sample of a metric with labels. */
    public record LabeledValue(Map<String, String> labels, long value) {}

    private record Labeled(String name, Collector.Type type, String help, Supplier<List<LabeledValue>> values) {
        MetricFamilySamples collect() {
            var samples = new ArrayList<Sample>();
            for (var each : values.get()) {
                var labels = new TreeMap<>(each.labels());
                samples.add(new Sample(
                        name, List.copyOf(labels.keySet()), List.copyOf(labels.values()), (double) each.value()));
            }
            return new MetricFamilySamples(name, type, help, samples);
        }
    }

    /** Adds a gauge with labels. {@code values} is called from any thread. */
    public void addGauge(String name, String help, Supplier<List<LabeledValue>> values) {
        labeled.add(new Labeled(name, Collector.Type.GAUGE, help, values));
    }

    /** Like {@link #addGauge}, for totals since the start of the process. */
    public void addLabeledCounter(String name, String help, Supplier<List<LabeledValue>> values) {
        labeled.add(new Labeled(name, Collector.Type.UNKNOWN, help, values));
    }

    /** Adds the metrics of tenants. {@code source} is called on the loop. */
    public void addTenants(Supplier<List<TenantStatus>> source) {
        tenants = source;
    }

    /** Runs on the loop, and returns the function that renders the page on another thread. */
    Supplier<String> prepare(MemberView view, StatusPage statusPage) {
        List<TenantStatus> current = tenants.get();
        return () -> render(view, statusPage.status(view), current);
    }

    private String render(MemberView view, MemberStatus status, List<TenantStatus> currentTenants) {
        var text = new StringWriter();
        try {
            TextFormat.write004(text, Collections.enumeration(memberMetrics(view)));
            TextFormat.write004(text, Collections.enumeration(TenantMetrics.of(currentTenants)));
            TextFormat.write004(text, Collections.enumeration(ProblemMetrics.of(status, view.limits())));
            TextFormat.write004(text, jvmRegistry().metricFamilySamples());
        } catch (IOException e) {
            throw new UncheckedIOException("Writing to a StringWriter failed", e);
        }
        return text.toString();
    }

    /** Creates the JVM collectors at the first scrape, because they load many classes. */
    private synchronized CollectorRegistry jvmRegistry() {
        var registry = jvm;
        if (registry == null) {
            registry = new CollectorRegistry();
            DefaultExports.register(registry);
            jvm = registry;
        }
        return registry;
    }

    private List<MetricFamilySamples> memberMetrics(MemberView view) {
        var families = new ArrayList<MetricFamilySamples>();
        addProtocolMetrics(view, families);
        addLearnerMetrics(view, families);
        addDataMetrics(view, families);
        addTrafficMetrics(view.traffic(), families);
        addLatencyMetrics(families);
        for (Metric metric : zooKeeperMetrics.list(view)) {
            families.add(
                    switch (metric) {
                        case Metric.Gauge gauge -> gauge(gauge.name(), gauge.help(), gauge.value());
                        case Metric.Counter counter -> counter(counter.name(), counter.help(), counter.value());
                        case Metric.Summary summary -> summary(summary.name(), summary.help(), summary.ns());
                        case Metric.Counts counts -> summary(counts.name(), counts.help(), counts.values());
                    });
        }
        counters.forEach((name, added) ->
                families.add(counter(name, added.help(), added.value().getAsLong())));
        labeled.forEach(added -> families.add(added.collect()));
        return families;
    }

    private static void addProtocolMetrics(MemberView view, List<MetricFamilySamples> families) {
        var peer = view.status().peer();
        var roles = new ArrayList<Sample>();
        for (var role : List.of("leader", "follower", "observer", "looking", "founding", "stopped")) {
            roles.add(new Sample("role", List.of("role"), List.of(role), role.equals(view.role()) ? 1 : 0));
        }
        families.add(new MetricFamilySamples(
                "role", Collector.Type.GAUGE, "1 for this member's current role, 0 for the others.", roles));
        families.add(new MetricFamilySamples(
                "zone_info",
                Collector.Type.GAUGE,
                "Always 1. The label zone is this member's availability zone, or empty.",
                List.of(new Sample(
                        "zone_info",
                        List.of("zone"),
                        List.of(view.status().identity().zone()),
                        1))));
        families.add(gauge(
                "leader_id",
                "Id of the leader that this member knows. If it knows none: 0, or -1 with a server.0.",
                MemberIds.leaderNumber(peer.leader(), peer.configuration())));
        families.add(gauge("epoch", "Epoch of this member's history.", peer.epoch()));
        families.add(
                gauge("in_sync", "1 if this member is in sync with a quorum, otherwise 0.", peer.inSync() ? 1 : 0));
        families.add(gauge(
                "quorum_size",
                "Number of voters in the committed configuration.",
                view.status().membership().voters().size()));
        families.add(
                gauge("last_logged_zxid", "Zxid of the last transaction in this member's log.", peer.lastLoggedZxid()));
        families.add(gauge(
                "committed_zxid",
                "Zxid of the last transaction that this member knows to be committed.",
                peer.committedZxid()));
        families.add(gauge(
                "last_applied_zxid",
                "Zxid of the last transaction applied to the tree.",
                view.status().tree().appliedZxid()));
        families.add(
                counter("elections", "Number of elections that this process has taken part in.", peer.elections()));
        families.add(counter(
                "looking_count",
                "Number of elections that this process has taken part in (ZooKeeper's name).",
                peer.elections()));
    }

    private static void addLearnerMetrics(MemberView view, List<MetricFamilySamples> families) {
        var learners = view.status().peer().learners();
        var lag = new ArrayList<Sample>();
        var inSync = new ArrayList<Sample>();
        for (var learner : learners) {
            var labels = List.of(Integer.toString(MemberIds.number(learner.id())));
            lag.add(new Sample("learner_lag", List.of("id"), labels, (double) view.lag(learner)));
            inSync.add(new Sample("learner_in_sync", List.of("id"), labels, learner.inSync() ? 1 : 0));
        }
        families.add(new MetricFamilySamples(
                "learner_lag",
                Collector.Type.GAUGE,
                "Number of transactions that a learner has not acknowledged. Only the leader reports it.",
                lag));
        families.add(new MetricFamilySamples(
                "learner_in_sync",
                Collector.Type.GAUGE,
                "1 if a learner is in sync, otherwise 0. Only the leader reports it.",
                inSync));
        families.add(gauge("learners", "Number of learners connected to this member as leader.", learners.size()));
        families.add(gauge(
                "synced_followers",
                "Number of followers in sync with this member as leader.",
                learners.stream()
                        .filter(learner -> learner.inSync() && learner.voter())
                        .count()));
        families.add(gauge(
                "synced_observers",
                "Number of observers in sync with this member as leader.",
                learners.stream()
                        .filter(learner -> learner.inSync() && !learner.voter())
                        .count()));
    }

    private static void addDataMetrics(MemberView view, List<MetricFamilySamples> families) {
        var tree = view.status().tree();
        var work = view.status().work();
        families.add(gauge("znode_count", "Number of znodes.", tree.znodes()));
        families.add(gauge("watch_count", "Number of watches set by this member's clients.", tree.watches()));
        families.add(gauge("ephemerals_count", "Number of ephemeral znodes.", tree.ephemerals()));
        families.add(
                gauge("approximate_data_size", "Approximate size of all paths and data, in bytes.", tree.dataBytes()));
        families.add(gauge("global_sessions", "Number of open sessions in the whole ensemble.", tree.sessions()));
        families.add(gauge(
                "uptime",
                "Time since the process started, in milliseconds.",
                view.status().identity().uptimeMs()));
        families.add(counter(
                "proposal_count", "Number of transactions that this member has proposed as leader.", work.proposals()));
        families.add(counter("commit_count", "Number of transactions applied to the tree.", work.commits()));
        families.add(counter(
                "apply_time_ms",
                "Total time spent applying transactions, in milliseconds.",
                work.applyNs() / NS_PER_MS));
        families.add(counter("snapshots_taken", "Number of snapshots taken.", work.snapshots()));
        families.add(gauge("snapshottime", "Duration of the last snapshot, in milliseconds.", work.snapshotMs()));
        families.add(gauge(
                "migration_phase",
                "Phase of a live migration: 0 none, 1 importing, 2 imported, 3 exporting, 4 fenced.",
                tree.migration().migration().phase().code()));
        families.add(gauge(
                "sessions_with_zookeeper_password",
                "Number of imported or exportable sessions, whose password can be computed from their id.",
                tree.migration().sessionsWithZooKeeperPassword()));
        families.add(gauge(
                "tree_size_bytes",
                "Estimated heap use of the znodes, ACLs and sessions, in bytes.",
                tree.size().bytes()));
        families.add(gauge(
                "tree_size_limit_bytes",
                "Limit on the size of the tree, in bytes, or 0 for none. It is enforced from feature level 2.",
                tree.size().limitBytes()));
        families.add(counter(
                "tree_size_refusals",
                "Number of writes in the whole ensemble that the limit has refused.",
                tree.size().refusals()));
        var disk = view.status().disk();
        families.add(gauge("disk_usable_bytes", "Free disk space, in bytes.", disk.usableBytes()));
        families.add(gauge(
                "disk_short", "1 if the free disk space is below the reserve, otherwise 0.", disk.isLow() ? 1 : 0));
        families.add(gauge(
                "writes_refused",
                "1 if writes that grow the data are refused because no quorum has free space, otherwise 0.",
                disk.rejectingWrites() ? 1 : 0));
        families.add(gauge(
                "log_queue_bytes",
                "Size of the transactions waiting to be written to the log, in bytes.",
                disk.queuedBytes()));
        families.add(counter(
                "stale_sessions_expired",
                "Number of sessions that expired because their client timed out.",
                work.sessionsExpired()));
    }

    private static void addTrafficMetrics(MemberView.Traffic traffic, List<MetricFamilySamples> families) {
        var latency = traffic.latencyNs();
        long count = latency.count();
        families.add(counter(
                "log_lines_dropped",
                "Number of log lines that were not written, because the output was stalled or failed.",
                Logging.droppedLines()));
        families.add(gauge("num_alive_connections", "Number of open client connections.", traffic.connections()));
        families.add(gauge(
                "outstanding_requests", "Number of client requests that have no reply yet.", traffic.outstanding()));
        families.add(counter("packets_received", "Number of client requests received.", traffic.received()));
        families.add(counter("packets_sent", "Number of replies and watch events sent.", traffic.sent()));
        families.add(counter(
                "connection_rejected", "Number of client connections refused because of a limit.", traffic.rejected()));
        families.add(counter(
                "malformed_requests",
                "Number of client connections closed because of a malformed request.",
                traffic.malformed()));
        families.add(counter(
                "large_requests_rejected",
                "Number of client connections closed because a request exceeded the size limit.",
                traffic.tooLarge()));
        families.add(counter(
                "slow_clients_closed",
                "Number of client connections closed because the client stalled, or fell behind on its events.",
                traffic.slowClosed()));
        families.add(gauge(
                "min_latency", "Lowest request latency since the start, in milliseconds.", latency.min() / NS_PER_MS));
        families.add(gauge(
                "avg_latency",
                "Mean request latency since the start, in milliseconds.",
                count == 0 ? 0 : latency.sum() / NS_PER_MS / count));
        families.add(gauge(
                "max_latency", "Highest request latency since the start, in milliseconds.", latency.max() / NS_PER_MS));
    }

    private void addLatencyMetrics(List<MetricFamilySamples> families) {
        families.add(
                summary("request_latency_ms", "Request latency since the start, in milliseconds.", latencies.request));
        families.add(
                summary("fsynctime", "Duration of fsync calls since the start, in milliseconds.", latencies.fsync));
        // ZooKeeper's snapshottime is a summary. The released gauge has that name, so the totals are added beside it.
        families.add(counter(
                "snapshottime_count", "Number of snapshots taken (ZooKeeper's name).", latencies.snapshot.count()));
        families.add(counter(
                "snapshottime_sum",
                "Total duration of snapshots, in milliseconds.",
                latencies.snapshot.sum() / NS_PER_MS));
        families.add(histogram(
                "quorate_request_duration_seconds",
                "Time from the arrival of a client request until its reply, in seconds.",
                latencies.request));
        families.add(
                histogram("quorate_fsync_duration_seconds", "Duration of fsync calls, in seconds.", latencies.fsync));
        families.add(histogram(
                "quorate_commit_duration_seconds",
                "Time from the leader's proposal of a transaction until its commit, in seconds.",
                latencies.commit));
        families.add(histogram(
                "quorate_snapshot_duration_seconds", "Duration of snapshots, in seconds.", latencies.snapshot));
        families.add(histogram(
                "quorate_election_duration_seconds",
                "Time from the start of an election until this member is in sync, in seconds.",
                latencies.election));
    }

    private static MetricFamilySamples histogram(String name, String help, Histogram ns) {
        return new MetricFamilySamples(
                name, Collector.Type.HISTOGRAM, help, histogramSamples(name, ns, List.of(), List.of()));
    }

    static List<Sample> histogramSamples(String name, Histogram ns, List<String> labels, List<String> values) {
        long[] counts = ns.cumulativeCounts();
        int last = counts.length - 1;
        var samples = new ArrayList<Sample>();
        for (int i = 0; i <= last; i++) {
            var bound = i == last ? "+Inf" : formatSeconds(Histogram.BOUNDS_NS.get(i));
            samples.add(new Sample(name + "_bucket", append(labels, "le"), append(values, bound), (double) counts[i]));
        }
        samples.add(new Sample(name + "_count", labels, values, (double) counts[last]));
        samples.add(new Sample(name + "_sum", labels, values, ns.sum() / NS_PER_SECOND));
        return samples;
    }

    private static List<String> append(List<String> list, String last) {
        return Stream.concat(list.stream(), Stream.of(last)).toList();
    }

    private static String formatSeconds(long ns) {
        return BigDecimal.valueOf(ns, 9).stripTrailingZeros().toPlainString();
    }

    private static MetricFamilySamples summary(String name, String help, Tally.Values values) {
        return new MetricFamilySamples(
                name,
                Collector.Type.SUMMARY,
                help,
                List.of(
                        new Sample(name + "_count", List.of(), List.of(), (double) values.samples()),
                        new Sample(name + "_sum", List.of(), List.of(), (double) values.sum())));
    }

    private static MetricFamilySamples summary(String name, String help, Histogram ns) {
        var samples = new ArrayList<Sample>();
        for (double quantile : QUANTILES) {
            samples.add(new Sample(
                    name,
                    List.of("quantile"),
                    List.of(Collector.doubleToGoString(quantile)),
                    ns.quantile(quantile) / NS_PER_MS));
        }
        samples.add(new Sample(name + "_count", List.of(), List.of(), (double) ns.count()));
        samples.add(new Sample(name + "_sum", List.of(), List.of(), ns.sum() / NS_PER_MS));
        return new MetricFamilySamples(name, Collector.Type.SUMMARY, help, samples);
    }

    private static MetricFamilySamples gauge(String name, String help, long value) {
        return gauge(name, help, (double) value);
    }

    private static MetricFamilySamples counter(String name, String help, long value) {
        return counter(name, help, (double) value);
    }

    private static MetricFamilySamples gauge(String name, String help, double value) {
        return new MetricFamilySamples(
                name, Collector.Type.GAUGE, help, List.of(new Sample(name, List.of(), List.of(), value)));
    }

    /** Exports a counter as untyped. The counter type would append {@code _total} to ZooKeeper's name. */
    private static MetricFamilySamples counter(String name, String help, double value) {
        return new MetricFamilySamples(
                name, Collector.Type.UNKNOWN, help, List.of(new Sample(name, List.of(), List.of(), value)));
    }
}
