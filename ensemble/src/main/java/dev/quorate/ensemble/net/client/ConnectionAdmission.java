package dev.quorate.ensemble.net.client;

import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The requests of all clients that are not answered yet, and their limit. A connection that finds it used up, and has
 * requests of its own among them, stops reading and waits here; so a client that asks for little is heard however much
 * others ask. At twice the limit every connection waits. When some were answered, all that wait are woken. Requests
 * that were read already are always let in, so the limit may be passed by what fits into one read of each connection.
 */
final class ConnectionAdmission {
    private final int maxRequests;
    private final long maxBytes;
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    /** Those with a part in it, and those without one, who go on as soon as it is below twice the limit. */
    private final Queue<ClientHandler> waiting = new ConcurrentLinkedQueue<>();
    private final Queue<ClientHandler> waitingWithout = new ConcurrentLinkedQueue<>();

    ConnectionAdmission(ClientLimits.Requests limits) {
        this.maxRequests = limits.total();
        this.maxBytes = limits.totalBytes();
    }

    int outstanding() {
        return requests.get();
    }

    void take(int count, long size) {
        requests.addAndGet(count);
        bytes.addAndGet(size);
    }

    void give(int count, long size) {
        requests.addAndGet(-count);
        bytes.addAndGet(-size);
        wake();
    }

    /** @param ownRequests those of the connection that asks */
    boolean isFullFor(int ownRequests) {
        return isFull(ownRequests > 0 ? 1 : 2);
    }

    private boolean isFull(int times) {
        return requests.get() >= times * (long) maxRequests || bytes.get() >= times * maxBytes;
    }

    /** The handler stopped reading because {@link #isFullFor} it; it is resumed on its own thread. */
    void await(ClientHandler handler, int ownRequests) {
        (ownRequests > 0 ? waiting : waitingWithout).add(handler);
        wake(); // all may have been answered between the look and the entry; nobody else would come by
    }

    private void wake() {
        wake(waiting, 1);
        wake(waitingWithout, 2);
    }

    private void wake(Queue<ClientHandler> handlers, int times) {
        if (handlers.isEmpty() || isFull(times)) {
            return;
        }
        for (var handler = handlers.poll(); handler != null; handler = handlers.poll()) {
            handler.resumeLater();
        }
    }
}
