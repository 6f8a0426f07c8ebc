package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.model.Caller;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import java.util.LinkedHashSet;
import java.util.SequencedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Answers reads. Some of them walk through many znodes, and a few bytes ask for a thousand of these: all together they
 * get a part of a batch, and who wants more waits for the next tick, so that heartbeats go out in time.
 */
final class ReadScheduler {
    private static final Logger LOG = LoggerFactory.getLogger(ReadScheduler.class);
    private static final long MOST_NS = 20_000_000;
    /** In a batch, of clients that left: it takes about a millisecond. */
    private static final int WATCHES_CLEARED = 500;

    private final Replica replica;
    private final ReadLimits limits;
    private final Clock clock;
    private final SequencedSet<Client> waiting = new LinkedHashSet<>();
    private long spentNs;

    ReadScheduler(Replica replica, ReadLimits limits, Clock clock) {
        this.replica = replica;
        this.limits = limits;
        this.clock = clock;
    }

    /**
     * The answer to a read; null when the client has to wait for its turn. That is only so while no write of the
     * session is under way: a read may not see one that was asked for after it.
     */
    @Nullable
    Response read(Client client, Request.Read read, Caller caller) {
        if (read instanceof Request.GetData || read instanceof Request.Exists) {
            return replica.tree().read(read, caller, limits);
        }
        if (spentNs > MOST_NS && client.writes == 0) {
            waiting.add(client);
            return null;
        }
        long startNs = clock.monotonicNs();
        Response response = replica.tree().read(read, caller, limits);
        spentNs += clock.monotonicNs() - startNs;
        if (read instanceof Request.SetWatches && response instanceof Response.Failed) {
            LOG.warn("session {} sets more watches again than one client may have: it is let go",
                    Long.toHexString(caller.sessionId()));
        }
        return response;
    }

    void endBatch() {
        spentNs = 0;
        replica.tree().purgeRemovedWatches(WATCHES_CLEARED);
    }

    /** Lets those go on that wait, in their order; whoever gets no turn keeps its place. */
    void goOn(Consumer<Client> turn) {
        for (int left = waiting.size(); left > 0 && spentNs <= MOST_NS; left--) {
            Client client = waiting.removeFirst();
            if (!client.closed) {
                turn.accept(client);
            }
        }
    }
}
