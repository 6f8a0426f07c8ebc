package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.tree.model.Tenant;
import dev.quorate.ensemble.tree.model.TenantUsage;
import java.util.List;

/**
 * The state of one tenant on this member at one moment.
 *
 * @param passwordConnections for each of the tenant's passwords, the connections that have logged in with it
 * @param latencyNs the time from the arrival of a request until its reply. It keeps changing; any thread may read it
 */
public record TenantStatus(
        Tenant tenant,
        TenantUsage usage,
        int connections,
        List<Long> passwordConnections,
        Counts counts,
        Histogram latencyNs) {

    /**
     * Totals for the tenant's clients of this member, since it started.
     *
     * @param requests those answered, without pings and authentication
     * @param latencyNs the sum over those requests
     * @param delayedRequests those that waited because of the limit on requests per second
     * @param deniedRequests those for a path outside the subtree
     * @param refusedWrites because of the limit on znodes or bytes
     */
    public record Counts(
            long requests,
            long latencyNs,
            long delayedRequests,
            long deniedRequests,
            long refusedWrites,
            long refusedWatches,
            long refusedConnections) {}
}
