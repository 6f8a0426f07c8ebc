package dev.quorate.ensemble.member.client.admission;

import dev.quorate.ensemble.tree.model.Request;
import java.util.ArrayDeque;

/**
 * Tells from the number of replies which large requests of a connection are answered.
 *
 * <p>Invariant: no request counts as answered before it is. Pings and logins overtake the others, so a reply is taken
 * for one of theirs while any is unanswered.
 */
final class LargeRequests {
    private record Sized(long position, int bytes) {}

    private final int minBytes;
    private final ArrayDeque<Sized> unanswered = new ArrayDeque<>(0);
    private long bytes;
    private long requests;
    private long replies;
    private long overtaking;

    LargeRequests(int minBytes) {
        this.minBytes = minBytes;
    }

    /** Call this for every request. */
    void onDecoded(Request request, int size) {
        if (request instanceof Request.Ping || request instanceof Request.Auth || request instanceof Request.Sasl) {
            overtaking++;
            return;
        }
        requests++;
        if (size >= minBytes) {
            unanswered.add(new Sized(requests, size));
            bytes += size;
        }
    }

    /** Returns the size of the large requests that these replies have answered. */
    long onAnswered(long count) {
        long overtaken = Math.min(count, overtaking);
        overtaking -= overtaken;
        replies += count - overtaken;
        long before = bytes;
        while (!unanswered.isEmpty() && unanswered.element().position() <= replies) {
            bytes -= unanswered.remove().bytes();
        }
        return before - bytes;
    }

    long bytes() {
        return bytes;
    }
}
