package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.metrics.Histogram;
import dev.quorate.ensemble.zab.Entry;
import java.util.ArrayDeque;
import java.util.List;

/**
 * Counts the transactions that this member proposes as leader, and measures the time from proposal to commit. It reads
 * the clock once per batch, and records the batch's latency for each of its transactions.
 */
final class ProposalMetrics {
    private record Batch(long lastZxid, int size, long proposedNs) {}

    private final Clock clock;
    private final Histogram commitLatency;
    /** In zxid order. */
    private final ArrayDeque<Batch> inFlight = new ArrayDeque<>();

    private long count;

    ProposalMetrics(Clock clock, Histogram commitLatency) {
        this.clock = clock;
        this.commitLatency = commitLatency;
    }

    /** Returns the number of transactions submitted to the protocol since the process started. */
    long count() {
        return count;
    }

    void onSubmitted(int transactions) {
        count += transactions;
    }

    void onProposed(List<Entry> entries) {
        inFlight.add(new Batch(entries.getLast().zxid(), entries.size(), clock.monotonicNs()));
    }

    void onCommitted(long zxid) {
        long nowNs = clock.monotonicNs();
        while (!inFlight.isEmpty() && inFlight.element().lastZxid() <= zxid) {
            Batch batch = inFlight.remove();
            commitLatency.record(nowNs - batch.proposedNs(), batch.size());
        }
    }

    /** Drops the batches of an earlier leadership, which may never have been committed. */
    void clearInFlight() {
        inFlight.clear();
    }
}
