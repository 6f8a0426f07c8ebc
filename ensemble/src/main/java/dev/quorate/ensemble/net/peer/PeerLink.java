package dev.quorate.ensemble.net.peer;

import dev.quorate.ensemble.member.port.Transport.LocalInfo;
import dev.quorate.ensemble.zab.Message;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * The connection that two members have agreed to use, with its send queue. Runs on the loop, except for
 * {@link #onWritten}.
 */
final class PeerLink implements PeerConnection.WriteObserver {
    private static final long HIGH_WATER_BYTES = 1 << 20;
    private static final long LOW_WATER_BYTES = 512 << 10;

    private final long number;
    private final LocalInfo peer;
    private final PeerConnection connection;
    /** The sequence number that the member with the larger id gave this link. A later link has a larger one. */
    private final long order;

    private final SilenceTolerance tolerance;
    private final long upSinceNs = System.nanoTime();

    private final AtomicLong queuedBytes = new AtomicLong();
    private final AtomicBoolean aboveHighWater = new AtomicBoolean();
    private List<Message> queued = new ArrayList<>();
    private long batchBytes;
    private long sentNs = upSinceNs;
    private boolean hasSent;

    PeerLink(long number, LocalInfo peer, PeerConnection connection, long order, SilenceTolerance tolerance) {
        this.number = number;
        this.peer = peer;
        this.connection = connection;
        this.order = order;
        this.tolerance = tolerance;
    }

    long number() {
        return number;
    }

    LocalInfo peer() {
        return peer;
    }

    PeerConnection connection() {
        return connection;
    }

    SilenceTolerance tolerance() {
        return tolerance;
    }

    long ageMs() {
        return (System.nanoTime() - upSinceNs) / 1_000_000;
    }

    int peerId() {
        return peer.id();
    }

    long queuedBytes() {
        return queuedBytes.get();
    }

    /** Queues a message and returns whether it is the first of the batch. */
    boolean add(Message message, long size) {
        boolean first = queued.isEmpty();
        queued.add(message);
        batchBytes += size;
        if (queuedBytes.addAndGet(size) > HIGH_WATER_BYTES) {
            aboveHighWater.set(true);
        }
        return first;
    }

    /** Passes the batch to the channel's thread. */
    void flush() {
        if (!queued.isEmpty()) {
            var messages = queued;
            queued = new ArrayList<>(Math.min(messages.size(), 64));
            connection.write(this, messages, batchBytes);
            batchBytes = 0;
            hasSent = true;
        }
    }

    /** Call this after each batch. A heartbeat has woken the member then, so the keepalive needs no wake-up of its own. */
    void keepAlive(long intervalNs, long nowNs) {
        if (!hasSent && nowNs - sentNs >= intervalNs) {
            connection.sendKeepalive();
            hasSent = true;
        }
        if (hasSent) {
            sentNs = nowNs;
            hasSent = false;
        }
    }

    @Override
    public boolean onWritten(long bytes) {
        return queuedBytes.addAndGet(-bytes) < LOW_WATER_BYTES && aboveHighWater.compareAndSet(true, false);
    }

    /** Whether this link is younger than {@code maxAgeMs} and leads to the same process as {@code other}. */
    boolean isRecentLinkTo(LocalInfo other, int maxAgeMs) {
        return ageMs() < maxAgeMs
                && peer.info().incarnation() == other.info().incarnation()
                && peer.info().boot() == other.info().boot();
    }

    /** Whether this link is known to predate {@code other}. Links to different incarnations are not comparable. */
    boolean isOlderThan(PeerLink other) {
        var mine = peer.info();
        var theirs = other.peer.info();
        return mine.incarnation() == theirs.incarnation()
                && (mine.boot() < theirs.boot() || (mine.boot() == theirs.boot() && order < other.order));
    }
}
