package dev.quorate.ensemble.net.peer;

import java.util.concurrent.atomic.LongAdder;

/** What the peer port counts, for metrics. Any thread may read. */
public final class PeerCounters {
    final LongAdder badFrames = new LongAdder();
    final LongAdder authFailures = new LongAdder();
    final LongAdder refused = new LongAdder();
    final LongAdder linksUp = new LongAdder();
    final LongAdder unwritable = new LongAdder();

    /** Frames with a wrong checksum, length or content; each closed its connection. */
    public long badFrames() {
        return badFrames.sum();
    }

    /** Connections whose other side did not have the key. */
    public long authFailures() {
        return authFailures.sum();
    }

    /** Connections refused for any reason, bad frames and wrong keys included. */
    public long refused() {
        return refused.sum();
    }

    /** Messages that could not be written; each ended its link. */
    public long unwritable() {
        return unwritable.sum();
    }

    /** Links that came up. */
    public long linksUp() {
        return linksUp.sum();
    }
}
