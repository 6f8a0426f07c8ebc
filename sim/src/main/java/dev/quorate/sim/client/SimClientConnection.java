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
import java.util.Set;

/**
 * A simulated client's connection to one member process. It delivers in order in both directions, with a random delay
 * per flush, and reports the member's replies and watch events to the invariant checks.
 */
final class SimClientConnection implements ClientConnection {
    /** Clients ignore the zxid in a ping reply. */
    static final int PING_XID = -2;

    private static final long DELAY_MIN_NS = 50_000;
    private static final long DELAY_MEAN_NS = 500_000;

    private final Scheduler scheduler;
    private final SimRandom random;
    private final SimContext context;
    private final SimProcess process;
    private final Inbound client;

    /** Xids of closeSession requests, which are answered even if the session has moved to another connection. */
    private final Set<Integer> closeXids = new HashSet<>();

    /** For each unanswered sync, by xid: what any member had committed when it arrived. */
    private final Map<Integer, Long> syncFloors = new HashMap<>();

    private List<Runnable> queued = new ArrayList<>();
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
    }

    SimProcess process() {
        return process;
    }

    // Client to member.

    void open(long lastZxid, int timeoutMs, long sessionId, byte[] password) {
        requestedSession = sessionId;
        toMember(
                "connect",
                sessionId,
                () -> process.clients().onConnect(this, lastZxid, timeoutMs, sessionId, password));
    }

    void send(int xid, Request request) {

        if (request instanceof Request.CloseSession) {
            closeXids.add(xid);
        }
        toMember("request", xid, () -> {
            if (request instanceof Request.ReadOp read) {
                context.invariants()
                        .leaderReads()
                        .onRead(
                                process.status(),
                                this,
                                xid,
                                read,
                                context.settings().peerTimeoutMs());
            } else if (request instanceof Request.Sync) {
                syncFloors.put(xid, context.invariants().lastCommitted());
            }
            process.clients().onRequests(this, List.of(new ClientRequest(xid, request)));
        });
    }

    /** Sends the requests that authenticate the client, as one batch. */
    void sendAuth(int xid, List<Request> requests) {
        List<ClientRequest> batch =
                requests.stream().map(each -> new ClientRequest(xid, each)).toList();
        toMember("request", xid, () -> process.clients().onRequests(this, batch));
    }

    /** Closes the connection from the client side. Requests in flight may still arrive. */
    void hangUp() {
        if (!closed) {
            closed = true;
            toMember("hang up", 0, () -> process.clients().onDisconnected(this));
        }
    }

    private void toMember(String what, long number, Runnable action) {
        lastToMemberNs = Math.max(lastToMemberNs, scheduler.nowNs() + delayNs());
        scheduler.at(lastToMemberNs, () -> process.post(what, number, null, action));
    }

    // Member to client.

    @Override
    public String remoteAddress() {
        return "10.0.0.1";
    }

    @Override
    public boolean acceptsReadOnly() {
        return false;
    }

    @Override
    public void sendConnectResponse(int timeoutMs, long sessionId, byte[] password, boolean readOnly) {
        session = sessionId;
        beganZxid = process.status().tree().appliedZxid();
        context.invariants().migration().onAnswer(beganZxid);
        if (timeoutMs == 0) {
            context.invariants().migration().onRefusal(requestedSession);
        }
        queued.add(() -> client.connected(this, timeoutMs, sessionId, password));
    }

    @Override
    public void reply(int xid, long zxid, Response response) {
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
        queued.add(() -> client.reply(this, xid, zxid, response));
    }

    @Override
    public void sendWatchEvent(WatchEvent event) {
        context.sessions().sent(process.id(), session, beganZxid, event.zxid());
        queued.add(() -> client.event(this, event));
    }

    @Override
    public void flush() {
        if (!queued.isEmpty()) {
            List<Runnable> batch = queued;
            queued = new ArrayList<>();
            lastToClientNs = Math.max(lastToClientNs, scheduler.nowNs() + delayNs());
            scheduler.at(lastToClientNs, () -> deliver(batch));
        }
    }

    private void deliver(List<Runnable> batch) {
        for (Runnable message : batch) {
            if (!closed) {
                message.run();
            }
        }
    }

    @Override
    public void close() {
        if (!closing) {
            closing = true;
            queued.add(this::breakNow);
            flush();
            process.post("client gone", 0, null, () -> process.clients().onDisconnected(this));
        }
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
    public boolean isFull() {
        return false; // the client limits its own outstanding requests
    }

    @Override
    public void credit(int requests) {
        // The client limits its own outstanding requests.
    }

    private long delayNs() {
        return DELAY_MIN_NS + random.exponential(DELAY_MEAN_NS);
    }
}
