package dev.quorate.ensemble.net.client;

import java.util.ArrayDeque;

/**
 * The arrival times of a connection's unanswered requests, for the latency metric. Each reply is matched with the
 * oldest arrival.
 */
final class RequestStartTimes {
    private final ArrayDeque<Batch> batches = new ArrayDeque<>();

    private static final class Batch {
        final long arrivedNs;
        int remaining;

        Batch(long arrivedNs, int remaining) {
            this.arrivedNs = arrivedNs;
            this.remaining = remaining;
        }
    }

    void add(int requests, long arrivedNs) {
        batches.add(new Batch(arrivedNs, requests));
    }

    /** Removes and returns the oldest arrival time, or returns {@code nowNs} if there is none. */
    long takeOldest(long nowNs) {
        var oldest = batches.peek();
        if (oldest == null) {
            return nowNs;
        }
        if (--oldest.remaining == 0) {
            batches.remove();
        }
        return oldest.arrivedNs;
    }
}
