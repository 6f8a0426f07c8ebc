package dev.quorate.ensemble.net.client;

import java.util.Comparator;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * What waits for all clients of a member together. Above the limit a client that has something waiting gets no more
 * reads answered; above twice the limit the one for which most waits is cut off, then the next one, until there is
 * room.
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

    /** A connection is gone, and with it {@code freed} bytes. */
    void left(LoopConnection connection, long freed) {
        connections.remove(connection);
        if (connection.isCut()) {
            cutting.set(false);
        }
        add(-freed);
    }

    /** So much more waits, or less. */
    void add(long more) {
        if (bytes.addAndGet(more) > 2 * maxBytes && cutting.compareAndSet(false, true)) {
            connections.stream().max(Comparator.comparingLong(LoopConnection::unreadBytes))
                    .ifPresentOrElse(this::cutOff, () -> cutting.set(false));
        }
    }

    private void cutOff(LoopConnection worst) {
        worst.cutOff("of " + bytes + " bytes that wait for all clients " + worst.unreadBytes() + " wait for it");
        if (!connections.contains(worst)) {
            cutting.set(false); // it has left by itself, maybe before it was cut off
        }
    }

    /** Gives all others a chance: the client goes that has most requests waiting. One a second, whoever asks for it. */
    void cutOffBusiest() {
        long nowNs = System.nanoTime();
        long lastNs = cutNs.get();
        if (nowNs - lastNs < BETWEEN_CUTS_NS || !cutNs.compareAndSet(lastNs, nowNs)) {
            return;
        }
        connections.stream().max(Comparator.comparingInt(LoopConnection::outstanding)).ifPresent(busiest -> busiest
                .cutOff(busiest.outstanding() + " requests of it wait, and nobody else has been heard for long"));
    }

    boolean isOver() {
        return bytes.get() > maxBytes;
    }
}
