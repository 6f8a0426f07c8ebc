package dev.quorate.operator.client;

import java.time.Duration;
import java.time.Instant;
import java.time.InstantSource;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether this operator still holds the leader election Lease and may therefore act: it may while the fence is
 * open. The fence uses this process's own clocks, so it closes even if the API server does not respond.
 *
 * <p>Another operator may take the Lease {@link LeaseTimes#duration} after its renew time. The fence closes {@link
 * LeaseTimes#renewDeadline} after that time. The fence opens with the first write of the Lease. Once it has closed, it never opens again.
 */
public final class LeaseFence {
    /** The wall clock may be set back, and the monotonic clock may stop with its machine, so either ends a term. */
    private record Term(Instant end, long endNs) {}

    private final LeaseTimes times;
    private final InstantSource wallClock;
    private final LongSupplier clockNs;
    private @Nullable Term term;
    private boolean closed;

    /** @param clockNs a monotonic clock */
    public LeaseFence(LeaseTimes times, InstantSource wallClock, LongSupplier clockNs) {
        this.times = times;
        this.wallClock = wallClock;
        this.clockNs = clockNs;
    }

    LeaseTimes times() {
        return times;
    }

    /** Records that the API server has stored the Lease with this operator as its holder. */
    synchronized void onRenewed(Instant renewTime) {
        if (!isClosed()) {
            Instant end = renewTime.plus(times.renewDeadline());
            long leftNs = Math.min(
                    Duration.between(wallClock.instant(), end).toNanos(),
                    times.renewDeadline().toNanos());
            term = new Term(end, clockNs.getAsLong() + leftNs);
        }
    }

    /** Closes the fence before its deadline, because another operator holds the Lease. */
    public synchronized void close() {
        closed = true;
    }

    /** Returns whether this operator has held the Lease and must now assume that it has lost it. */
    public synchronized boolean isClosed() {
        closed |= term != null
                && (clockNs.getAsLong() - term.endNs() >= 0
                        || !wallClock.instant().isBefore(term.end()));
        return closed;
    }

    synchronized boolean isOpen() {
        return term != null && !isClosed();
    }
}
