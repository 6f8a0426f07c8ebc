package dev.quorate.ensemble.member.client.admission;

import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import dev.quorate.ensemble.member.refusal.Cause;
import java.util.EnumSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The flow control of one connection. It takes the events of the socket and of the loop, and decides which requests go to
 * the loop, whether the socket is read ({@link Pause}), and whether a read may be answered. {@link EvictionRules} decides
 * when a wait has lasted too long.
 *
 * <p>The lock of the {@link AdmissionControl} guards all state. It is taken for each batch, and not for each request.
 */
public final class ConnectionFlow {
    /** After this time at a limit on the number of requests, the socket is read ahead for the client's pings. */
    private static final int READ_AHEAD_AFTER_MS = 500;

    private enum Phase {
        NEW,
        CONNECTING,
        ESTABLISHED,
        CLOSED
    }

    private final AdmissionControl shared;
    private final ClientSocket socket;
    private final String address;

    final RequestIntake input;
    final UnreadOutput output;

    /** What the kernel's receive buffer probably holds while the socket is not read. */
    final Pool.Account receiveBuffer;

    /** Only the socket's thread assigns this field. */
    @Nullable
    LargeRequest largeRequest;

    private Phase phase = Phase.NEW;
    private Pool.Group group = Pool.Group.UNLIMITED;
    private Pause pause = Pause.NONE;
    private boolean readsAhead;

    /** Whether the client sends much without waiting for replies, so that it probably fills a socket that is not read. */
    private boolean sendsMuch;

    /** How long the connection has been paused. */
    private int pausedMs;

    /** How long it has waited for the memory of its first request. */
    private int starvedMs;

    /** Whether the socket's thread has yet to run the poll that the last check asked for. */
    private boolean pollIsDue;

    /** Each check lets one ping overtake the backlog. */
    private boolean mayPassPing;

    /** Whether the loop has a read that waits for the client to consume its output. */
    private boolean awaitsDrain;

    /** A busy client is delayed very often, so each cause is reported once. */
    private @Nullable Set<Cause> reported;

    ConnectionFlow(AdmissionControl shared, ClientSocket socket, String address) {
        this.shared = shared;
        this.socket = socket;
        this.address = address;
        this.input = new RequestIntake(shared);
        this.output = new UnreadOutput(shared.output, shared.limits);
        this.receiveBuffer = shared.receiveBuffers.open(group);
    }

    // Events of the socket, on its thread. A call of poll must follow them.

    public void onConnectRequest() {
        advancePhase(Phase.CONNECTING);
    }

    public void onSessionEstablished() {
        advancePhase(Phase.ESTABLISHED);
    }

    public void onDecoded(ClientRequest request, int bytes) {
        input.onDecoded(request, bytes);
        if (largeRequest != null) {
            synchronized (shared) {
                endLargeRequest();
            }
        }
    }

    /** A request of {@link ClientLimits.Sockets#largeBytes} or more has arrived in part. */
    public void onPartialRequest(int bytes, int receivedBytes) {
        synchronized (shared) {
            if (phase == Phase.CLOSED) {
                return;
            }
            if (largeRequest == null) {
                largeRequest = new LargeRequest(shared.largeRequests.open(largeRequestGroup()), bytes);
            }
            largeRequest.onReceived(receivedBytes);
        }
    }

    /** @param bytes the size of the messages that the socket has now accepted completely; 0 for a part of a large one */
    public void onSent(long bytes) {
        synchronized (shared) {
            if (phase == Phase.CLOSED) {
                return;
            }
            output.onSent(bytes);
            if (awaitsDrain && !output.isOverLimit(0)) {
                awaitsDrain = false;
                socket.retryReadsLater();
            }
        }
    }

    /**
     * Decides what happens next. It returns the requests to pass to the loop, and updates {@link #mayRead}.
     *
     * @param replies the number of replies that the loop has handed over since the last call
     * @param queuedMessages the replies and events that are not encoded yet
     * @param socketFull whether any output waits for the socket
     */
    public List<ClientRequest> poll(int replies, int queuedMessages, boolean socketFull) {
        synchronized (shared) {
            if (phase == Phase.CLOSED) {
                return List.of();
            }
            pollIsDue = false;
            input.onAnswered(replies);
            long readBytes = input.countDecoded();
            if (readBytes > 0) {
                sendsMuch = readBytes >= shared.limits.sockets().largeBytes() && input.size() > 1;
            }
            sendsMuch |= largeRequest != null && input.size() > 0;
            output.setSocketFull(socketFull);
            List<ClientRequest> admitted = phase == Phase.ESTABLISHED ? admit(queuedMessages) : List.of();
            setPause(selectPause(queuedMessages));
            shared.afterPoll(this, queuedMessages);
            return admitted;
        }
    }

    /** Whether the socket may be read, as of the last {@link #poll}. */
    public boolean mayRead() {
        return pause == Pause.NONE || readsAhead;
    }

    /** Returns the decision of the last {@link #poll}. */
    public Pause pause() {
        return pause;
    }

    /** Frees everything. Returns the backlog, which the loop must still receive, because it may end with a CloseSession. */
    public List<ClientRequest> onClosed() {
        synchronized (shared) {
            boolean established = phase == Phase.ESTABLISHED;
            release();
            List<ClientRequest> backlog = input.takeAll();
            return established ? backlog : List.of();
        }
    }

    // Events and questions of the loop.

    /** Counts this connection's memory toward a tenant that must leave a reserve, or toward none if the name is null. */
    public void setTenant(@Nullable String name) {
        synchronized (shared) {
            Pool.Group next = name == null ? Pool.Group.UNLIMITED : new Pool.Group(Pool.Group.Kind.TENANT, name);
            if (phase == Phase.CLOSED || next.equals(group)) {
                return;
            }
            group = next;
            input.unanswered.moveTo(next);
            input.bytes.moveTo(next);
            output.memory.moveTo(next);
            receiveBuffer.moveTo(next);
            if (largeRequest != null) {
                largeRequest.memory.moveTo(largeRequestGroup());
            }
        }
    }

    /** Counts output that the loop has queued. It replaces the reservation for a large reply, if there is one. */
    public void onQueued(long bytes) {
        synchronized (shared) {
            if (phase != Phase.CLOSED) {
                output.onQueued(bytes);
                output.releaseReservation();
            }
        }
    }

    /**
     * Whether the client must consume output before its next read is answered. If so, the reads are retried later.
     *
     * @param batchBytes output that is not {@linkplain #onQueued counted} yet
     */
    public boolean hasTooMuchOutput(long batchBytes) {
        if (output.isFarFromLimits(batchBytes)) {
            return false;
        }
        synchronized (shared) {
            if (!output.isOverLimit(batchBytes)) {
                return false;
            }
            awaitsDrain = true;
            reportUnreadOutput();
            return true;
        }
    }

    /** If this is false, {@link #tryReserveReply} succeeds, so the loop need not estimate the reply. */
    public boolean isOutputScarce() {
        return !shared.output.hasPlentyOfRoom();
    }

    /** Returns false if a reply of this size must wait for memory. If so, the reads are retried in the client's turn. */
    public boolean tryReserveReply(long bytes) {
        if (bytes < shared.limits.sockets().largeBytes()) {
            return true;
        }
        synchronized (shared) {
            if (phase == Phase.CLOSED) {
                return false;
            }
            if (output.tryReserve(bytes, socket::retryReadsLater)) {
                return true;
            }
            reportUnreadOutput();
            return false;
        }
    }

    // Decisions. The lock is held.

    private List<ClientRequest> admit(int queuedMessages) {
        // Replies to writes cannot wait, so a long backlog would otherwise get its client evicted for unread output.
        List<ClientRequest> admitted = isOutputBlocked(queuedMessages) ? List.of() : input.takeAdmitted();
        if (!admitted.isEmpty()) {
            starvedMs = 0;
        }
        List<ClientRequest> ping = mayPassPing ? input.takePing() : List.of();
        mayPassPing = false;
        return ping.isEmpty()
                ? admitted
                : Stream.concat(admitted.stream(), ping.stream()).toList();
    }

    /** Tests the reasons in the order of {@link Pause}, and arranges for the poll that ends the pause. */
    private Pause selectPause(int queuedMessages) {
        if (phase != Phase.ESTABLISHED) {
            return phase == Phase.NEW ? Pause.NONE : Pause.HANDSHAKE;
        }
        if (isOutputBlocked(queuedMessages)) {
            return Pause.UNREAD_OUTPUT;
        }
        Pause limit = input.pause();
        if (limit != Pause.NONE) {
            if (input.unanswered.held() == 0) { // no reply of its own will cause a poll
                (limit == Pause.SHARED_REQUESTS ? input.unanswered : input.bytes).await(0, this::onRoomForRequests);
            }
            reportLimit(limit);
            return limit;
        }
        return largeRequest == null || largeRequest.tryReserve(socket::pollLater) ? Pause.NONE : Pause.LARGE_REQUEST;
    }

    /** A full socket alone is not enough: some clients read nothing until they have sent their whole request. */
    private boolean isOutputBlocked(int queuedMessages) {
        return output.isSocketFull()
                && (output.isOverLimit(0)
                        || queuedMessages > shared.limits.connections().maxQueued() / 2);
    }

    private void setPause(Pause next) {
        pause = next;
        if (next == Pause.NONE) {
            pausedMs = 0;
        }
        readsAhead = (next == Pause.OWN_REQUESTS || next == Pause.SHARED_REQUESTS)
                && pausedMs >= READ_AHEAD_AFTER_MS
                && largeRequest == null
                && input.hasRoomToReadAhead();
        long bufferedBytes = mayRead() ? 0 : estimateReceiveBufferBytes();
        if (bufferedBytes != receiveBuffer.held()) {
            receiveBuffer.add(bufferedBytes - receiveBuffer.held());
        }
    }

    /** A client that sends one request at a time leaves only the rest of that request in a socket that is not read. */
    private int estimateReceiveBufferBytes() {
        int fullBytes = shared.limits.sockets().receiveBytes();
        if (sendsMuch) {
            return fullBytes;
        }
        return largeRequest == null ? 0 : Math.min(fullBytes, largeRequest.missingBytes());
    }

    private void onRoomForRequests() {
        starvedMs = 0;
        socket.pollLater();
    }

    /** Whether the connection is in a state that lasts only for a limited time, or in which its pings are not read. */
    boolean needsChecks() {
        return isThrottled() || output.isSocketFull() || largeRequest != null;
    }

    /** Lets time pass for a connection that {@link #needsChecks}, and keeps its session alive. */
    void advance(int elapsedMs) {
        // A client can neither read nor send while the thread of its socket is stalled.
        if (!pollIsDue) {
            output.advance(elapsedMs);
            if (largeRequest != null) {
                largeRequest.advance(elapsedMs, pause == Pause.NONE || pause == Pause.UNREAD_OUTPUT);
            }
            pollIsDue = true;
            socket.pollLater();
        }
        starvedMs = starvedAccount() == null ? 0 : starvedMs + elapsedMs;
        if (isThrottled()) {
            pausedMs = Math.min(pausedMs + elapsedMs, READ_AHEAD_AFTER_MS);
            mayPassPing = true;
            // The member cannot see the client's pings, so it takes the client for alive unless that has stopped
            // reading.
            if (output.stalledMs() == 0) {
                socket.reportActivityLater();
            }
        }
    }

    /** Returns the account in which this connection waits although it has no unanswered request, or null. */
    Pool.@Nullable Account starvedAccount() {
        return input.unanswered.isQueued() ? input.unanswered : input.bytes.isQueued() ? input.bytes : null;
    }

    int starvedMs() {
        return starvedMs;
    }

    /** Frees the memory at once, so that the next rule does not evict another client for it. */
    void evict(Cause cause, String reason) {
        release();
        socket.report(cause, reason);
        socket.evictLater();
    }

    private boolean isThrottled() {
        return pause != Pause.NONE && pause != Pause.HANDSHAKE;
    }

    private void advancePhase(Phase next) {
        synchronized (shared) {
            if (phase != Phase.CLOSED) {
                phase = next;
            }
        }
    }

    private Pool.Group largeRequestGroup() {
        return group.kind() == Pool.Group.Kind.TENANT ? group : new Pool.Group(Pool.Group.Kind.ADDRESS, address);
    }

    private void endLargeRequest() {
        if (phase != Phase.CLOSED) {
            Objects.requireNonNull(largeRequest).memory.close();
        }
        largeRequest = null;
    }

    private void release() {
        if (phase == Phase.CLOSED) {
            return;
        }
        phase = Phase.CLOSED;
        shared.remove(this);
        input.close();
        output.memory.close();
        receiveBuffer.close();
        if (largeRequest != null) {
            largeRequest.memory.close();
        }
    }

    private void reportLimit(Pause limit) {
        ClientLimits.Requests limits = shared.limits.requests();
        if (limit == Pause.OWN_REQUESTS) {
            reportOnce(Cause.CONNECTION_OUTSTANDING, "it has {} outstanding requests", limits.perConnection());
        } else if (limit == Pause.SHARED_REQUESTS) {
            reportOnce(
                    Cause.GLOBAL_OUTSTANDING,
                    "all clients together have reached {} outstanding requests",
                    limits.total());
        } else {
            reportOnce(
                    Cause.GLOBAL_OUTSTANDING_BYTES,
                    "the outstanding requests of all clients have reached {} bytes",
                    limits.totalBytes());
        }
    }

    private void reportUnreadOutput() {
        ClientLimits.Connections limits = shared.limits.connections();
        if (output.memory.hasRoom()) {
            reportOnce(Cause.CONNECTION_UNREAD_BYTES, "its unread output exceeds {} bytes", limits.maxUnreadBytes());
        } else if (shared.output.isFull()) {
            reportOnce(
                    Cause.GLOBAL_UNREAD_BYTES,
                    "the unread output of all clients exceeds {} bytes",
                    limits.maxTotalUnreadBytes());
        } else {
            reportOnce(
                    Cause.GLOBAL_UNREAD_BYTES,
                    "the rest of the {} bytes for unread output is reserved for other tenants",
                    limits.maxTotalUnreadBytes());
        }
    }

    private void reportOnce(Cause cause, String reason, long limit) {
        if (reported == null) {
            reported = EnumSet.noneOf(Cause.class);
        }
        if (reported.add(cause)) {
            socket.report(cause, reason.replace("{}", Long.toString(limit)));
        }
    }
}
