package dev.quorate.ensemble.member.client.admission;

import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import dev.quorate.ensemble.member.refusal.Cause;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.WatchEvent;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.EnumSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The flow control of one connection. It takes the events of the socket and of the loop, and decides which requests go to
 * the loop, whether the socket is read ({@link Pause}), and whether a read may be answered.
 *
 * <p>A client that makes no progress is closed after its session timeout, or earlier as a last resort: see
 * {@link #advance} and {@link #evictIfMemoryIsNeeded}.
 *
 * <p>The lock of the {@link AdmissionControl} guards all state. It is taken for each batch, and not for each request.
 */
public final class ConnectionFlow {
    /** After this time at a limit on requests, the socket is read ahead for the client's pings. */
    private static final int READ_AHEAD_AFTER_MS = 500;

    /** After this time without progress, a client loses the memory that others wait for. */
    private static final int LAST_RESORT_MS = 2_000;

    static final Comparator<ConnectionFlow> EVICTION_ORDER = Comparator.comparingInt(
                    (ConnectionFlow each) -> Math.min(each.stalledMs, LAST_RESORT_MS))
            .thenComparingLong(each -> each.output.queuedBytes())
            .thenComparingInt(each -> each.stalledMs)
            .reversed();

    private enum Phase {
        NEW,
        CONNECTING,
        ESTABLISHED,
        CLOSED
    }

    private final AdmissionControl shared;
    private final ClientSocket socket;
    private final String address;

    private final RequestIntake input;
    private final UnreadOutput output;

    /** Only the socket's thread assigns this field. */
    private @Nullable PartialRequest partial;

    private Phase phase = Phase.NEW;
    private Pool.Group group = Pool.Group.UNLIMITED;
    private Pause pause = Pause.NONE;

    /**
     * Whether the socket is read although it is paused. Only {@link #setPause} writes it. Invariant: it is true only in
     * a pause for unread output or for a limit on requests, with memory for the backlog and for any partial request.
     */
    private boolean readsAhead;

    /** How long the connection has been paused. */
    private int pausedMs;

    /**
     * Whether the client has made progress since the last check: output that was backed up has reached it, or it has
     * sent something. Whole requests do not count while it leaves its output unread. Invariant: it is never older than
     * one check interval, because {@link #advance} clears it, and so does a {@link #poll} after which no check follows.
     */
    private boolean progressed;

    /**
     * Whether a byte has arrived since the last check, or waits in the paused socket. It is cleared with {@link
     * #progressed}. Invariant: only input sets it, so output that the host of a dead client accepts renews no session.
     */
    private boolean heard;

    private long deliveredBytes;

    /**
     * Whether the kernel's last report on the paused socket says that the client does not wait, but is gone. It may be
     * left from an earlier pause. Invariant: a throttled client whose output is not backed up stalls only if it is set.
     */
    private boolean absent;

    /** How long the member has waited for the client without any progress. */
    private int stalledMs;

    private int stallTimeoutMs;

    /**
     * Whether the socket's thread has yet to run the poll that a check asked for. Invariant: checks have at most one
     * such poll outstanding, and {@link #stalledMs} does not grow meanwhile.
     */
    private boolean pollIsDue;

    /**
     * Set by each check of a throttled connection, and cleared by the next admission. Invariant: at most one ping for
     * each check overtakes the backlog and the limits.
     */
    private boolean mayPassPing;

    /**
     * Whether the loop has a read that waits for the client to consume its output. Invariant: it is cleared only together
     * with {@link ClientSocket#retryReadsLater}, by the first {@link #poll} within the limit, so no read is forgotten.
     */
    private boolean awaitsDrain;

    /** A busy client is delayed very often, so each cause is reported once. */
    private @Nullable Set<Cause> reported;

    ConnectionFlow(AdmissionControl shared, ClientSocket socket, String address) {
        this.shared = shared;
        this.socket = socket;
        this.address = address;
        this.input = new RequestIntake(shared);
        this.output = new UnreadOutput(shared);
    }

    // Events of the socket, on its thread. A call of poll must follow them.

    public void onConnectRequest() {
        advancePhase(Phase.CONNECTING);
    }

    public void onSessionEstablished(int sessionTimeoutMs) {
        int configuredMs = shared.limits.connections().stallTimeoutMs();
        stallTimeoutMs = configuredMs > 0 ? configuredMs : sessionTimeoutMs;
        advancePhase(Phase.ESTABLISHED);
    }

    /** @param bytes the heap that the request holds */
    public void onDecoded(ClientRequest request, int bytes) {
        input.onDecoded(request, bytes);
        if (partial != null) {
            synchronized (shared) {
                if (phase != Phase.CLOSED) {
                    partial.memory().close();
                }
                partial = null;
            }
        }
    }

    /** More of a request of {@link ClientLimits.Sockets#smallBytes} or more has arrived, but not all of it. */
    public void onPartialRequest(int bytes) {
        synchronized (shared) {
            progressed = true;
            heard = true;
            if (partial == null && phase != Phase.CLOSED) {
                shared.updateLoans();
                boolean isLarge = bytes >= shared.limits.sockets().largeBytes();
                Pool pool = isLarge ? shared.largeRequests : shared.mediumRequests;
                partial = new PartialRequest(pool.open(partialRequestGroup()), bytes);
            }
        }
    }

    /** Whether the partial request has its memory, and that is on the heap. The pools' own memory is outside it. */
    public boolean isPartialRequestOnLoan() {
        return partial != null && partial.isOnLoan();
    }

    /** Removes the oldest {@linkplain #onEvent event}. Null once closed. */
    public @Nullable WatchEvent takeEvent() {
        synchronized (shared) {
            return output.events.poll();
        }
    }

    public static int sizeOf(WatchEvent event) {
        return UnsentEvents.sizeOf(event);
    }

    /**
     * The oldest replies are completely encoded.
     *
     * @param sharingReplies how many of them were queued with a content
     */
    public void onEncoded(long bytes, int sharingReplies) {
        synchronized (shared) {
            if (phase != Phase.CLOSED) {
                output.remove(bytes, sharingReplies);
            }
        }
    }

    /** Returns 0, or how much the socket may get at a time, each time after it has sent everything. */
    public int sendLimitBytes() {
        return shared.sendLimitBytes();
    }

    /**
     * The kernel has reported the state of the send buffer.
     *
     * @param unsentBytes the encoded output that is not sent, whether or not the socket has accepted it
     * @param totalDeliveredBytes all that the client's host has acknowledged
     */
    public void onSendBuffer(long unsentBytes, long totalDeliveredBytes) {
        synchronized (shared) {
            if (phase != Phase.CLOSED) {
                // The host of a frozen client accepts output too, until its buffer is full.
                progressed |= output.isBackedUp() && totalDeliveredBytes > deliveredBytes;
                output.setUnsent(unsentBytes);
                deliveredBytes = Math.max(deliveredBytes, totalDeliveredBytes);
            }
        }
    }

    /** The socket has taken all that it was given, and the member has not got to the rest. The client is not stalled. */
    public void onOutputHeldBack() {
        synchronized (shared) {
            progressed = true;
        }
    }

    /**
     * The kernel has reported on a socket that is not read. Without this, dead clients would keep their places in the
     * queues, and each would time out only in its turn.
     *
     * @param acknowledges false if the client's host has stopped acknowledging what it is sent
     * @param hasInput whether the socket holds anything to read
     */
    public void onPausedSocket(boolean acknowledges, boolean hasInput) {
        synchronized (shared) {
            absent = !acknowledges || (partial != null && !hasInput);
            heard |= hasInput && !mayRead() && !absent && stalledMs == 0;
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
            boolean decoded = input.countDecoded() > 0;
            heard |= decoded;
            progressed |= decoded && pause != Pause.UNREAD_OUTPUT;
            output.socketFull = socketFull;
            if (isInputScarce()) {
                shared.updateLoans();
            }
            if (awaitsDrain && !output.isOverLimit(0)) {
                awaitsDrain = false;
                socket.retryReadsLater();
            }
            List<ClientRequest> admitted = phase == Phase.ESTABLISHED ? admit(queuedMessages) : List.of();
            setPause(selectPause(queuedMessages));
            if (needsChecks()) {
                shared.scheduleCheck();
            } else {
                // No check would clear these, and the next one may come long after the client has died.
                progressed = false;
                heard = false;
                stalledMs = 0;
            }
            return admitted;
        }
    }

    /** Whether the socket may be read, as of the last {@link #poll}. */
    public boolean mayRead() {
        return pause == Pause.NONE || readsAhead;
    }

    /** If so, each socket read needs a {@link #poll}, because a crowd's first reads alone could fill the heap. */
    public boolean isInputScarce() {
        return !shared.requestBytes.hasPlentyOfRoom();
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
            input.parked.moveTo(next);
            output.memory.moveTo(next);
            if (partial != null) {
                partial.memory().moveTo(partialRequestGroup());
            }
        }
    }

    /** Keeps a watch event until {@link #takeEvent}. */
    public void onEvent(WatchEvent event) {
        synchronized (shared) {
            if (phase != Phase.CLOSED) {
                output.events.add(event);
                shared.fitEvents();
            }
        }
    }

    /**
     * Counts replies that the loop has queued.
     *
     * @param content the part of the bytes that other replies may share
     */
    public void onQueued(long bytes, @Nullable Bytes content) {
        synchronized (shared) {
            if (phase != Phase.CLOSED) {
                output.add(bytes, content);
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
            shared.updateLoans();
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
        if (bytes < shared.limits.sockets().smallBytes()) {
            return true;
        }
        synchronized (shared) {
            if (phase == Phase.CLOSED) {
                return false;
            }
            shared.updateLoans();
            if (output.tryReserve(bytes, socket::retryReadsLater)) {
                return true;
            }
            reportUnreadOutput();
            return false;
        }
    }

    // Decisions. The lock is held.

    private List<ClientRequest> admit(int queuedMessages) {
        // Replies to writes and pings cannot wait, so their requests must.
        if (isOutputBlocked(queuedMessages)) {
            shared.updateLoans();
            input.park();
            return List.of();
        }
        input.unpark();
        List<ClientRequest> admitted = input.takeAdmitted();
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
        if (input.hasBacklog() && isOutputBlocked(queuedMessages)) {
            return Pause.UNREAD_OUTPUT;
        }
        Pause limit = input.pause();
        if (limit != Pause.NONE) {
            if (input.unanswered.held() == 0) { // no reply of its own will cause a poll
                (limit == Pause.SHARED_REQUESTS ? input.unanswered : input.bytes).await(0, socket::pollLater);
            }
            reportLimit(limit);
            return limit;
        }
        return tryReservePartial() ? Pause.NONE : Pause.PARTIAL_REQUEST;
    }

    private boolean tryReservePartial() {
        return partial == null || partial.tryReserve(socket::pollLater);
    }

    /** A full socket alone is not enough: some clients read nothing until they have sent their whole request. */
    private boolean isOutputBlocked(int queuedMessages) {
        // The old requests of a dead client would renew its session.
        boolean isStalled = stalledMs > 0 && !progressed;
        return output.socketFull
                && (isStalled
                        || output.isOverLimit(0)
                        || queuedMessages > shared.limits.connections().maxQueued());
    }

    private void setPause(Pause next) {
        pause = next;
        if (next == Pause.NONE) {
            pausedMs = 0;
        }
        boolean hasRoom = switch (next) {
            case UNREAD_OUTPUT -> input.hasRoomToPark(); // kazoo reads nothing while it sends
            case OWN_REQUESTS, SHARED_REQUESTS, SHARED_REQUEST_BYTES ->
                pausedMs >= READ_AHEAD_AFTER_MS && input.hasRoomToReadAhead();
            default -> false;
        };
        readsAhead = hasRoom && tryReservePartial();
    }

    /** Whether the member waits for the client, or the client for the member. */
    boolean needsChecks() {
        return isThrottled() || output.isBackedUp() || partial != null;
    }

    /** Lets time pass. A client that {@link #needsChecks} is closed if it stalls. */
    void advance(int elapsedMs) {
        boolean awaitsClient = output.isBackedUp() || (isThrottled() ? absent : partial != null);
        if (progressed || !awaitsClient) {
            stalledMs = 0;
        } else if (!pollIsDue) { // no client makes progress while the thread of its socket is stalled
            stalledMs += elapsedMs;
        }
        boolean isActive = heard;
        heard = false;
        progressed = false;
        if (phase != Phase.ESTABLISHED || !needsChecks()) {
            return;
        }
        if (stalledMs > stallTimeoutMs) {
            evict(Cause.STALLED, describeStall());
            return;
        }
        if (isThrottled()) {
            pausedMs = Math.min(pausedMs + elapsedMs, READ_AHEAD_AFTER_MS);
            mayPassPing = true;
        }
        if (isActive) {
            socket.reportActivityLater(); // its pings may wait behind its requests
        }
        if (!pollIsDue) {
            pollIsDue = true;
            socket.pollLater();
        }
    }

    /** Closes a stalled client whose memory others wait for, and any client whose borrowed heap the tree needs. */
    void evictIfMemoryIsNeeded() {
        List<Pool.Account> held = new ArrayList<>();
        if (output.queuedBytes() + input.parked.held()
                >= shared.limits.sockets().smallBytes()) {
            held.add(output.memory);
        }
        if (partial != null && partial.memory().held() > 0) {
            held.add(partial.memory());
        }
        if (output.socketFull && input.bytes.held() > 0) {
            held.addAll(List.of(input.unanswered, input.bytes));
        }
        if (stalledMs >= LAST_RESORT_MS && held.stream().anyMatch(Pool.Account::isAwaited)) {
            evict(Cause.MEMORY_NEEDED, describeStall() + ", and other clients wait for its memory");
        } else if (shared.isOverdrawn()
                && held.stream().anyMatch(account -> account.pool().borrowed() > 0)) {
            evict(Cause.MEMORY_NEEDED, "the tree has grown, and needs the memory of its unfinished transfer");
        }
    }

    private String describeStall() {
        String what = output.isBackedUp() || partial == null ? "read nothing" : "not continued its request";
        return "it has " + what + " for " + stalledMs + " ms";
    }

    Pool.Group group() {
        return group;
    }

    long unsentEventBytes() {
        return output.events.bytes();
    }

    /** Frees the memory at once, so that no other client is evicted for it. */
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

    private Pool.Group partialRequestGroup() {
        return group.kind() == Pool.Group.Kind.TENANT ? group : new Pool.Group(Pool.Group.Kind.ADDRESS, address);
    }

    private void release() {
        if (phase == Phase.CLOSED) {
            return;
        }
        phase = Phase.CLOSED;
        shared.remove(this);
        input.close();
        output.close();
        if (partial != null) {
            partial.memory().close();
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
        if (!isOutputScarce()) {
            reportOnce(Cause.CONNECTION_UNREAD_BYTES, "its unread output exceeds {} bytes", limits.maxUnreadBytes());
        } else if (output.memory.hasRoom() || shared.output.isFull()) {
            reportOnce(
                    Cause.GLOBAL_UNREAD_BYTES,
                    "the unread output of all clients is near or above {} bytes",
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
