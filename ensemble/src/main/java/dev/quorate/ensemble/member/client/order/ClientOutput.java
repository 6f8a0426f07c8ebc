package dev.quorate.ensemble.member.client.order;

import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.function.LongPredicate;

/**
 * Queues the replies and watch events for one client. They are written when the event loop's batch ends, with one write
 * per client. Each reply then allows the connection to read one more request.
 */
public final class ClientOutput {
    /** The outputs that the current batch has added to. */
    public static final class Batch {
        private final List<ClientOutput> outputs = new ArrayList<>();

        /** Writes all outputs but those that are held, which stay for the next batch. */
        public void flush(long nowMs) {
            int held = 0;
            for (ClientOutput output : outputs) {
                if (output.isHeldAt.test(nowMs)) {
                    output.connection.holdOutput();
                    outputs.set(held++, output);
                } else {
                    output.flush();
                }
            }
            outputs.subList(held, outputs.size()).clear();
        }
    }

    private final ClientConnection connection;
    private final Batch batch;
    private final LongPredicate isHeldAt;
    /** True exactly while this output is listed in the batch. */
    private boolean inBatch;

    private int repliesInBatch;

    public ClientOutput(ClientConnection connection, Batch batch, LongPredicate isHeldAt) {
        this.connection = connection;
        this.batch = batch;
        this.isHeldAt = isHeldAt;
    }

    public void sendConnectResponse(int timeoutMs, long sessionId, byte[] password, boolean readOnly) {
        connection.sendConnectResponse(timeoutMs, sessionId, password, readOnly);
        joinBatch();
    }

    public void reply(int xid, long zxid, Response response) {
        connection.reply(xid, zxid, response);
        repliesInBatch++;
        joinBatch();
    }

    public void sendWatchEvent(WatchEvent event) {
        connection.sendWatchEvent(event);
        joinBatch();
    }

    /** Closes the connection after the queued output is written. Held output is dropped: the close might not follow it. */
    public void close(long nowMs) {
        if (isHeldAt.test(nowMs)) {
            connection.discardOutput();
        }
        connection.close();
        joinBatch();
    }

    private void joinBatch() {
        if (!inBatch) {
            inBatch = true;
            batch.outputs.add(this);
        }
    }

    private void flush() {
        inBatch = false;
        if (repliesInBatch > 0) {
            connection.credit(repliesInBatch);
        }
        repliesInBatch = 0;
        connection.flush();
    }
}
