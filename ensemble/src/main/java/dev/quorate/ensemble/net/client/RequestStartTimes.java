package dev.quorate.ensemble.net.client;

import java.util.ArrayDeque;

/**
 * The arrival times of a connection's unanswered requests, for the latency metric. Each reply is matched with the
 * oldest arrival.
 */
final class RequestStartTimes {
    private final ArrayDeque<Batch> batches = new ArrayDeque<>();

    private static final class Batch {
        final long atNs;
        int left;

        Batch(long atNs, int left) {
            this.atNs = atNs;
            this.left = left;
        }
    }

    void add(int requests, long atNs) {
        batches.add(new Batch(atNs, requests));
    }

    /** Removes and returns the oldest arrival time, or returns {@code nowNs} if there is none. */
    long next(long nowNs) {
        var oldest = batches.peek();
        if (oldest == null) {
            return nowNs;
        }
        if (--oldest.left == 0) {
            batches.remove();
        }
        return oldest.atNs;
    }
}
