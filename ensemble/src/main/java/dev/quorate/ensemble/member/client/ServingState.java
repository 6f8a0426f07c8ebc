package dev.quorate.ensemble.member.client;

/**
 * Tracks whether this member is in sync with a quorum, and when it last was. The member may accept and keep clients for
 * {@code quorate.noQuorumLimitMs} after that.
 */
final class ServingState {
    private static final long LONG_AGO_MS = Long.MIN_VALUE / 2;

    private final int noQuorumLimitMs;
    private boolean serving;
    private long lastServedMs;

    ServingState(int noQuorumLimitMs, long nowMs) {
        this.noQuorumLimitMs = noQuorumLimitMs;
        this.lastServedMs = nowMs;
    }

    boolean isServing() {
        return serving;
    }

    /** Returns whether the member has just started serving. */
    boolean update(boolean inSync, long nowMs) {
        boolean started = inSync && !serving;
        if (serving || inSync) {
            lastServedMs = nowMs;
        }
        serving = inSync;
        return started;
    }

    void tick(long nowMs) {
        if (serving) {
            lastServedMs = nowMs;
        }
    }

    /** Stops serving without a grace period. */
    void stop() {
        serving = false;
        lastServedMs = LONG_AGO_MS;
    }

    /** Whether the member may accept and keep clients: it is serving, or it was within the no-quorum limit. */
    boolean mayHaveClients(long nowMs) {
        return nowMs - lastServedMs <= noQuorumLimitMs;
    }
}
