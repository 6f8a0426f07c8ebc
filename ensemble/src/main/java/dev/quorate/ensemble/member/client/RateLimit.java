package dev.quorate.ensemble.member.client;

import java.util.LinkedHashSet;
import java.util.SequencedSet;

/**
 * A limit on the requests that a tenant's connections to this member start in a second. It is a token bucket that holds
 * one second's requests. Excess requests wait, and the connections take turns.
 */
final class RateLimit {
    /** A request costs this many tokens, so that a millisecond adds a whole number of them. */
    private static final long TOKENS_PER_REQUEST = 1_000;

    private static final long BURST_MS = 1_000;
    private static final long NEVER = Long.MIN_VALUE;

    private final SequencedSet<Client> waiting = new LinkedHashSet<>();
    private long delayedRequests;
    private long requestsPerSecond;
    private long tokens;
    private long refilledMs = NEVER;

    /** @param limit 0 for no limit */
    void setRequestsPerSecond(long limit) {
        if (requestsPerSecond == 0) {
            refilledMs = NEVER; // a new limit begins with a full bucket
        }
        requestsPerSecond = Math.min(limit, Integer.MAX_VALUE);
    }

    /** Returns the number of requests that have waited for a token. */
    long delayedRequests() {
        return delayedRequests;
    }

    /** Takes the token for a request. If there is none, the client waits for {@link #release}. */
    boolean tryAcquire(Client client, long nowMs) {
        if (waiting.isEmpty()) {
            refill(nowMs);
            if (tryTakeToken()) {
                return true;
            }
        }
        waiting.add(client);
        delayedRequests++;
        return false;
    }

    /** Removes a client that leaves the tenant, and returns whether it was waiting. */
    boolean remove(Client client) {
        return waiting.remove(client);
    }

    /** Admits the requests for which there are tokens now. Returns whether any client still waits. */
    boolean release(long nowMs) {
        refill(nowMs);
        while (!waiting.isEmpty() && tryTakeToken()) {
            waiting.removeFirst().pipeline().onAdmitted();
        }
        // A client that receives nothing for two thirds of its timeout disconnects. It sends no ping while it sends
        // requests, and its pings may be stuck behind them, so only a reply keeps it connected.
        for (Client client : waiting.stream()
                .filter(each -> nowMs - each.pipeline().throttledSinceMs()
                        >= each.lease().timeoutMs() / 4)
                .toList()) {
            waiting.remove(client);
            client.pipeline().onAdmitted();
        }
        return !waiting.isEmpty();
    }

    private void refill(long nowMs) {
        long elapsedMs = refilledMs == NEVER ? BURST_MS : Math.min(BURST_MS, nowMs - refilledMs);
        tokens = Math.min(tokens + elapsedMs * requestsPerSecond, BURST_MS * requestsPerSecond);
        refilledMs = nowMs;
    }

    private boolean tryTakeToken() {
        if (tokens >= TOKENS_PER_REQUEST) {
            tokens -= TOKENS_PER_REQUEST;
            return true;
        }
        return requestsPerSecond == 0;
    }
}
