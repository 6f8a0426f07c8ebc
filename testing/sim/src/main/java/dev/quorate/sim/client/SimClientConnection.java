package dev.quorate.sim.client;

import dev.quorate.ensemble.member.port.ClientConnection;
import dev.quorate.ensemble.member.port.ClientListener.ClientRequest;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.tree.model.Response;
import dev.quorate.ensemble.tree.model.WatchEvent;
import dev.quorate.sim.kernel.Scheduler;
import dev.quorate.sim.kernel.SimRandom;
import dev.quorate.sim.member.SimContext;
import dev.quorate.sim.member.SimProcess;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A simulated client's connection to one member process. It delivers in order in both directions, with a random delay
 * per flush, and reports the member's replies and watch events to the invariant checks.
 */
final class SimClientConnection implements ClientConnection, SimSocket.Link {
    /** Clients ignore the zxid in a ping reply. */
    static final int PING_XID = -2;

    private static final long DELAY_MIN_NS = 50_000;
    private static final long DELAY_MEAN_NS = 500_000;
    private static final int SMALL_REQUEST_BYTES = 30;

    private final Scheduler scheduler;
    private final SimRandom random;
    private final SimContext context;
    private final SimProcess process;
    private final Inbound client;

    /** Xids of closeSession requests, which are answered even if the session has moved to another connection. */
    private final Set<Integer> closeXids = new HashSet<>();

    /** For each unanswered sync, by xid: what any member had committed when it arrived. */
    private final Map<Integer, Long> syncFloors = new HashMap<>();

    private final String address;

    /** Null until the connect request arrives. */
    private @Nullable SimSocket socket;

    private boolean acceptsReadOnly;
    private boolean evicted;
    private int credit;
    private long slowUntilNs;
    private long slowReadNs;
    private long largeUntilNs;
    private long largeGapNs;
    private long lastToClientNs;
    private long lastToMemberNs;
    private long requestedSession;
    private long session;
    private long beganZxid;
    private boolean closed;
    private boolean closing;

    /** Receives the member's messages at the client. */
    interface Inbound {
        void connected(SimClientConnection connection, int timeoutMs, long sessionId, byte[] password);

        void reply(SimClientConnection connection, int xid, long zxid, Response response);

        void event(SimClientConnection connection, WatchEvent event);

        void closed(SimClientConnection connection);
    }

    SimClientConnection(SimContext context, SimRandom random, SimProcess process, Inbound client) {
        this.context = context;
        this.scheduler = context.scheduler();
        this.random = random;
        this.process = process;
        this.client = client;
        this.address = "10.0.0." + (1 + random.below(3));
    }

    SimProcess process() {
        return process;
    }

    // Client to member.

    void open(long lastZxid, int timeoutMs, long sessionId, byte[] password) {
        requestedSession = sessionId;
        toMember("connect", sessionId, () -> accept(lastZxid, timeoutMs, sessionId, password));
    }

    /** Opens a read-only session, unless the member has left that mode in the meantime. */
    void openReadOnly(int timeoutMs) {
        acceptsReadOnly = true;
        toMember("connect", 0, () -> {
            if (process.status().readOnly()) {
                accept(0, timeoutMs, 0, new byte[16]);
            }
        });
    }

    private void accept(long lastZxid, int timeoutMs, long sessionId, byte[] password) {
        socket = new SimSocket(context, process, this, this);
        process.clients().onConnect(this, lastZxid, timeoutMs, sessionId, password);
    }

    void send(int xid, Request request) {
        send(List.of(new ClientRequest(xid, request)));
    }

    /** Sends requests that arrive together, except for large ones. */
    void send(List<ClientRequest> requests) {
        List<Runnable> arrivals = new ArrayList<>();
        int largeBytes = process.flowOptions().limits().sockets().largeBytes();
        for (ClientRequest request : requests) {
            if (request.request() instanceof Request.CloseSession) {
                closeXids.add(request.xid());
            }
            boolean isLarge = scheduler.nowNs() < largeUntilNs && request.xid() > 0 && random.chance(0.2);
            int bytes = isLarge ? (int) random.between(largeBytes, 4L * largeBytes) : SMALL_REQUEST_BYTES;
            var incoming = new SimSocket.Incoming(request, bytes);
            if (isLarge) {
                arrivals.add(() -> socket().onArrived(incoming, bytes / 2));
                arrive(requests.getFirst().xid(), arrivals);
                arrivals = new ArrayList<>();
                delayRequests(Math.min(largeGapNs, largeUntilNs - scheduler.nowNs()));
            }
            arrivals.add(() -> socket().onArrived(incoming, bytes));
        }
        arrive(requests.getFirst().xid(), arrivals);
    }

    private void arrive(int xid, List<Runnable> arrivals) {
        toMember("request", xid, () -> {
            arrivals.forEach(Runnable::run);
            socket().read();
        });
    }

    @Override
    public void onAdmitted(List<ClientRequest> requests) {
        for (ClientRequest next : requests) {
            if (next.request() instanceof Request.ReadOp read) {
                context.invariants()
                        .leaderReads()
                        .onRead(
                                process.status(),
                                this,
                                next.xid(),
                                read,
                                context.settings().peerTimeoutMs());
            } else if (next.request() instanceof Request.Sync) {
                syncFloors.put(next.xid(), context.invariants().lastCommitted());
            }
        }
        process.clients().onRequests(this, requests);
    }

    /** Sends the requests that authenticate the client, as one batch. */
    void sendAuth(int xid, List<Request> requests) {
        send(requests.stream().map(each -> new ClientRequest(xid, each)).toList());
    }

    /** Closes the connection from the client side. Requests in flight may still arrive. */
    void hangUp() {
        if (!closed) {
            closed = true;
            closeSocket("hang up");
        }
    }

    private void closeSocket(String what) {
        toMember(what, 0, () -> {
            if (socket != null) {
                socket.close();
            }
        });
    }

    private void toMember(String what, long number, Runnable action) {
        lastToMemberNs = Math.max(lastToMemberNs, scheduler.nowNs() + delayNs());
        scheduler.at(lastToMemberNs, () -> process.post(what, number, null, action));
    }

    private SimSocket socket() {
        return Objects.requireNonNull(socket);
    }

    // Misbehavior.

    /** Nothing that the client sends from now on arrives within this time. */
    void delayRequests(long delayNs) {
        lastToMemberNs = Math.max(lastToMemberNs, scheduler.nowNs() + delayNs);
    }

    void stopReading(long durationNs) {
        lastToClientNs = Math.max(lastToClientNs, scheduler.nowNs() + durationNs);
    }

    void readSlowly(long durationNs, long nsPerBuffer) {
        slowUntilNs = scheduler.nowNs() + durationNs;
        slowReadNs = nsPerBuffer;
    }

    /** @param gapNs the time between the two halves of a large request */
    void sendLargeRequests(long durationNs, long gapNs) {
        largeUntilNs = scheduler.nowNs() + durationNs;
        largeGapNs = gapNs;
    }

    String describeWait() {
        return "socket " + socket().flow().pause() + ", loop " + process.waits(session);
    }

    // Member to client.

    @Override
    public String remoteAddress() {
        return address;
    }

    @Override
    public boolean acceptsReadOnly() {
        return acceptsReadOnly;
    }

    @Override
    public void sendConnectResponse(int timeoutMs, long sessionId, byte[] password, boolean readOnly) {
        session = sessionId;
        beganZxid = process.status().tree().appliedZxid();
        context.invariants().migration().onAnswer(beganZxid);
        if (timeoutMs == 0) {
            context.invariants().migration().onRefusal(requestedSession);
        }
        if (timeoutMs > 0) {
            socket().onSessionEstablished(timeoutMs);
        }
        socket().queue(0, false, () -> client.connected(this, timeoutMs, sessionId, password));
    }

    @Override
    public void reply(int xid, long zxid, Response response) {
        process.onEffect(response);
        context.invariants().leaderReads().onReply(process.id(), this, xid, zxid, response, process::status);
        context.invariants().migration().onAnswer(zxid);
        Long floor = syncFloors.remove(xid);
        if (floor != null && response.error() == ErrorCode.OK) {
            context.invariants().onSyncReply(process.id(), zxid, floor);
        }
        if (xid == PING_XID) {
            context.sessions().onPing(process.id(), session, scheduler.nowNs());
        } else {
            context.invariants().onReply(zxid);
        }
        if (!closeXids.contains(xid)) {
            context.sessions().sent(process.id(), session, beganZxid, zxid);
        }
        socket().queue(response.bytes(), xid == PING_XID, () -> client.reply(this, xid, zxid, response));
    }

    @Override
    public void sendWatchEvent(WatchEvent event) {
        context.sessions().sent(process.id(), session, beganZxid, event.zxid());
        socket().queue(event, () -> client.event(this, event));
    }

    @Override
    public void flush() {
        int replies = credit;
        credit = 0;
        socket().flush(replies);
    }

    @Override
    public void holdOutput() {
        socket().hold();
    }

    @Override
    public void discardOutput() {
        socket().discard();
    }

    @Override
    public void transmit(long bytes, List<Runnable> messages) {
        long slowNs = scheduler.nowNs() < slowUntilNs ? slowReadNs : 0;
        lastToClientNs = Math.max(lastToClientNs, scheduler.nowNs() + delayNs() + slowNs);
        scheduler.at(lastToClientNs, () -> {
            for (Runnable message : messages) {
                if (!closed) {
                    message.run();
                }
            }
            socket().onConsumed(bytes);
        });
    }

    @Override
    public void onEvicted() {
        evicted = true;
        lastToClientNs = Math.max(lastToClientNs, scheduler.nowNs() + delayNs());
        scheduler.at(lastToClientNs, this::breakNow);
    }

    @Override
    public void close() {
        process.onEffect("a client is disconnected");
        if (!closing) {
            closing = true;
            socket().queue(0, false, () -> {
                breakNow();
                closeSocket("client gone");
            });
        }
    }

    boolean wasEvicted() {
        return evicted;
    }

    boolean closedByMember() {
        return closing;
    }

    /** Breaks the connection without a message from either side. */
    void breakNow() {
        if (!closed) {
            closed = true;
            client.closed(this);
        }
    }

    @Override
    public boolean hasTooMuchOutput() {
        return socket().hasTooMuchOutput();
    }

    @Override
    public boolean isOutputScarce() {
        return socket().flow().isOutputScarce();
    }

    @Override
    public boolean tryReserveReply(long bytes) {
        return socket().flow().tryReserveReply(bytes);
    }

    @Override
    public void setTenant(String name, boolean leavesReserve) {
        if (leavesReserve) {
            process.flowCheck().onTenant(name);
        }
        socket().flow().setTenant(leavesReserve ? name : null);
    }

    @Override
    public void credit(int requests) {
        credit += requests;
    }

    private long delayNs() {
        return DELAY_MIN_NS + random.exponential(DELAY_MEAN_NS);
    }
}
