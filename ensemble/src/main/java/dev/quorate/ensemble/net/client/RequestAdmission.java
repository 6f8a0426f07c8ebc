package dev.quorate.ensemble.net.client;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the outstanding requests of all clients together. Thread-safe.
 *
 * <p>At the limit, connections that have outstanding requests stop reading and wait here, so a quiet client is still
 * served while others flood the member. At twice the limit, every connection waits. Requests that were already read are
 * always admitted, so each connection can exceed the limit by one socket read.
 */
final class RequestAdmission {
    private final int maxRequests;
    private final long maxBytes;
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    /** Waiting connections that have outstanding requests. They resume below the limit. */
    private final Queue<ClientHandler> waiting = new ConcurrentLinkedQueue<>();
    /** Waiting connections without outstanding requests. They resume below twice the limit. */
    private final Queue<ClientHandler> waitingIdle = new ConcurrentLinkedQueue<>();

    RequestAdmission(ClientLimits.Requests limits) {
        this.maxRequests = limits.total();
        this.maxBytes = limits.totalBytes();
    }

    int outstanding() {
        return requests.get();
    }

    void acquire(int count, long size) {
        requests.addAndGet(count);
        bytes.addAndGet(size);
    }

    void release(int count, long size) {
        requests.addAndGet(-count);
        bytes.addAndGet(-size);
        wake();
    }

    /** @param ownRequests the outstanding requests of the calling connection */
    boolean isFullFor(int ownRequests) {
        return isFull(ownRequests > 0 ? 1 : 2);
    }

    boolean isAtByteLimit() {
        return bytes.get() >= maxBytes;
    }

    private boolean isFull(int multiple) {
        return requests.get() >= multiple * (long) maxRequests || bytes.get() >= multiple * maxBytes;
    }

    /** Registers a handler that stopped reading because of {@link #isFullFor}. It is resumed on its own thread. */
    void await(ClientHandler handler, int ownRequests) {
        (ownRequests > 0 ? waiting : waitingIdle).add(handler);
        wake(); // all requests may have been answered since the check, and then no other call would wake it
    }

    private void wake() {
        wake(waiting, 1);
        wake(waitingIdle, 2);
    }

    private void wake(Queue<ClientHandler> handlers, int multiple) {
        if (handlers.isEmpty() || isFull(multiple)) {
            return;
        }
        for (var handler = handlers.poll(); handler != null; handler = handlers.poll()) {
            handler.resumeLater();
        }
    }
}
