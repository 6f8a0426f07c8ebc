package dev.quorate.ensemble.net.client;

import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Limits the outstanding requests of all clients together. Thread-safe.
 *
 * <p>At the limit, each connection may only fill its share of the space up to twice the limit. The shares shrink with
 * that space, so busy or throttled connections leave some for quiet ones. At twice the limit, every connection waits.
 * Requests that were already read count toward the size at once, so each connection can exceed that by one socket read.
 */
final class RequestAdmission {
    /** A connection with any room may pass this many requests, so that a small burst stays in one batch. */
    private static final int MIN_ALLOWANCE = 16;
    /** All shares together are the remaining space divided by this. */
    private static final int SHARE_DIVISOR = 4;

    /** Why a connection waits. Each kind can resume earlier than the one before it. */
    enum Wait {
        /** It has outstanding requests. It resumes well below the limit, or after a reply. */
        BUSY,
        /** It has no requests. It resumes below twice the limit. */
        IDLE,
        /**
         * It has only requests that it could not pass to the loop. It resumes below twice the limit on their number,
         * whatever the size: such requests count toward the size, and may be all that fills it.
         */
        DECODED
    }

    private final int maxRequests;
    private final long maxBytes;
    private final AtomicInteger requests = new AtomicInteger();
    private final AtomicLong bytes = new AtomicLong();
    /** The connections that have outstanding requests. */
    private final AtomicInteger busy = new AtomicInteger();

    private final Set<ClientHandler> waitingBusy = ConcurrentHashMap.newKeySet();
    private final Set<ClientHandler> waitingIdle = ConcurrentHashMap.newKeySet();
    private final Set<ClientHandler> waitingDecoded = ConcurrentHashMap.newKeySet();

    RequestAdmission(ClientLimits.Requests limits) {
        this.maxRequests = limits.total();
        this.maxBytes = limits.totalBytes();
    }

    int outstanding() {
        return requests.get();
    }

    void acquire(int count, long size) {
        requests.addAndGet(count);
        bytes.addAndGet(size);
    }

    void release(int count, long size) {
        requests.addAndGet(-count);
        bytes.addAndGet(-size);
        wake();
    }

    /** Records that a connection has its first outstanding request, or has none left. */
    void onBusyChanged(boolean isBusy) {
        busy.addAndGet(isBusy ? 1 : -1);
    }

    /** Returns how many more requests a connection with this many outstanding ones may pass to the loop. */
    int allowance(int ownRequests) {
        long room = room(ownRequests, requests.get(), maxRequests);
        return room > 0 ? (int) Math.max(room, MIN_ALLOWANCE) : 0;
    }

    /** Whether a connection with these outstanding requests must not be read. */
    boolean isFullFor(int ownRequests, long ownBytes) {
        return allowance(ownRequests) == 0 || room(ownBytes, bytes.get(), maxBytes) <= 0;
    }

    /** Whether no connection is read. */
    boolean isFullForAll() {
        return isFull(2);
    }

    private long room(long own, long total, long limit) {
        long share = Math.ceilDiv(2 * limit - total, (long) SHARE_DIVISOR * Math.max(1, busy.get()));
        return Math.max(limit - total, share - own);
    }

    boolean isAtByteLimit() {
        return bytes.get() >= maxBytes;
    }

    /** Whether the size of the requests alone keeps every connection from being read. */
    boolean isFullOfBytes() {
        return bytes.get() >= 2 * maxBytes;
    }

    private boolean isFull(int multiple) {
        return requests.get() >= multiple * (long) maxRequests || bytes.get() >= multiple * maxBytes;
    }

    /** Registers a handler that stopped reading because of {@link #isFullFor}. It is resumed on its own thread. */
    void await(ClientHandler handler, Wait wait) {
        Set<ClientHandler> handlers = switch (wait) {
            case BUSY -> waitingBusy;
            case IDLE -> waitingIdle;
            case DECODED -> waitingDecoded;
        };
        handlers.add(handler);
        wake(); // all requests may have been answered since the check, and then no other call would wake it
    }

    /** Forgets a closed connection. Throttled clients can keep the member at its limit for a long time. */
    void cancel(ClientHandler handler) {
        waitingBusy.remove(handler);
        waitingIdle.remove(handler);
        waitingDecoded.remove(handler);
    }

    private void wake() {
        // Under a flood the total stays near the limit, and each reply would wake every connection.
        if (requests.get() <= maxRequests * 3L / 4 && !isFull(1)) {
            wake(waitingBusy);
        }
        if (!isFull(2)) {
            wake(waitingIdle);
        }
        if (requests.get() < 2L * maxRequests) {
            wake(waitingDecoded);
        }
    }

    private static void wake(Set<ClientHandler> handlers) {
        if (handlers.isEmpty()) {
            return;
        }
        for (ClientHandler handler : List.copyOf(handlers)) {
            if (handlers.remove(handler)) {
                handler.resumeLater();
            }
        }
    }
}
