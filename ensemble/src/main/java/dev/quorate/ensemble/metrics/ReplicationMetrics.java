package dev.quorate.ensemble.metrics;

import java.util.concurrent.atomic.LongAdder;

/** What a member measures about replication. The loop records, and any thread may read. */
public final class ReplicationMetrics {
    /** The size of the transactions that this member has proposed in its current leadership. */
    public final Range proposalBytes = new Range();
    /** From the start of the member until its tree is loaded. */
    public final Histogram loadNs = new Histogram();
    /** The two phases of loading the tree at start-up. */
    public final Histogram snapshotLoadNs = new Histogram();

    public final Histogram replayNs = new Histogram();
    public final Tally replayedTransactions = new Tally();
    /** From choosing a leader until being in sync with it. */
    public final Histogram followerSyncNs = new Histogram();

    public final Histogram observerSyncNs = new Histogram();
    /** From losing the quorum until being in sync again, in any role and as leader. */
    public final Histogram unavailableNs = new Histogram();

    public final Histogram leaderUnavailableNs = new Histogram();
    /** From a transaction's timestamp until this member receives it as learner, and until it commits it. */
    public final Histogram proposalLatencyNs = new Histogram();

    public final Histogram propagationLatencyNs = new Histogram();
    public final LongAdder diffsSent = new LongAdder();
    public final LongAdder snapshotsSent = new LongAdder();
    public final LongAdder proposalsReceived = new LongAdder();
    public final LongAdder commitsReceived = new LongAdder();
    /** The member's uptime when its latest leadership was activated. */
    public volatile long leaderSinceUptimeMs;
}
