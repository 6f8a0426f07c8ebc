package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import org.jspecify.annotations.Nullable;

/**
 * Runs reads against the tree, and limits the time that they take in one batch. Every other request passes through the
 * loop several times, and waits for a batch each time. Clients over the budget take turns in the following batches.
 */
final class ReadScheduler {
    static final long BUDGET_NS = 500_000;
    private static final long TURN_NS = BUDGET_NS / 2;
    /** The estimated time for decoding a read and sending its reply, which happens outside of this class. */
    private static final long NS_PER_READ = 1_000;

    private static final long NS_PER_REPLY_BYTE = 1;
    /** Watches of disconnected clients that are purged in each batch. */
    private static final int WATCHES_PURGED_PER_BATCH = 500;

    private final Replica replica;
    private final ReadLimits limits;
    private final KeeperZnodes keeperZnodes;
    private final Clock clock;
    private final FairQueue turns = new FairQueue(TURN_NS);
    private long spentNs;

    ReadScheduler(Replica replica, ReadLimits limits, KeeperZnodes keeperZnodes, Clock clock) {
        this.keeperZnodes = keeperZnodes;
        this.replica = replica;
        this.limits = limits;
        this.clock = clock;
    }

    /**
     * Returns the response, or null if the client must wait for its turn.
     *
     * @param mayWait false if a later write of the session is in flight, because the read must not see that write
     */
    @Nullable
    Response read(Client client, Request.Read read, Caller caller, boolean mayWait) {
        boolean isLookup = read instanceof Request.GetData || read instanceof Request.Exists;
        FairQueue.Share share = client.readShare();
        boolean mayRun = !mayWait
                || (isLookup && client.pipeline().isLight())
                || turns.hasTurn(share)
                || (turns.isEmpty() && spentNs < BUDGET_NS);
        if (!mayRun) {
            turns.add(client, share);
            return null;
        }
        // Reading the clock would be a noticeable part of a lookup.
        long startNs = isLookup ? 0 : clock.monotonicNs();
        Response response = execute(client, read, caller);
        long treeNs = isLookup ? 0 : clock.monotonicNs() - startNs;
        long costNs = treeNs + NS_PER_READ + response.bytes() * NS_PER_REPLY_BYTE;
        spentNs += costNs;
        turns.charge(share, costNs);
        return response;
    }

    private Response execute(Client client, Request.Read read, Caller caller) {
        if (read instanceof Request.GetData get) {
            Response builtIn = keeperZnodes.read(client, get, replica.tree(), caller, limits);
            if (builtIn != null) {
                return builtIn;
            }
        }
        Request.Read inDialect = client.usesKeeperDialect() && read instanceof Request.MultiRead multi
                ? new Request.MultiRead(multi.ops(), true)
                : read;
        return replica.tree().read(inDialect, caller, limits);
    }

    /** Serves waiting clients until the budget is used up. Reads that cannot wait never leave them without a turn. */
    void serveWaiting() {
        while (turns.serveNext() && spentNs < BUDGET_NS) {
            // Each turn answers reads, or removes a client that waits for something else.
        }
    }

    boolean hasWaiting() {
        return !turns.isEmpty();
    }

    void endBatch() {
        spentNs = 0;
        replica.tree().purgeRemovedWatches(WATCHES_PURGED_PER_BATCH);
    }
}
