package dev.quorate.ensemble.member.client.fairness;

import dev.quorate.ensemble.member.port.TurnLimits;
import dev.quorate.ensemble.member.replica.Forwarder;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.Txn;

/**
 * Shares the {@link WriteWindow} between clients, by the work of their writes. Writes that do not fit stay with their
 * client, and those clients take turns. A client with a few cheap writes never waits, and neither do handshakes.
 */
public final class WriteScheduler {
    /** The window of a session that is the only writer in the ensemble, in least windows. It holds 1,000 small writes. */
    private static final long SOLE_WRITER_WINDOWS = 8;

    private static final long SOLE_WRITER_AFTER_MS = 1_000;

    private final TurnLimits limits;
    private final Forwarder forwarder;
    private final long maxUnappliedBytes;
    private final WriteWindow window;
    private final Turns turns;
    private long lastWriter;

    /** Whether two sessions have written since the last tick. */
    private boolean writerChanged = true;

    /** The last tick before which the writer had changed. */
    private long sharedMs;

    private boolean recentlyShared;

    /** @param maxUnappliedBytes from this size of the writes in flight, which outlive their connections, all clients wait */
    public WriteScheduler(TurnLimits limits, Forwarder forwarder, long maxUnappliedBytes) {
        this.limits = limits;
        this.forwarder = forwarder;
        this.maxUnappliedBytes = maxUnappliedBytes;
        this.window = new WriteWindow(forwarder, limits.minWindowWork());
        this.turns = new Turns(limits.writeTurnWork());
    }

    /** Returns false if the client must wait. It is then resumed in its turn. */
    public boolean tryAdmit(Turns.Ticket client, long sessionId, Command write, int unansweredRequests) {
        if (forwarder.bytes() >= maxUnappliedBytes) {
            return turns.tryEnter(client, false);
        }
        return (unansweredRequests <= limits.lightRequests() && WriteWork.estimate(write) < limits.writeTurnWork())
                || turns.tryEnter(client, window.isOpen() || fitsSoleWriter(sessionId));
    }

    public void onSubmitted(Turns.Ticket client, long sessionId, Forwarder.Unapplied write) {
        turns.charge(client, WriteWork.of(write.bytes(), write.operations()));
        onWriter(sessionId);
    }

    /** Counts a transaction of any member. */
    public void onApplied(Txn txn, int payloadBytes, boolean own, long leaderTimeMs) {
        window.onApplied(WriteWork.of(payloadBytes, txn.command().operations()), own, leaderTimeMs);
        onWriter(txn.caller().sessionId());
    }

    /** Fills the window. Each round has at least one turn, so light clients and probes cannot stop the others. */
    public void serveWaiting(long nowNs) {
        if (window.tryEndRound(nowNs)) {
            turns.serveNext();
        }
        while (window.isOpen() && forwarder.bytes() < maxUnappliedBytes && turns.serveNext()) {
            // Each turn submits writes, or removes a client that waits for something else.
        }
        window.tryStartRound(nowNs);
    }

    public void tick(long nowMs) {
        if (writerChanged) {
            writerChanged = false;
            sharedMs = nowMs;
        }
        recentlyShared = nowMs - sharedMs < SOLE_WRITER_AFTER_MS;
    }

    public void leave(Turns.Ticket client) {
        turns.leave(client);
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
                && window.workInFlight() < SOLE_WRITER_WINDOWS * limits.minWindowWork();
    }
}
