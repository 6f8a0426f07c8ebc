package dev.quorate.ensemble.net.client;

import dev.quorate.ensemble.metrics.ClientMetrics;
import dev.quorate.ensemble.metrics.ConnectionStats;
import dev.quorate.ensemble.tree.model.ErrorCode;
import dev.quorate.ensemble.tree.model.Request;
import java.util.ArrayDeque;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** Records the traffic of one connection, in its own statistics and in the port's. Runs on the channel's thread. */
final class ConnectionMeter {
    static final int PING_XID = -2;

    private final ClientPortCounters port;
    private final ClientMetrics metrics;
    private final ConnectionStats stats;
    private final RequestStartTimes startTimes = new RequestStartTimes();
    /** The unanswered requests in order. Pings are only counted, because their replies overtake the others. */
    private final ArrayDeque<Operation> unanswered = new ArrayDeque<>(4);

    private int unansweredPings;
    /** The counter that includes this connection's session; null without a session. */
    private @Nullable AtomicInteger sessions;

    private boolean closed;

    /** The latest replies, if they are not recorded yet. They have the same operation and arrival time. */
    private int runReplies;

    private long runBytes;
    private long runArrivedNs;
    private Operation runOperation = Operation.NA;
    private int runXid = -1;
    private long runZxid;

    ConnectionMeter(ClientPortCounters port, ConnectionStats stats) {
        this.port = port;
        this.metrics = port.metrics();
        this.stats = stats;
    }

    void onOpened() {
        metrics.connections.add(stats);
    }

    void onClosed() {
        metrics.connections.remove(stats);
        closed = true;
        if (sessions != null) {
            sessions.decrementAndGet();
            metrics.droppedConnections.increment();
        }
    }

    void onWord() {
        stats.onFirstPacket();
    }

    void onConnectRequest(long sessionId) {
        stats.onFirstPacket();
        metrics.connectRequests.increment();
        if (sessionId != 0) {
            metrics.resumeRequests.increment();
        }
    }

    void onSessionEstablished(long sessionId, int timeoutMs, boolean encrypted) {
        if (sessions == null && !closed) {
            sessions = encrypted ? port.tlsSessions : port.plainSessions;
            sessions.incrementAndGet();
        }
        stats.onSessionEstablished(sessionId, timeoutMs);
    }

    void onDecoded(Request request) {
        var operation = Operation.of(request);
        if (operation == Operation.PING) {
            unansweredPings++;
        } else {
            unanswered.add(operation);
        }
    }

    void onReceived(long bytes) {
        metrics.receivedBytes.add(bytes);
    }

    void onSubmitted(int requests, long nowNs) {
        port.packetsReceived.add(requests);
        startTimes.add(requests, nowNs);
        stats.onRequests(requests, nowNs);
    }

    /** Call {@link #recordReplies} after the last reply of a chunk. */
    void onReply(Outgoing.Reply reply, int bytes, long nowNs) {
        var operation = takeOperation(reply.xid());
        long arrivedNs = startTimes.takeOldest(nowNs);
        if (operation != runOperation || arrivedNs != runArrivedNs) {
            recordReplies(nowNs);
            runOperation = operation;
            runArrivedNs = arrivedNs;
        }
        runReplies++;
        runBytes += bytes;
        runXid = reply.xid() >= 0 ? reply.xid() : runXid; // negative xids are reserved for pings and the like
        runZxid = reply.zxid();
        metrics.replyBytes.record(bytes);
        ErrorCode error = reply.response().error();
        if (error == ErrorCode.AUTH_FAILED || error == ErrorCode.SESSION_CLOSED_REQUIRE_SASL_AUTH) {
            metrics.authFailures.increment();
        }
    }

    /** The shared counters are atomic, so they are updated once for a run of pipelined replies. */
    void recordReplies(long nowNs) {
        if (runReplies == 0) {
            return;
        }
        long latencyNs = Math.max(0, nowNs - runArrivedNs);
        port.packetsSent.add(runReplies);
        port.latencyNs().record(latencyNs, runReplies);
        (runOperation.isUpdate ? metrics.updateLatencyNs : metrics.readLatencyNs).record(latencyNs, runReplies);
        metrics.latencyNs.record(latencyNs);
        metrics.totalReplyBytes.add(runBytes);
        metrics.answered(runOperation.type).add(runReplies);
        stats.onReplies(runReplies, runOperation.name(), runXid, runZxid, latencyNs, nowNs);
        runReplies = 0;
        runBytes = 0;
        runXid = -1;
    }

    void onWatchEvent(int bytes) {
        port.packetsSent.increment();
        metrics.watchEventBytes.add(bytes);
        stats.onWatchEvent();
    }

    void setReading(boolean reading) {
        stats.setReading(reading);
    }

    private Operation takeOperation(int xid) {
        if (xid == PING_XID && unansweredPings > 0) {
            unansweredPings--;
            return Operation.PING;
        }
        return unanswered.isEmpty() ? Operation.NA : unanswered.remove();
    }
}
