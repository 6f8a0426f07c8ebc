package dev.quorate.sim.client;

/**
 * The workload of the simulated clients.
 *
 * @param clients number of clients
 * @param thinkMeanNs mean of the exponentially distributed pause between two operations of a client
 * @param inFlight maximum outstanding requests per client
 * @param timeoutMs the requested session timeout
 * @param keys number of znodes that the clients write to
 * @param readShare share of reads among the operations
 * @param syncShare share of syncs among the reads
 * @param closeShare share of session closes among the writes
 * @param aclShare share of ACL changes among the writes; if positive, every client authenticates
 */
public record ClientOptions(
        int clients,
        long thinkMeanNs,
        int inFlight,
        int timeoutMs,
        int keys,
        double readShare,
        double syncShare,
        double closeShare,
        double aclShare) {}
