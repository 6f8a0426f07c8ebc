package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.client.fairness.RateLimit;
import dev.quorate.ensemble.member.refusal.Cause;
import dev.quorate.ensemble.member.refusal.RefusalCounts;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.TenantUsage;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** One tenant's clients on this member, and the counts of their requests since the member started. */
final class TenantShare {
    private final String name;
    private final Set<Client> clients = new LinkedHashSet<>();
    private final RateLimit rateLimit = new RateLimit();
    private final Histogram latencyNs = new Histogram();

    TenantShare(String name) {
        this.name = name;
    }

    String name() {
        return name;
    }

    Set<Client> clients() {
        return clients;
    }

    RateLimit rateLimit() {
        return rateLimit;
    }

    void onAnswered(long afterNs) {
        latencyNs.record(afterNs);
    }

    TenantStatus status(Tenant tenant, TenantUsage usage, RefusalCounts refused) {
        List<Long> passwordConnections = tenant.passwordHashes().stream()
                .map(tenant::login)
                .map(login -> clients.stream()
                        .filter(client -> client.caller().identities().contains(login))
                        .count())
                .toList();
        var counts = new TenantStatus.Counts(
                latencyNs.count(),
                latencyNs.sum(),
                rateLimit.delayedRequests(),
                refused.total(name, Cause.CONFINED),
                refused.total(name, Cause.TENANT_ZNODES, Cause.TENANT_BYTES),
                refused.total(name, Cause.TENANT_WATCHES, Cause.RESTORED_TENANT_WATCHES, Cause.WATCH_RESERVE),
                refused.total(name, Cause.TENANT_CONNECTIONS, Cause.CONNECTION_RESERVE));
        return new TenantStatus(tenant, usage, clients.size(), passwordConnections, counts, latencyNs);
    }
}
