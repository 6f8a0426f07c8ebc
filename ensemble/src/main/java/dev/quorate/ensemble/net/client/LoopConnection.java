package dev.quorate.ensemble.net.client;

import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.member.refusal.Cause;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.WatchEvent;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The {@link ClientConnection} that the event loop uses for a netty channel. It collects the output of a batch and
 * passes it to the channel's thread in one step. It also counts the output that the client has not read yet.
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
    /** Whether this connection waits in the queue of the budget. */
    private boolean awaitsTurn;

    private final OutboundBufferBudget budget;
    private final AtomicLong unreadBytes = new AtomicLong();
    /** Whether the loop waits to be notified that the output has drained. */
    private volatile boolean drainAwaited;

    private volatile boolean socketFull;
    private volatile boolean evicted;
    private volatile boolean closed;
    private volatile boolean acceptsReadOnly;
    private volatile List<X509Certificate> certificateChain = List.of();

    LoopConnection(ClientHandler handler, OutboundBufferBudget budget, String remoteAddress) {
        this.handler = handler;
        this.budget = budget;
        this.remoteAddress = remoteAddress;
    }

    @Override
    public String remoteAddress() {
        return remoteAddress;
    }

    @Override
    public List<X509Certificate> certificateChain() {
        return certificateChain;
    }

    /** Runs on the channel's thread, before the loop learns of the connection. */
    void setCertificateChain(List<X509Certificate> chain) {
        certificateChain = chain;
    }

    @Override
    public boolean acceptsReadOnly() {
        return acceptsReadOnly;
    }

    /** Runs on the channel's thread, before the loop learns of the connection. */
    void setAcceptsReadOnly(boolean acceptsReadOnly) {
        this.acceptsReadOnly = acceptsReadOnly;
    }

    @Override
    public void sendConnectResponse(int timeoutMs, long sessionId, byte[] password, boolean readOnly) {
        queued.add(new Outgoing.Connected(timeoutMs, sessionId, password, readOnly));
    }

    @Override
    public void reply(int xid, long zxid, Response response) {
        long bytes = response.bytes();
        queuedBytes += bytes;
        queued.add(new Outgoing.Reply(xid, zxid, response, bytes));
        if (bytes >= LARGE_REPLY_BYTES) {
            countQueuedBytes(); // the next client in this batch must already see it
        }
    }

    @Override
    public boolean isFull() {
        if (!exceedsOutputLimit()) {
            return false;
        }
        drainAwaited = true;
        reportDelay();
        return exceedsOutputLimit(); // the client may have read its output in the meantime
    }

    @Override
    public boolean isMemberFull() {
        return budget.isExceeded();
    }

    @Override
    public void awaitMemberDrain() {
        reportDelay();
        if (!awaitsTurn) {
            awaitsTurn = true;
            budget.await(this);
        }
    }

    /** Lets the loop retry this client's reads, and then passes the turn on. Any thread may call this. */
    void takeTurn() {
        handler.onLoop(() -> {
            awaitsTurn = false;
            handler.resumeReads();
            budget.passTurn();
        });
    }

    private void reportDelay() {
        if (!delayReported) {
            delayReported = true;
            handler.onReadsDelayed(budget.isExceeded());
        }
    }

    private boolean exceedsOutputLimit() {
        long bytes = unreadBytes.get() + queuedBytes;
        return bytes > (budget.isExceeded() ? 0 : handler.maxUnreadBytes());
    }

    /** Returns the size of the output that the client has not read, excluding the small items of the loop's current batch. */
    long unreadBytes() {
        return unreadBytes.get();
    }

    /** Returns the approximate number of unanswered requests. Any thread may call this. */
    int outstanding() {
        return handler.outstanding();
    }

    /** Returns the approximate size of the unanswered requests. Any thread may call this. */
    long outstandingBytes() {
        return handler.outstandingBytes();
    }

    /** Records that the socket accepted this much output. Runs on the channel's thread. */
    void onSent(long bytes) {
        if (closed) {
            return;
        }
        unreadBytes.addAndGet(-bytes);
        budget.add(-bytes);
        if (drainAwaited && unreadBytes.get() <= (budget.isExceeded() ? 0 : handler.maxUnreadBytes())) {
            drainAwaited = false;
            handler.onLoop(handler::resumeReads);
        }
    }

    /** Runs on the channel's thread. */
    void onClosed() {
        closed = true;
        budget.unregister(this, unreadBytes.getAndSet(0));
    }

    /** Records whether the socket has stopped accepting output. Runs on the channel's thread. */
    void setSocketFull(boolean full) {
        if (socketFull != full) {
            socketFull = full;
            budget.add(0);
        }
    }

    boolean isSocketFull() {
        return socketFull;
    }

    /** Disconnects the client because of a shared limit. Any thread may call this. */
    void evict(Cause cause, String reason) {
        evicted = true;
        handler.evictLater(cause, reason);
    }

    void onChannelThread(Runnable task) {
        handler.onChannelThread(task);
    }

    boolean isEvicted() {
        return evicted;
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
        countQueuedBytes();
        var batch = new Outgoing.Batch(queued, credit);
        queued = new ArrayList<>(Math.min(queued.size(), 64));
        credit = 0;
        handler.deliver(batch);
    }

    private void countQueuedBytes() {
        unreadBytes.addAndGet(queuedBytes);
        budget.add(closed ? queuedBytes - unreadBytes.getAndSet(0) : queuedBytes);
        queuedBytes = 0;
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
