package dev.quorate.ensemble.admin;

import dev.quorate.ensemble.member.client.TenantStatus;
import dev.quorate.ensemble.tree.model.Tenant;
import io.prometheus.client.Collector;
import io.prometheus.client.Collector.MetricFamilySamples;
import io.prometheus.client.Collector.MetricFamilySamples.Sample;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;

/** Lists the metrics of the tenants. Each sample has the label {@code tenant}, and only declared tenants have samples. */
final class TenantMetrics {
    private static final List<String> LABELS = List.of("tenant");

    private final List<TenantStatus> tenants;
    private final List<MetricFamilySamples> families = new ArrayList<>();

    private TenantMetrics(List<TenantStatus> tenants) {
        this.tenants = tenants;
    }

    static List<MetricFamilySamples> of(List<TenantStatus> tenants) {
        var metrics = new TenantMetrics(tenants);
        metrics.addUsage();
        metrics.addLimits();
        metrics.addTraffic();
        return metrics.families;
    }

    private void addUsage() {
        gauge(
                "tenant_znodes",
                "Number of znodes in a tenant's subtree.",
                each -> each.usage().znodes());
        gauge(
                "tenant_bytes",
                "Size of a tenant's subtree, in bytes, as in tree_size_bytes.",
                each -> each.usage().bytes());
        gauge("tenant_connections", "Number of a tenant's connections to this member.", TenantStatus::connections);
        gauge(
                "tenant_watches",
                "Number of a tenant's watches on this member.",
                each -> each.usage().watches());
    }

    private void addLimits() {
        limit("tenant_znodes", Tenant.Limits::znodes);
        limit("tenant_bytes", Tenant.Limits::bytes);
        limit("tenant_connections", Tenant.Limits::connections);
        limit("tenant_watches", Tenant.Limits::watches);
        gauge(
                "tenant_requests_per_second_limit",
                "Limit on a tenant's requests to this member, or 0 for none.",
                each -> each.tenant().limits().requestsPerSecond());
    }

    private void addTraffic() {
        counter(
                "tenant_requests",
                "Number of a tenant's answered requests, without pings and logins.",
                TenantStatus.Counts::requests);
        counter(
                "tenant_requests_delayed",
                "Number of requests that waited because of the tenant's rate limit.",
                TenantStatus.Counts::delayedRequests);
        counter(
                "tenant_requests_denied",
                "Number of a tenant's requests for a path outside its subtree.",
                TenantStatus.Counts::deniedRequests);
        counter(
                "tenant_writes_refused",
                "Number of writes refused by the tenant's limit on znodes or bytes.",
                TenantStatus.Counts::refusedWrites);
        counter(
                "tenant_watches_refused",
                "Number of requests refused by the tenant's limit on watches.",
                TenantStatus.Counts::refusedWatches);
        counter(
                "tenant_connections_refused",
                "Number of connections closed by the tenant's limit on connections.",
                TenantStatus.Counts::refusedConnections);
        String name = "quorate_tenant_request_duration_seconds";
        families.add(new MetricFamilySamples(
                name,
                Collector.Type.HISTOGRAM,
                "Time from the arrival of a tenant's request until its reply, in seconds.",
                tenants.stream()
                        .flatMap(each ->
                                MetricsPage.histogramSamples(name, each.latencyNs(), LABELS, labels(each)).stream())
                        .toList()));
    }

    private void limit(String gauge, ToLongFunction<Tenant.Limits> value) {
        gauge(
                gauge + "_limit",
                "Limit on " + gauge + ", or 0 for none.",
                each -> value.applyAsLong(each.tenant().limits()));
    }

    private void gauge(String name, String help, ToLongFunction<TenantStatus> value) {
        add(name, Collector.Type.GAUGE, help, value);
    }

    /** Is untyped, like the page's other counters. */
    private void counter(String name, String help, ToLongFunction<TenantStatus.Counts> value) {
        add(name, Collector.Type.UNKNOWN, help, each -> value.applyAsLong(each.counts()));
    }

    private void add(String name, Collector.Type type, String help, ToLongFunction<TenantStatus> value) {
        List<Sample> samples = tenants.stream()
                .map(each -> new Sample(name, LABELS, labels(each), (double) value.applyAsLong(each)))
                .toList();
        families.add(new MetricFamilySamples(name, type, help, samples));
    }

    private static List<String> labels(TenantStatus status) {
        return List.of(status.tenant().name());
    }
}
