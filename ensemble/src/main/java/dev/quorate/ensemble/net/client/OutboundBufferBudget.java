package dev.quorate.ensemble.net.client;

import dev.quorate.ensemble.member.refusal.Cause;
import java.util.Comparator;
import java.util.Queue;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.ToLongFunction;

/**
 * Limits the unread output of all clients together. Above the limit, a client with unread output gets no more reads
 * answered, and clients take turns for large replies. Above twice the limit, the clients with the most unread output are disconnected one at a time. Thread-safe.
 *
 * <p>It also disconnects the client with the most outstanding requests when the request limit blocks all clients.
 */
final class OutboundBufferBudget {
    private static final long EVICTION_INTERVAL_NS = 1_000_000_000;

    private final long maxBytes;
    private final AtomicLong bytes = new AtomicLong();
    private final Set<LoopConnection> connections = ConcurrentHashMap.newKeySet();
    private final Queue<LoopConnection> waiting = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean evicting = new AtomicBoolean();
    private final AtomicLong lastEvictionNs = new AtomicLong(System.nanoTime() - EVICTION_INTERVAL_NS);

    OutboundBufferBudget(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    long bytes() {
        return bytes.get();
    }

    void register(LoopConnection connection) {
        connections.add(connection);
    }

    /** Removes a closed connection and its unread output. */
    void unregister(LoopConnection connection, long freed) {
        connections.remove(connection);
        waiting.remove(connection);
        if (connection.isEvicted()) {
            evicting.set(false);
        }
        add(-freed);
    }

    /** Adjusts the total by a positive or negative number of bytes. */
    void add(long deltaBytes) {
        if (bytes.addAndGet(deltaBytes) > 2 * maxBytes && evicting.compareAndSet(false, true)) {
            connections.stream()
                    .filter(LoopConnection::isSocketFull) // the others may be about to take all of theirs
                    .max(Comparator.comparingLong(LoopConnection::unreadBytes))
                    .ifPresentOrElse(
                            largest -> largest.onChannelThread(() -> evictIfStillNeeded(largest)),
                            () -> evicting.set(false));
        }
        if (deltaBytes < 0) {
            passTurn();
        }
    }

    /** Queues a connection whose large reply has to wait. */
    void await(LoopConnection connection) {
        waiting.add(connection);
        passTurn(); // the output may have drained since the caller's check
    }

    /** Wakes the connection that has waited longest, if there is memory for it. That one calls this again. */
    void passTurn() {
        var next = isExceeded() ? null : waiting.poll();
        if (next != null) {
            next.takeTurn();
        }
    }

    boolean hasWaiters() {
        return !waiting.isEmpty();
    }

    /** Sockets take much of a burst while this waits for the channel's thread. */
    private void evictIfStillNeeded(LoopConnection largest) {
        if (bytes.get() <= 2 * maxBytes || !largest.isSocketFull() || !connections.contains(largest)) {
            evicting.set(false);
            add(0);
            return;
        }
        largest.evict(
                Cause.MOST_UNREAD_BYTES,
                "it has " + largest.unreadBytes() + " of the " + bytes
                        + " unread bytes of all clients, which exceed twice the limit of " + maxBytes);
        if (!connections.contains(largest)) {
            evicting.set(false); // it has closed already, possibly before it was marked as evicted
        }
    }

    /** Disconnects the client with the most outstanding requests, by size or by number, at most once per second. */
    void evictBusiest(boolean byBytes) {
        long nowNs = System.nanoTime();
        long lastNs = lastEvictionNs.get();
        if (nowNs - lastNs < EVICTION_INTERVAL_NS || !lastEvictionNs.compareAndSet(lastNs, nowNs)) {
            return;
        }
        ToLongFunction<LoopConnection> load = byBytes ? LoopConnection::outstandingBytes : LoopConnection::outstanding;
        connections.stream()
                .max(Comparator.comparingLong(load))
                .ifPresent(busiest -> busiest.evict(
                        Cause.BLOCKS_OTHER_CLIENTS,
                        "its " + load.applyAsLong(busiest) + (byBytes ? " bytes of" : "")
                                + " outstanding requests are the most, and all clients are blocked"));
    }

    boolean isExceeded() {
        return bytes.get() > maxBytes;
    }
}
