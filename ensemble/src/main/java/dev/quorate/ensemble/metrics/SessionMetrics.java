package dev.quorate.ensemble.metrics;

import java.util.concurrent.atomic.LongAdder;

/**
 * Metrics of this member's sessions: how many each znode change notifies, and the results of {@code ensemble}
 * authentication. The event loop records, and any thread may read.
 */
public final class SessionMetrics {
    /** Each sample is the number of sessions that one change has notified. */
    public final Tally createdWatches = new Tally();

    public final Tally deletedWatches = new Tally();
    public final Tally changedWatches = new Tally();
    public final Tally childrenWatches = new Tally();
    public final LongAdder ensembleAuthSuccesses = new LongAdder();
    public final LongAdder ensembleAuthFailures = new LongAdder();
    public final LongAdder ensembleAuthSkips = new LongAdder();
}
