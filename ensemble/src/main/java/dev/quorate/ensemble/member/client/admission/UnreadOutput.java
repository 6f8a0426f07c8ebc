package dev.quorate.ensemble.member.client.admission;

/**
 * The output that one client has not read. It decides whether the client's next read may be answered. Replies to
 * writes and watch events cannot wait, so they are only counted.
 */
final class UnreadOutput {
    private final Pool pool;
    private final ClientLimits limits;

    /** The sum of the queued output, the unsent output, and the reservation for a reply. */
    final Pool.Account memory;

    final UnsentEvents.Queue events;

    /** The replies, and the encoded events, that the socket has not accepted. The loop reads this without the lock. */
    private volatile long queuedBytes;

    /** What the socket has accepted and the kernel has not sent. */
    private long unsentBytes;

    /** Whether any output waits for the socket. */
    boolean socketFull;

    UnreadOutput(AdmissionControl shared) {
        this.pool = shared.output;
        this.limits = shared.limits;
        this.memory = pool.open(Pool.Group.UNLIMITED);
        this.events = shared.events.open();
    }

    void addQueued(long bytes) {
        queuedBytes = queuedBytes() + bytes;
        memory.add(bytes);
    }

    void setUnsent(long bytes) {
        memory.add(bytes - unsentBytes);
        unsentBytes = bytes;
    }

    /** Whether output waits for the client or for its line. */
    boolean isBackedUp() {
        return socketFull || unsentBytes > 0;
    }

    /** Whether {@link #isOverLimit} is certainly false. Needs no lock. */
    boolean isFarFromLimits(long batchBytes) {
        return queuedBytes + events.bytes() + batchBytes <= limits.connections().maxUnreadBytes()
                && pool.hasPlentyOfRoom();
    }

    /**
     * Whether the client must read before it gets more. While the pool has no room, it must read everything.
     *
     * @param batchBytes further output that the loop has not handed over yet
     */
    boolean isOverLimit(long batchBytes) {
        long bytes = queuedBytes + events.bytes() + batchBytes;
        return memory.hasRoom() ? bytes > limits.connections().maxUnreadBytes() : bytes + unsentBytes > 0;
    }

    /**
     * Returns false if a reply must wait for its memory. One that is not large may exceed the limit by half, so a crowd
     * of large replies does not delay it. The reservation lasts until {@link #releaseReservation}.
     */
    boolean tryReserve(long replyBytes, Runnable onReserved) {
        boolean mayExceed = replyBytes < limits.sockets().largeBytes()
                && pool.total() < limits.connections().maxTotalUnreadBytes() * 3 / 2;
        if (reservedBytes() > 0 || memory.hasRoom() || mayExceed) {
            return true;
        }
        memory.await(replyBytes, onReserved);
        return false;
    }

    void releaseReservation() {
        memory.add(-reservedBytes());
    }

    void close() {
        memory.close();
        events.clear();
    }

    private long queuedBytes() {
        return queuedBytes;
    }

    private long reservedBytes() {
        return memory.held() - queuedBytes - unsentBytes;
    }
}
