package dev.quorate.ensemble.member.client.admission;

import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import dev.quorate.ensemble.tree.model.Request;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;

/**
 * The requests of one connection, from its socket to their replies. It decides how many go to the loop, and whether
 * there is memory to read more.
 *
 * <p>The limits on all requests have two steps. Below the limit, any connection may add more. Above it, each may only fill
 * its share of what is left up to twice the limit. The shares shrink with that space, so busy connections leave some for
 * quiet ones. Requests that were already read count at once, so each connection can exceed the size by one socket read.
 * Beyond twice the limit on sizes, a connection may have one read in borrowed heap, which empties its socket.
 *
 * <p>Until {@link #close}, the accounts keep these invariants:
 *
 * <ul>
 * <li>{@code unanswered + parkedRequests} is the number of requests that the loop has received and not answered.
 * <li>{@code bytes + parkedBytes + uncountedBytes} estimates the size of those and of the backlog. A reply frees an
 *     average, and the last one frees the rest, so an idle connection holds nothing.
 * <li>{@code parked} is {@code parkedBytes} plus the objects of the requests, as of the last {@link #park}. It is 0 only if
 *     nothing is parked. All is unparked before a request is admitted or a reply is counted.
 * <li>The connection counts in {@code shared.busyConnections} exactly while {@code unanswered} is positive, and {@code
 *     shared.parkedRequests} is the sum of all {@code parkedRequests}.
 * </ul>
 */
final class RequestIntake {
    /** A connection with any room may pass this many requests, so that a small burst stays in one batch. */
    private static final int MIN_ALLOWANCE = 16;

    /** All shares together are the remaining space divided by this. */
    private static final int SHARE_DIVISOR = 4;

    /** A connection reads ahead until it holds the limit on the size of all requests divided by this. */
    private static final int READ_AHEAD_DIVISOR = 8;

    /** The objects of a request that waits on the loop. */
    private static final int REQUEST_OBJECT_BYTES = 256;

    private final AdmissionControl shared;
    private final ClientLimits.Requests limits;

    /** The requests that the loop has received and not answered. */
    final Pool.Account unanswered;

    /** The size of those, and of the {@link #backlog}. */
    final Pool.Account bytes;

    /** Holds the requests that {@link #park} has taken out of the two accounts above. */
    final Pool.Account parked;

    private long parkedRequests;
    private long parkedBytes;

    /** The requests that are decoded and not passed to the loop. Only the socket's thread uses this and the next fields. */
    private ArrayDeque<ClientRequest> backlog = new ArrayDeque<>(0);

    private long uncountedBytes;

    private final LargeRequests large;

    RequestIntake(AdmissionControl shared) {
        this.shared = shared;
        this.limits = shared.limits.requests();
        this.large = new LargeRequests(shared.limits.sockets().largeBytes());
        this.unanswered = shared.requests.open(Pool.Group.UNLIMITED);
        this.bytes = shared.requestBytes.open(Pool.Group.UNLIMITED);
        this.parked = shared.output.open(Pool.Group.UNLIMITED);
    }

    /** Needs no lock. */
    void onDecoded(ClientRequest request, int size) {
        backlog.add(request);
        uncountedBytes += size;
        large.onDecoded(request.request(), size);
    }

    /** Counts the requests that were decoded since the last call, and returns their size. */
    long countDecoded() {
        long size = uncountedBytes;
        uncountedBytes = 0;
        bytes.add(size);
        return size;
    }

    /** Call this before {@link #countDecoded}, because requests that are not large free their average size. */
    void onAnswered(int replies) {
        if (replies > 0) {
            unpark();
        }
        long count = Math.min(replies, unanswered.held());
        if (count > 0) {
            long all = unanswered.held() + backlog.size();
            long averageBytes = Math.max(0, bytes.held() - large.bytes()) / all;
            long size = averageBytes * count + large.onAnswered(count);
            bytes.add(count == all ? -bytes.held() : -size);
            countUnanswered(-count);
        }
    }

    /**
     * Counts the requests as unread output, if that has room. They wait for their own client to read, so they must not
     * keep the requests of other clients from being read.
     */
    void park() {
        if (parked.hasRoom()) {
            parkedBytes += bytes.held();
            bytes.add(-bytes.held());
            addParkedRequests(unanswered.held());
            parked.add(parkedBytes + (parkedRequests + backlog.size()) * REQUEST_OBJECT_BYTES - parked.held());
        }
    }

    /** Whether this client has parked less than what is still free. */
    boolean hasRoomToPark() {
        return parked.hasRoom() && parked.held() < -shared.output.excess() && backlog.size() < limits.perConnection();
    }

    void unpark() {
        if (parked.held() > 0) {
            bytes.add(parkedBytes);
            parkedBytes = 0;
            addParkedRequests(-parkedRequests);
            parked.add(-parked.held());
        }
    }

    private void addParkedRequests(long count) {
        parkedRequests += count;
        shared.parkedRequests += count;
        countUnanswered(-count);
    }

    boolean hasBacklog() {
        return !backlog.isEmpty();
    }

    /** Removes and returns as many requests of the backlog as the limits allow. */
    List<ClientRequest> takeAdmitted() {
        int count = backlog.isEmpty() ? 0 : (int) Math.min(backlog.size(), allowance());
        if (count == 0) {
            return List.of();
        }
        countUnanswered(count);
        if (count == backlog.size()) {
            return takeAll();
        }
        List<ClientRequest> taken = new ArrayList<>(count);
        while (taken.size() < count) {
            taken.add(backlog.remove());
        }
        return taken;
    }

    /** Removes and returns the first ping of the backlog, whatever the limits. It overtakes no login and no close. */
    List<ClientRequest> takePing() {
        for (Iterator<ClientRequest> each = backlog.iterator(); each.hasNext(); ) {
            ClientRequest next = each.next();
            Request request = next.request();
            if (request instanceof Request.Ping) {
                countUnanswered(1);
                each.remove();
                return List.of(next);
            }
            if (request instanceof Request.Auth
                    || request instanceof Request.Sasl
                    || request instanceof Request.CloseSession) {
                break;
            }
        }
        return List.of();
    }

    List<ClientRequest> takeAll() {
        List<ClientRequest> all = new ArrayList<>(backlog);
        backlog = new ArrayDeque<>(Math.min(all.size(), 64)); // a deque never shrinks
        return all;
    }

    /** Returns the limit on requests that keeps the socket from being read, or {@link Pause#NONE}. */
    Pause pause() {
        if (unanswered.held() >= limits.perConnection()) {
            return Pause.OWN_REQUESTS;
        }
        if (!backlog.isEmpty() || room(unanswered, shared.requests, limits.total()) <= 0) {
            return Pause.SHARED_REQUESTS;
        }
        return room(bytes, shared.requestBytes, limits.totalBytes()) <= 0 ? Pause.SHARED_REQUEST_BYTES : Pause.NONE;
    }

    /**
     * Whether the backlog may grow in search of a ping. A busy connection needs plentiful memory for that. A quiet one
     * needs only half of the pool and its loan to be free, or a flood and a slow disk would make its client time out.
     */
    boolean hasRoomToReadAhead() {
        Pool pool = shared.requestBytes;
        boolean isQuiet = unanswered.held() + backlog.size() <= 1
                || bytes.held() < shared.limits.sockets().smallBytes();
        return (isQuiet && bytes.hasRoom() && pool.total() < -pool.excess())
                || (bytes.held() < limits.totalBytes() / READ_AHEAD_DIVISOR && pool.total() < limits.totalBytes() / 2);
    }

    void close() {
        shared.busyConnections -= unanswered.held() > 0 ? 1 : 0;
        unanswered.close();
        bytes.close();
        shared.parkedRequests -= parkedRequests;
        parked.close();
    }

    private long allowance() {
        long room = room(unanswered, shared.requests, limits.total());
        long ownRoom = limits.perConnection() - unanswered.held();
        return room <= 0 || ownRoom <= 0 ? 0 : Math.min(ownRoom, Math.max(room, MIN_ALLOWANCE));
    }

    /** @param limit half of the pool */
    private long room(Pool.Account account, Pool pool, long limit) {
        if (!account.hasRoom()) {
            return 0;
        }
        long share = Math.ceilDiv(2 * limit - pool.total(), (long) SHARE_DIVISOR * Math.max(1, shared.busyConnections));
        return Math.max(limit - pool.total(), Math.max(1, share) - account.held());
    }

    private void countUnanswered(long count) {
        shared.busyConnections += Long.signum(unanswered.held() + count) - Long.signum(unanswered.held());
        unanswered.add(count);
    }
}
