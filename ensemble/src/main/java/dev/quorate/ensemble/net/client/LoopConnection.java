package dev.quorate.ensemble.net.client;

import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.WatchEvent;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The loop's view of a client connection. It collects the output of a batch and passes it to the channel's thread in
 * one step.
 */
final class LoopConnection implements ClientConnection {
    private static final long EVENT_BYTES = 64;
    private static final Outgoing CLOSE = new Outgoing.Close();

    private final ClientHandler handler;
    private final String remoteAddress;
    private List<Outgoing> queued = new ArrayList<>();
    private long queuedBytes;
    private int credit;
    /** Delayed reads are reported once per connection. */
    private boolean delayReported;
    private final OutboundBufferBudget all;
    private final AtomicLong unreadBytes = new AtomicLong();
    /** Whether the loop waits to be notified that the output has drained. */
    private volatile boolean awaited;
    private volatile boolean cut;
    private volatile boolean gone;

    LoopConnection(ClientHandler handler, OutboundBufferBudget all, String remoteAddress) {
        this.handler = handler;
        this.all = all;
        this.remoteAddress = remoteAddress;
    }

    @Override
    public String remoteAddress() {
        return remoteAddress;
    }

    @Override
    public void sendConnectResponse(int timeoutMs, long sessionId, byte[] password) {
        queued.add(new Outgoing.Connected(timeoutMs, sessionId, password));
    }

    @Override
    public void reply(int xid, long zxid, Response response) {
        long bytes = response.bytes();
        queuedBytes += bytes;
        queued.add(new Outgoing.Reply(xid, zxid, response, bytes));
    }

    @Override
    public boolean isFull() {
        if (!holdsTooMuch()) {
            return false;
        }
        awaited = true;
        if (!delayReported) {
            delayReported = true;
            handler.onReadsDelayed(all.isOver());
        }
        return holdsTooMuch(); // the client may have read its output in the meantime
    }

    private boolean holdsTooMuch() {
        long bytes = unreadBytes.get() + queuedBytes;
        return bytes > (all.isOver() ? 0 : handler.maxUnreadBytes());
    }

    /** Returns the size of the output that the client has not read, excluding the loop's current batch. */
    long unreadBytes() {
        return unreadBytes.get();
    }

    /** Returns the approximate number of unanswered requests. Any thread may call this. */
    int outstanding() {
        return handler.outstanding();
    }

    /** Records that the socket accepted this much output. Runs on the channel's thread. */
    void sent(long bytes) {
        if (gone) {
            return;
        }
        unreadBytes.addAndGet(-bytes);
        all.add(-bytes);
        if (awaited && unreadBytes.get() <= (all.isOver() ? 0 : handler.maxUnreadBytes())) {
            awaited = false;
            handler.drained();
        }
    }

    /** Runs on the channel's thread. */
    void closed() {
        gone = true;
        all.left(this, unreadBytes.getAndSet(0));
    }

    /** Disconnects the client because of a shared limit. Any thread may call this. */
    void cutOff(ClientPortLog.Cause cause, String reason) {
        cut = true;
        handler.cutOffLater(cause, reason);
    }

    boolean isCut() {
        return cut;
    }

    @Override
    public void sendWatchEvent(WatchEvent event) {
        long bytes = EVENT_BYTES + event.path().length();
        queuedBytes += bytes;
        queued.add(new Outgoing.Event(event, bytes));
    }

    @Override
    public void flush() {
        if (queued.isEmpty() && credit == 0) {
            return;
        }
        unreadBytes.addAndGet(queuedBytes);
        all.add(gone ? queuedBytes - unreadBytes.getAndSet(0) : queuedBytes);
        queuedBytes = 0;
        var batch = new Outgoing.Batch(queued, credit);
        queued = new ArrayList<>(Math.min(queued.size(), 64));
        credit = 0;
        handler.deliver(batch);
    }

    /** Takes effect at the next {@link #flush}. */
    @Override
    public void close() {
        queued.add(CLOSE);
    }

    @Override
    public void credit(int requests) {
        credit += requests;
    }
}
