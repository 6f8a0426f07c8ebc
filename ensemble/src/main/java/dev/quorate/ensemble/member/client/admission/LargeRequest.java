package dev.quorate.ensemble.member.client.admission;

/**
 * A large request that has arrived in part. Its whole length is reserved before more of it is read, so every connection
 * that is read can finish.
 */
final class LargeRequest {
    /** While other clients wait for a reservation, a client that has one must send this much in {@link EvictionRules#MAX_BLOCKING_MS}. */
    private static final int MIN_PROGRESS_BYTES = 256 << 10;

    final Pool.Account memory;
    final int bytes;
    private int receivedBytes;
    private int bytesAtLastProgress;

    /** How long the member has waited for the next {@link #MIN_PROGRESS_BYTES}. */
    private int slowMs;

    LargeRequest(Pool.Account memory, int bytes) {
        this.memory = memory;
        this.bytes = bytes;
    }

    boolean isReserved() {
        return memory.held() > 0;
    }

    /** Returns false if the request must wait for its memory. */
    boolean tryReserve(Runnable onReserved) {
        if (!isReserved() && memory.hasRoom()) {
            memory.add(bytes);
        } else if (!isReserved()) {
            memory.await(bytes, onReserved);
        }
        return isReserved();
    }

    int missingBytes() {
        return bytes - receivedBytes;
    }

    void onReceived(int totalBytes) {
        receivedBytes = totalBytes;
    }

    /** @param awaitsClient false while a limit of the member keeps the request from being read */
    void advance(int elapsedMs, boolean awaitsClient) {
        if (awaitsClient && isReserved() && receivedBytes - bytesAtLastProgress < MIN_PROGRESS_BYTES) {
            slowMs += elapsedMs;
        } else {
            slowMs = 0;
            bytesAtLastProgress = receivedBytes;
        }
    }

    int slowMs() {
        return slowMs;
    }
}
