package dev.quorate.ensemble.member.client.fairness;

import dev.quorate.ensemble.member.port.TurnLimits;
import dev.quorate.ensemble.tree.model.Request;
import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * Limits the time that reads take in one batch. Every other request passes through the loop several times, and waits for
 * a batch each time. Clients over the budget take turns in the following batches.
 *
 * <p>One large multiRead is prepared at a time. It gets one slice in each batch, beside the budget and the turns, so the
 * number of its batches does not depend on the other clients.
 */
public final class ReadScheduler {
    /** The estimated time for decoding a read and sending its reply. */
    private static final long NS_PER_READ = 1_000;

    private static final long NS_PER_REPLY_BYTE = 1;

    private final TurnLimits limits;
    private final Turns turns;

    /** Only the first of these prepares its large multiRead, because no limit counts a reply before it is complete. */
    private final SequencedSet<Turns.Ticket> largeReaders = new LinkedHashSet<>();

    /** Whether the first of {@link #largeReaders} waits for nothing but a slice. */
    private boolean awaitsSlice;

    private boolean batchHasSlice;
    private long spentNs;

    public ReadScheduler(TurnLimits limits) {
        this.limits = limits;
        this.turns = new Turns(limits.readBatchNs() / 2);
    }

    /** Whether the read finds one znode, and so takes a short and constant time in the tree. */
    public static boolean isLookup(Request.Read read) {
        return read instanceof Request.GetData || read instanceof Request.Exists;
    }

    /** Returns false if the client must wait. It is then resumed in its turn. */
    public boolean tryAdmit(Turns.Ticket client, Request.Read read, int unansweredRequests) {
        return (unansweredRequests <= limits.lightRequests() && isLookup(read))
                || turns.tryEnter(client, spentNs < limits.readBatchNs());
    }

    /** Returns false if the client must wait for the large multiReads of others. It is then resumed after those. */
    public boolean tryBeginLargeRead(Turns.Ticket client) {
        largeReaders.add(client);
        return largeReaders.getFirst() == client;
    }

    /** Gives up the client's place among the large multiReads, if it has one. */
    public void endLargeRead(Turns.Ticket client) {
        if (!largeReaders.isEmpty() && largeReaders.getFirst() == client) {
            awaitsSlice = largeReaders.size() > 1;
        }
        largeReaders.remove(client);
    }

    /** Whether the large multiRead that has begun may have a slice now. Until it ends, each batch resumes its client. */
    public boolean tryTakeSlice() {
        boolean isFree = !batchHasSlice;
        batchHasSlice = true;
        awaitsSlice = true;
        return isFree;
    }

    /** Counts a read, also one that could not wait for a turn. */
    public void onRead(Turns.Ticket client, long treeNs, long replyBytes) {
        long costNs = treeNs + NS_PER_READ + replyBytes * NS_PER_REPLY_BYTE;
        spentNs += costNs;
        turns.charge(client, costNs);
    }

    /** Serves waiting clients until the budget is used up. Each batch has at least one turn. */
    public void serveWaiting() {
        while (turns.serveNext() && spentNs < limits.readBatchNs()) {
            // Each turn answers reads, or removes a client that waits for something else.
        }
        if (awaitsSlice && !batchHasSlice) {
            awaitsSlice = false;
            largeReaders.getFirst().resume();
        }
    }

    public boolean hasWaiters() {
        return awaitsSlice || turns.hasWaiters();
    }

    public void endBatch() {
        spentNs = 0;
        batchHasSlice = false;
    }

    public void leave(Turns.Ticket client) {
        turns.leave(client);
    }
}
