package dev.quorate.ensemble.member.client.fairness;

/**
 * A limit on the requests that a tenant's connections to this member start in a second. It is a token bucket that holds
 * one second's requests. Excess requests wait, and the connections take turns. {@link RateScheduler} drives it.
 */
public final class RateLimit {
    /** A request costs this many tokens, so that a millisecond adds a whole number of them. */
    private static final long TOKENS_PER_REQUEST = 1_000;

    private static final long BURST_MS = 1_000;
    private static final long NEVER = Long.MIN_VALUE;

    /** One client's place in the queue of a limit. */
    public static final class Ticket extends FairQueue.User {
        private final RateLimit limit;
        private final long maxWaitMs;
        private final Runnable onAdmitted;
        private long deadlineMs;

        /**
         * A client that receives nothing for two thirds of its timeout disconnects, and it sends no ping while it sends
         * requests. A request therefore waits for at most a quarter of the timeout, even if that exceeds the limit.
         *
         * @param onAdmitted starts the request that has waited
         */
        public Ticket(RateLimit limit, int sessionTimeoutMs, Runnable onAdmitted) {
            this.limit = limit;
            this.maxWaitMs = sessionTimeoutMs / 4;
            this.onAdmitted = onAdmitted;
        }

        public RateLimit limit() {
            return limit;
        }
    }

    private final FairQueue<Ticket> waiting = new FairQueue<>();
    private long delayedRequests;
    private long requestsPerSecond;
    private long tokens;
    private long refilledMs = NEVER;

    /** @param limit 0 for no limit */
    public void setRequestsPerSecond(long limit) {
        if (requestsPerSecond == 0) {
            refilledMs = NEVER; // a new limit begins with a full bucket
        }
        requestsPerSecond = Math.min(limit, Integer.MAX_VALUE);
    }

    /** Returns the number of requests that have waited for a token. */
    public long delayedRequests() {
        return delayedRequests;
    }

    /** Takes the token for a request. If there is none, the client waits for {@link #release}. */
    boolean tryAcquire(Ticket client, long nowMs) {
        if (waiting.isEmpty()) {
            refill(nowMs);
            if (tryTakeToken()) {
                return true;
            }
        }
        client.deadlineMs = nowMs + client.maxWaitMs;
        waiting.add(client);
        delayedRequests++;
        return false;
    }

    void leave(Ticket client) {
        waiting.remove(client);
    }

    /** Admits the requests for which there are tokens now, and the overdue ones. Returns whether any client still waits. */
    boolean release(long nowMs) {
        refill(nowMs);
        while (!waiting.isEmpty() && tryTakeToken()) {
            Ticket next = waiting.takeNext();
            waiting.charge(next, 1);
            next.onAdmitted.run();
        }
        waiting.takeAll(client -> nowMs >= client.deadlineMs).forEach(client -> client.onAdmitted.run());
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
