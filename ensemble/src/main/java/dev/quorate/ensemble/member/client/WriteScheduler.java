package dev.quorate.ensemble.member.client;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.member.replica.Forwarder;

/**
 * Shares the {@link WriteWindow} between clients. Writes that do not fit stay in their own client's pipeline, and those
 * clients take turns. A {@linkplain RequestPipeline#isLight light} client with small writes never waits, and neither
 * do handshakes.
 */
final class WriteScheduler {
    /** The replies to one turn share a system call, so shorter turns cost throughput. */
    private static final long TURN_BYTES = 32 << 10;

    private static final long LARGE_WRITE_BYTES = 32 << 10;
    /** The window of a session that is the only writer in the ensemble. It holds a connection's default limit. */
    private static final long SOLE_WRITER_BYTES = 4 << 20;

    private static final long SOLE_WRITER_AFTER_MS = 1_000;

    /** One client's part in the schedule. */
    static final class Account {
        private final FairQueue.Share share = new FairQueue.Share();
        private long lastWriteBytes;
    }

    private final Clock clock;
    private final WriteWindow window;
    private final FairQueue turns = new FairQueue(TURN_BYTES);
    private long lastWriter;
    /** Whether two sessions have written since the last tick. */
    private boolean writerChanged;
    /** The last tick before which the writer had changed. */
    private long sharedMs;

    private boolean recentlyShared = true;

    WriteScheduler(Forwarder forwarder, Clock clock) {
        this.clock = clock;
        this.window = new WriteWindow(forwarder);
        this.sharedMs = clock.monotonicMs();
    }

    /** Returns false if the client must wait. Its pipeline is then drained in its turn. */
    boolean admit(Client client) {
        Account account = client.writeAccount();
        if ((client.pipeline().isLight() && account.lastWriteBytes < LARGE_WRITE_BYTES)
                || turns.hasTurn(account.share)
                || (turns.isEmpty() && (window.isOpen() || fitsSoleWriter(client.sessionId())))) {
            return true;
        }
        turns.add(client, account.share);
        return false;
    }

    void onSubmitted(Client client, int payloadBytes) {
        Account account = client.writeAccount();
        account.lastWriteBytes = payloadBytes;
        turns.charge(account.share, payloadBytes + WriteWindow.WRITE_OVERHEAD_BYTES);
        onWriter(client.sessionId());
    }

    /** Counts a transaction of any member. */
    void onApplied(long sessionId, int payloadBytes, boolean own, long leaderTimeMs) {
        window.onApplied(payloadBytes, own, leaderTimeMs);
        onWriter(sessionId);
    }

    /** Fills the window. Each round has at least one turn, so light clients and probes cannot stop the others. */
    void serveWaiting() {
        long nowNs = clock.monotonicNs();
        if (window.tryEndRound(nowNs)) {
            turns.serveNext();
        }
        while (window.isOpen() && turns.serveNext()) {
            // Each turn submits writes, or removes a client that waits for something else.
        }
        window.tryStartRound(nowNs);
    }

    void tick(long nowMs) {
        if (writerChanged) {
            writerChanged = false;
            sharedMs = nowMs;
        }
        recentlyShared = nowMs - sharedMs < SOLE_WRITER_AFTER_MS;
        turns.removeClosed();
    }

    private void onWriter(long sessionId) {
        if (sessionId != 0 && sessionId != lastWriter) {
            lastWriter = sessionId;
            writerChanged = true;
        }
    }

    private boolean fitsSoleWriter(long sessionId) {
        return sessionId == lastWriter
                && !writerChanged
                && !recentlyShared
                && window.inFlightBytes() < SOLE_WRITER_BYTES;
    }
}
