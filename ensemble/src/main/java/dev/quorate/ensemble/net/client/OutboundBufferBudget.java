package dev.quorate.ensemble.net.client;

import dev.quorate.ensemble.net.client.ClientPortLog.Cause;
import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the unread output of all clients together. Above the limit, a client with unread output gets no more reads
 * answered. Above twice the limit, the clients with the most unread output are disconnected one at a time. Thread-safe.
 */
final class OutboundBufferBudget {
    private static final long BETWEEN_CUTS_NS = 1_000_000_000;

    private final long maxBytes;
    private final AtomicLong bytes = new AtomicLong();
    private final Set<LoopConnection> connections = ConcurrentHashMap.newKeySet();
    private final AtomicBoolean cutting = new AtomicBoolean();
    private final AtomicLong cutNs = new AtomicLong(System.nanoTime() - BETWEEN_CUTS_NS);

    OutboundBufferBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    long bytes() {
        return bytes.get();
    }

    void entered(LoopConnection connection) {
        connections.add(connection);
    }

    /** Removes a closed connection and its unread output. */
    void left(LoopConnection connection, long freed) {
        connections.remove(connection);
        if (connection.isCut()) {
            cutting.set(false);
        }
        add(-freed);
    }

    /** Adjusts the total by a positive or negative number of bytes. */
    void add(long more) {
        if (bytes.addAndGet(more) > 2 * maxBytes && cutting.compareAndSet(false, true)) {
            connections.stream().max(Comparator.comparingLong(LoopConnection::unreadBytes))
                    .ifPresentOrElse(this::cutOff, () -> cutting.set(false));
        }
    }

    private void cutOff(LoopConnection worst) {
        worst.cutOff(Cause.MOST_UNREAD_BYTES, "it has " + worst.unreadBytes() + " of the " + bytes
                + " unread bytes of all clients, which exceed twice the limit of " + maxBytes);
        if (!connections.contains(worst)) {
            cutting.set(false); // it has closed already, possibly before it was marked as evicted
        }
    }

    /** Disconnects the client with the most outstanding requests, at most once per second. */
    void cutOffBusiest() {
        long nowNs = System.nanoTime();
        long lastNs = cutNs.get();
        if (nowNs - lastNs < BETWEEN_CUTS_NS || !cutNs.compareAndSet(lastNs, nowNs)) {
            return;
        }
        connections.stream().max(Comparator.comparingInt(LoopConnection::outstanding)).ifPresent(busiest -> busiest
                .cutOff(Cause.BLOCKS_OTHER_CLIENTS,
                        "its " + busiest.outstanding() + " outstanding requests are the most, and all clients are blocked"));
    }

    boolean isOver() {
        return bytes.get() > maxBytes;
    }
}
