package dev.quorate.ensemble.member.client.admission;

/**
 * The replies and events that one client has not read. It decides whether the client's next read may be answered.
 * Replies to writes and watch events cannot wait, so they are only counted.
 */
final class UnreadOutput {
    private final Pool pool;
    private final ClientLimits limits;

    /** The queued output, the reservation for a large reply, and the kernel's send buffer while it is full. */
    final Pool.Account memory;

    /** The output that the socket has not accepted. The loop reads this without the lock. */
    private volatile long queuedBytes;

    private boolean socketFull;
    private boolean progressed;

    /** How long the socket has been full without accepting a byte. */
    private int stalledMs;

    /** How long the socket has been full without completing a reply. */
    private int blockedMs;

    UnreadOutput(Pool pool, ClientLimits limits) {
        this.pool = pool;
        this.limits = limits;
        this.memory = pool.open(Pool.Group.UNLIMITED);
    }

    void onQueued(long bytes) {
        queuedBytes = queuedBytes() + bytes;
        memory.add(bytes);
    }

    /** @param bytes the size of the messages that are now complete; 0 for a part of a large one */
    void onSent(long bytes) {
        progressed = true;
        if (bytes > 0) {
            blockedMs = 0;
            onQueued(-bytes);
        }
    }

    void setSocketFull(boolean full) {
        if (full != socketFull) {
            socketFull = full;
            stalledMs = 0;
            blockedMs = 0;
            memory.add(full ? limits.sockets().sendBytes() : -limits.sockets().sendBytes());
        }
    }

    /** Whether {@link #isOverLimit} is certainly false. Needs no lock. */
    boolean isFarFromLimits(long batchBytes) {
        return queuedBytes + batchBytes <= limits.connections().maxUnreadBytes() && pool.hasPlentyOfRoom();
    }

    /**
     * Whether the client must read before it gets more. While the pool has no room, it must read everything.
     *
     * @param batchBytes further output that the loop has not handed over yet
     */
    boolean isOverLimit(long batchBytes) {
        return queuedBytes + batchBytes
                > (memory.hasRoom() ? limits.connections().maxUnreadBytes() : 0);
    }

    /** Returns false if a large reply must wait for its memory. The reservation lasts until {@link #releaseReservation}. */
    boolean tryReserve(long replyBytes, Runnable onReserved) {
        if (reservedBytes() > 0 || memory.hasRoom()) {
            return true;
        }
        memory.await(replyBytes, onReserved);
        return false;
    }

    void releaseReservation() {
        memory.add(-reservedBytes());
    }

    void advance(int elapsedMs) {
        if (socketFull) {
            stalledMs = progressed ? 0 : stalledMs + elapsedMs;
            blockedMs += elapsedMs;
        }
        progressed = false;
    }

    long queuedBytes() {
        return queuedBytes;
    }

    boolean isSocketFull() {
        return socketFull;
    }

    int stalledMs() {
        return stalledMs;
    }

    int blockedMs() {
        return blockedMs;
    }

    private long reservedBytes() {
        return memory.held() - queuedBytes - (socketFull ? limits.sockets().sendBytes() : 0);
    }
}
