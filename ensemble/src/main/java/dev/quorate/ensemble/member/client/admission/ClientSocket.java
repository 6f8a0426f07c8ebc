package dev.quorate.ensemble.member.client.admission;

import dev.quorate.ensemble.member.refusal.Cause;

/**
 * Carries out the decisions of a {@link ConnectionFlow}: Netty in production, a model in the simulator. The calls come
 * from any thread and hold a lock. They must only queue the work, and not call the flow before they return.
 */
public interface ClientSocket {
    /** Writes what the socket takes, reports its send buffer, and calls {@link ConnectionFlow#poll}, all on its thread. */
    void pollLater();

    /** Calls {@link ClientListener#onDrained} on the loop. */
    void retryReadsLater();

    /** Calls {@link ClientListener#onStillActive} on the loop. */
    void reportActivityLater();

    /** Resets the connection, so that the kernel frees its buffers too. */
    void evictLater();

    /** Logs and counts why the client is delayed or disconnected. */
    void report(Cause cause, String reason);
}
