package dev.quorate.ensemble.member.client.admission;

/**
 * A request that has arrived in part. Its whole length is reserved before more of it is read, so every connection that
 * is read can finish.
 */
record PartialRequest(Pool.Account memory, int bytes) {
    /** Returns false if the request must wait for its memory. */
    boolean tryReserve(Runnable onReserved) {
        if (memory.held() == 0 && memory.hasRoom()) {
            memory.add(bytes);
        } else if (memory.held() == 0) {
            memory.await(bytes, onReserved);
        }
        return memory.held() > 0;
    }
}
