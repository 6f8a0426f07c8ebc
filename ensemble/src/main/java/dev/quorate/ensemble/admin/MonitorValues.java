package dev.quorate.ensemble.admin;

import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.metrics.Tally;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.LinkedHashMap;
import java.util.Map;

/** The values of {@code mntr} and {@code /commands/monitor}, by their names without the prefix {@code zk_}. */
final class MonitorValues {
    private static final long NS_PER_MS = 1_000_000;

    private final Map<String, Object> values = new LinkedHashMap<>();

    private MonitorValues() {}

    static Map<String, Object> of(MemberView view, String version, ServerStats.Values stats, ZooKeeperMetrics metrics) {
        var monitor = new MonitorValues();
        monitor.values.put("version", version); // Datadog skips the first line
        monitor.addState(view);
        monitor.addTraffic(view.traffic(), stats);
        monitor.addData(view);
        for (Metric metric : metrics.list(view)) {
            switch (metric) {
                case Metric.Gauge gauge -> monitor.values.put(gauge.name(), gauge.value());
                case Metric.Counter counter -> monitor.values.put(counter.name(), counter.value());
                case Metric.Summary summary -> monitor.addSummary(summary.name(), summary.ns());
                case Metric.Counts counts -> monitor.addCounts(counts.name(), counts.values());
            }
        }
        monitor.addSummary("fsynctime", metrics.latencies().fsync);
        monitor.addSummary("snapshottime", metrics.latencies().snapshot);
        return monitor.values;
    }

    private void addState(MemberView view) {
        values.put("server_state", view.mode());
        values.put(
                "peer_state",
                switch (view.status().peer().role()) {
                    case LEADING -> "leading - broadcast";
                    case FOLLOWING -> "following - broadcast";
                    case OBSERVING -> "observing - broadcast";
                    case BOOTSTRAPPING, LOOKING, STOPPED -> "looking";
                });
        values.put("uptime", view.status().identity().uptimeMs());
        values.put("quorum_size", view.status().membership().voters().size());
        values.put("looking_count", view.status().peer().elections());
        if (view.isLeader()) {
            var learners = view.status().peer().learners();
            values.put("learners", learners.size());
            values.put(
                    "synced_followers",
                    learners.stream()
                            .filter(each -> each.inSync() && each.voter())
                            .count());
            values.put(
                    "synced_observers",
                    learners.stream()
                            .filter(each -> each.inSync() && !each.voter())
                            .count());
        }
    }

    private void addTraffic(MemberView.Traffic traffic, ServerStats.Values stats) {
        values.put("min_latency", stats.minLatencyMs());
        values.put("avg_latency", stats.avgLatencyMs());
        values.put("max_latency", stats.maxLatencyMs());
        values.put("packets_received", stats.received());
        values.put("packets_sent", stats.sent());
        values.put("num_alive_connections", traffic.connections());
        values.put("outstanding_requests", traffic.outstanding());
        values.put("connection_rejected", traffic.rejected());
        values.put("large_requests_rejected", traffic.tooLarge());
    }

    private void addData(MemberView view) {
        var tree = view.status().tree();
        var work = view.status().work();
        values.put("znode_count", tree.znodes());
        values.put("watch_count", tree.watches());
        values.put("ephemerals_count", tree.ephemerals());
        values.put("approximate_data_size", tree.dataBytes());
        values.put("global_sessions", tree.sessions());
        values.put("proposal_count", work.proposals());
        values.put("commit_count", work.commits());
        values.put("stale_sessions_expired", work.sessionsExpired());
    }

    private void addCounts(String name, Tally.Values counts) {
        values.put(
                "avg_" + name,
                BigDecimal.valueOf(counts.sum())
                        .divide(BigDecimal.valueOf(Math.max(1, counts.samples())), 4, RoundingMode.HALF_UP));
        values.put("min_" + name, counts.min());
        values.put("max_" + name, counts.max());
        values.put("cnt_" + name, counts.samples());
        values.put("sum_" + name, counts.sum());
    }

    private void addSummary(String name, Histogram ns) {
        long count = ns.count();
        long meanNs = count == 0 ? 0 : ns.sum() / count;
        values.put("avg_" + name, BigDecimal.valueOf(meanNs, 6).setScale(4, RoundingMode.HALF_UP));
        values.put("min_" + name, ns.min() / NS_PER_MS);
        values.put("max_" + name, ns.max() / NS_PER_MS);
        values.put("cnt_" + name, count);
        values.put("sum_" + name, ns.sum() / NS_PER_MS);
        values.put("p50_" + name, ns.quantile(0.5) / NS_PER_MS);
        values.put("p95_" + name, ns.quantile(0.95) / NS_PER_MS);
        values.put("p99_" + name, ns.quantile(0.99) / NS_PER_MS);
        values.put("p999_" + name, ns.quantile(0.999) / NS_PER_MS);
    }
}
