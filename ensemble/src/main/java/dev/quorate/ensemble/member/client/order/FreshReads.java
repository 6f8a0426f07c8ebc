package dev.quorate.ensemble.member.client.order;

import dev.quorate.ensemble.member.port.MemberSettings;
import dev.quorate.ensemble.member.replica.LogTail;
import dev.quorate.ensemble.member.replica.Replica;
import dev.quorate.ensemble.tree.UpcomingChanges;
import dev.quorate.ensemble.tree.model.Request;
import dev.quorate.ensemble.wire.MalformedPacketException;
import dev.quorate.ensemble.wire.TxnCodec;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Predicate;

/**
 * Delays a read while another member may already have answered a write that affects it. The read waits until this
 * member has applied everything that could be committed elsewhere when the read arrived.
 *
 * <p>Such a write needs only one more message to commit here, however slow the disks are. A longer wait means that the
 * quorum has stalled, so the wait is limited. It also ends when the member stops serving.
 *
 * <p>Invariant: a read is released before any transaction after its zxid is applied. The later writes of its session
 * may therefore be submitted while it waits.
 */
public final class FreshReads {
    /** The oldest request of a client's pipeline. */
    interface WaitingRead {
        /** Answers the read, whether or not the member is still serving. */
        void onWaitEnded();
    }

    private record Waiter(long zxid, long deadlineMs, WaitingRead read) {}

    private final MemberSettings settings;
    private final Replica replica;
    private final LogTail log;
    private final PriorityQueue<Waiter> waiters = new PriorityQueue<>(Comparator.comparingLong(Waiter::zxid));

    /** Counts the times that the member has stopped serving. A zxid from before may have been truncated. */
    private int term;

    public FreshReads(MemberSettings settings, Replica replica, LogTail log) {
        this.settings = settings;
        this.replica = replica;
        this.log = log;
    }

    /** Returns the zxid that a read arriving now must wait for, or {@link Zxid#NONE}. */
    long zxidToAwait(Request.Read read) {
        long zxid = log.maybeCommittedZxid();
        if (zxid <= replica.tree().lastZxid()) {
            return Zxid.NONE;
        }
        // Only a read causes transactions to be decoded ahead of their commit, and each of them once.
        UpcomingChanges upcoming = replica.tree().upcoming();
        if (upcoming.lastZxid() < zxid) {
            log.entries(upcoming.lastZxid(), zxid).forEach(entry -> add(entry, upcoming));
        }
        return upcoming.mayAffect(read) ? zxid : Zxid.NONE;
    }

    private static void add(Entry entry, UpcomingChanges upcoming) {
        try {
            upcoming.add(entry.zxid(), TxnCodec.decode(entry.payload()));
        } catch (MalformedPacketException ofAHigherFeatureLevel) {
            upcoming.addUnknown(entry.zxid()); // the member exits when it applies the raised level
        }
    }

    int term() {
        return term;
    }

    /** Returns true if the read must wait, in which case it is told when the wait has ended. */
    boolean await(WaitingRead read, long zxid, int arrivedTerm, long arrivedMs, long nowMs) {
        if (arrivedTerm != term || zxid <= replica.tree().lastZxid()) {
            return false;
        }
        // Only the leader guarantees fresh reads, so it waits as long as it would trust a silent follower.
        long deadlineMs = arrivedMs + (log.isLeader() ? settings.peerTimeoutMs() : settings.heartbeatMs());
        return nowMs < deadlineMs && waiters.add(new Waiter(zxid, deadlineMs, read));
    }

    /** Call this after each transaction, before the next one is applied. */
    public void onApplied(long zxid) {
        while (!waiters.isEmpty() && waiters.element().zxid() <= zxid) {
            waiters.remove().read().onWaitEnded();
        }
    }

    public void tick(long nowMs) {
        replica.tree().upcoming().dropApplied();
        release(waiter -> waiter.deadlineMs() <= nowMs);
    }

    public boolean hasWaiters() {
        return !waiters.isEmpty();
    }

    /** The awaited transactions may never commit. */
    public void onQuorumLost() {
        term++;
        release(waiter -> true);
    }

    private void release(Predicate<Waiter> isDue) {
        List<Waiter> due = new ArrayList<>();
        waiters.removeIf(waiter -> isDue.test(waiter) && due.add(waiter));
        due.forEach(waiter -> waiter.read().onWaitEnded());
    }
}
