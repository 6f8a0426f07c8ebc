package dev.quorate.ensemble.member.client.order;

import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.WatchEvent;
import java.util.ArrayList;
import java.util.List;

/**
 * Queues the replies and watch events for one client. They are written when the event loop's batch ends, with one write
 * per client. Each reply then allows the connection to read one more request.
 */
public final class ClientOutput {
    /** The outputs that the current batch has added to. */
    public static final class Batch {
        private final List<ClientOutput> outputs = new ArrayList<>();

        public void flush(long nowMs) {
            for (ClientOutput output : outputs) {
                output.flush(nowMs);
            }
            outputs.clear();
        }
    }

    private final ClientConnection connection;
    private final Batch batch;
    /** True exactly while this output is listed in the batch. */
    private boolean inBatch;

    private int repliesInBatch;
    private long lastReplyMs;
    private long lastKeepAliveMs;

    public ClientOutput(ClientConnection connection, Batch batch, long nowMs) {
        this.lastReplyMs = nowMs;
        this.lastKeepAliveMs = nowMs;
        this.connection = connection;
        this.batch = batch;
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

    public void sendKeepAlive(long zxid, long nowMs) {
        connection.sendKeepAlive(zxid);
        lastKeepAliveMs = nowMs;
        joinBatch();
    }

    /** Returns when the client last got a reply to a request, or else when it connected. */
    public long lastReplyMs() {
        return lastReplyMs;
    }

    public long lastKeepAliveMs() {
        return lastKeepAliveMs;
    }

    public void sendWatchEvent(WatchEvent event) {
        connection.sendWatchEvent(event);
        joinBatch();
    }

    /** Closes the connection after the queued output is written. */
    public void close() {
        connection.close();
        joinBatch();
    }

    private void joinBatch() {
        if (!inBatch) {
            inBatch = true;
            batch.outputs.add(this);
        }
    }

    private void flush(long nowMs) {
        inBatch = false;
        if (repliesInBatch > 0) {
            connection.credit(repliesInBatch);
            lastReplyMs = nowMs;
        }
        repliesInBatch = 0;
        connection.flush();
    }
}
