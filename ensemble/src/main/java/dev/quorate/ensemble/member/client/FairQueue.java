package dev.quorate.ensemble.member.client;

import java.util.Comparator;
import java.util.PriorityQueue;
import org.jspecify.annotations.Nullable;

/**
 * The clients that wait for one resource. The next turn goes to the client that has used the least of it, as in
 * start-time fair queuing. A client saves up nothing while it is idle, but it goes ahead of all busy clients.
 */
final class FairQueue {
    /** One client's use of the resource. */
    static final class Share {
        private long used;
        /** True exactly while the client is in the queue. */
        private boolean waiting;
    }

    private record Waiter(long used, long arrival, Client client, Share share) {}

    private final PriorityQueue<Waiter> waiters =
            new PriorityQueue<>(Comparator.comparingLong(Waiter::used).thenComparingLong(Waiter::arrival));
    private final long turnCost;
    /** The highest use with which a client has begun a turn. */
    private long virtualTime;

    private long arrivals;
    private @Nullable Waiter current;

    /** @param turnCost a turn ends once it has cost this much; the excess delays the client's next turn */
    FairQueue(long turnCost) {
        this.turnCost = turnCost;
    }

    boolean isEmpty() {
        return waiters.isEmpty();
    }

    /** Queues the client, unless it is queued already. */
    void add(Client client, Share share) {
        if (!share.waiting) {
            share.waiting = true;
            share.used = Math.max(share.used, virtualTime - 1);
            waiters.add(new Waiter(share.used, arrivals++, client, share));
        }
    }

    boolean hasTurn(Share share) {
        return current != null && current.share() == share && share.used - current.used() < turnCost;
    }

    /** Counts the cost if it arises in the client's turn. Use without a wait harms no other client, and is free. */
    void charge(Share share, long cost) {
        if (current != null && current.share() == share) {
            share.used += cost;
        }
    }

    /** Lets the next open client continue with its requests. Returns false if there is none. */
    boolean serveNext() {
        for (Waiter next = waiters.poll(); next != null; next = waiters.poll()) {
            next.share().waiting = false;
            if (!next.client().isClosed()) {
                virtualTime = Math.max(virtualTime, next.used());
                current = next;
                next.client().pipeline().drain();
                current = null;
                return true;
            }
        }
        return false;
    }

    /** Drops the closed clients, which would otherwise stay for as long as no turn is served. */
    void removeClosed() {
        waiters.removeIf(waiter -> waiter.client().isClosed());
    }
}
