package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.tree.model.Refusal;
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

    private long deniedRequests;
    private long refusedWrites;
    private long refusedWatches;
    private long refusedConnections;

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

    void onRefused(Refusal refusal) {
        if (refusal instanceof Refusal.Confined) {
            deniedRequests++;
        } else if (refusal instanceof Refusal.TenantTooLarge) {
            refusedWrites++;
        } else if (refusal instanceof Refusal.TooManyTenantWatches) {
            refusedWatches++;
        }
    }

    void onConnectionRefused() {
        refusedConnections++;
    }

    TenantStatus status(Tenant tenant, TenantUsage usage) {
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
                deniedRequests,
                refusedWrites,
                refusedWatches,
                refusedConnections);
        return new TenantStatus(tenant, usage, clients.size(), passwordConnections, counts, latencyNs);
    }
}
