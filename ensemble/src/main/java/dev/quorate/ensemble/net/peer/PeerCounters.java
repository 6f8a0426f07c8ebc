package dev.quorate.ensemble.net.peer;

import java.util.concurrent.atomic.LongAdder;

/** The counters of the peer port, for metrics. Any thread may read them. */
public final class PeerCounters {
    final LongAdder authFailures = new LongAdder();
    final LongAdder refused = new LongAdder();
    final LongAdder unwritable = new LongAdder();

    /** Connections whose peer had the wrong key. */
    public long authFailures() {
        return authFailures.sum();
    }

    /** Connections refused for any reason, bad frames and wrong keys included. */
    public long refused() {
        return refused.sum();
    }

    /** Messages that could not be encoded. Each one closed its link. */
    public long unwritable() {
        return unwritable.sum();
    }
}
