package dev.quorate.ensemble.metrics;

import java.net.InetSocketAddress;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Collection;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * The statistics of one client connection, for {@code cons}, {@code stat} and {@code dump}. The connection's thread
 * records them, so the lock is contended only while an administrator reads or resets them.
 */
public final class ConnectionStats {
    private static final String NO_OPERATION = "NA";

    private final InetSocketAddress address;
    private final long establishedNs = System.nanoTime();
    /** Made for the first listing. A monitor that lists all connections would otherwise format each address every time. */
    private @Nullable String addressText;

    private long sessionId;
    private int timeoutMs;
    private volatile boolean reading = true;
    private long outstanding;
    private long lastReceivedNs = establishedNs;
    private long received;
    private long sent;
    private long replies;
    private String lastOperation = NO_OPERATION;
    private long lastXid = -1;
    private long lastZxid = -1;
    private long lastReplyNs;
    private long lastLatencyNs;
    private long minLatencyNs;
    private long maxLatencyNs;
    private long totalLatencyNs;

    /**
     * The statistics at one moment. Points in time are milliseconds since 1970.
     *
     * @param reading false while flow control has stopped reading from the socket
     * @param sessionId 0 if the connection has no session
     * @param expiresMs when the connection times out unless the client sends something
     * @param lastXid the last xid that the client chose; -1 if there is none
     * @param lastReplyMs 0 if there was no reply
     */
    public record Snapshot(
            InetSocketAddress address,
            String addressText,
            boolean reading,
            long outstanding,
            long received,
            long sent,
            long sessionId,
            int timeoutMs,
            long establishedMs,
            long expiresMs,
            String lastOperation,
            long lastXid,
            long lastZxid,
            long lastReplyMs,
            long lastLatencyMs,
            long minLatencyMs,
            long avgLatencyMs,
            long maxLatencyMs) {}

    /** @param handshakeTimeoutMs applies until the connection has a session */
    public ConnectionStats(InetSocketAddress address, int handshakeTimeoutMs) {
        this.address = address;
        this.timeoutMs = handshakeTimeoutMs;
    }

    /** Records a connect request or a four-letter word. */
    public synchronized void onFirstPacket() {
        received++;
    }

    public synchronized void onSessionEstablished(long id, int sessionTimeoutMs) {
        sessionId = id;
        timeoutMs = sessionTimeoutMs;
        lastOperation = "SESS";
        sent++;
    }

    public synchronized void onRequests(int count, long nowNs) {
        received += count;
        outstanding += count;
        lastReceivedNs = nowNs;
    }

    /** Records replies with the same operation and latency. The xid and the zxid are those of the last one. */
    public synchronized void onReplies(int count, String operation, int xid, long zxid, long latencyNs, long nowNs) {
        sent += count;
        outstanding = Math.max(0, outstanding - count);
        lastOperation = operation;
        if (xid >= 0) { // negative xids are reserved for pings and the like
            lastXid = xid;
        }
        lastZxid = zxid;
        lastReplyNs = nowNs;
        lastLatencyNs = latencyNs;
        minLatencyNs = replies == 0 ? latencyNs : Math.min(minLatencyNs, latencyNs);
        maxLatencyNs = Math.max(maxLatencyNs, latencyNs);
        totalLatencyNs += latencyNs * count;
        replies += count;
    }

    public synchronized void onWatchEvent() {
        sent++;
    }

    public void setReading(boolean reading) {
        this.reading = reading;
    }

    /** Resets the counters and latencies, for {@code crst}. */
    public synchronized void reset() {
        received = 0;
        sent = 0;
        replies = 0;
        lastOperation = NO_OPERATION;
        lastXid = -1;
        lastZxid = -1;
        lastLatencyNs = 0;
        minLatencyNs = 0;
        maxLatencyNs = 0;
        totalLatencyNs = 0;
    }

    /** Reads the clocks once, and counts back from the present, so that the times follow a corrected clock. */
    public static List<Snapshot> snapshots(Collection<ConnectionStats> connections) {
        long wallOffsetNs = Instant.EPOCH.until(Instant.now(), ChronoUnit.NANOS) - System.nanoTime();
        return connections.stream().map(each -> each.snapshot(wallOffsetNs)).toList();
    }

    private synchronized Snapshot snapshot(long wallOffsetNs) {
        if (addressText == null) {
            addressText = address.toString();
        }
        return new Snapshot(
                address,
                addressText,
                reading,
                outstanding,
                received,
                sent,
                sessionId,
                timeoutMs,
                toMs(wallOffsetNs + establishedNs),
                toMs(wallOffsetNs + lastReceivedNs) + timeoutMs,
                lastOperation,
                lastXid,
                lastZxid,
                replies == 0 ? 0 : toMs(wallOffsetNs + lastReplyNs),
                toMs(lastLatencyNs),
                toMs(minLatencyNs),
                replies == 0 ? 0 : toMs(totalLatencyNs / replies),
                toMs(maxLatencyNs));
    }

    private static long toMs(long ns) {
        return TimeUnit.NANOSECONDS.toMillis(ns);
    }
}
