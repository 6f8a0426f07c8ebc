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
 * <p>Another operator may take the Lease {@link #LEASE_DURATION} after its renew time. The fence closes {@link
 * #RENEW_DEADLINE} after that time, and the difference covers requests in flight and clock skew between nodes. The
 * fence opens with the first write of the Lease. Once it has closed, it never opens again.
 */
public final class LeaseFence {
    public static final Duration LEASE_DURATION = Duration.ofSeconds(15);
    public static final Duration RENEW_DEADLINE = Duration.ofSeconds(10);

    /** The wall clock may be set back, and the monotonic clock may stop with its machine, so either ends a term. */
    private record Term(Instant end, long endNs) {}

    private final InstantSource wallClock;
    private final LongSupplier clockNs;
    private @Nullable Term term;
    private boolean closed;

    /** @param clockNs a monotonic clock */
    public LeaseFence(InstantSource wallClock, LongSupplier clockNs) {
        this.wallClock = wallClock;
        this.clockNs = clockNs;
    }

    /** Records that the API server has stored the Lease with this operator as its holder. */
    synchronized void onRenewed(Instant renewTime) {
        if (!isClosed()) {
            Instant end = renewTime.plus(RENEW_DEADLINE);
            long leftNs = Math.min(Duration.between(wallClock.instant(), end).toNanos(), RENEW_DEADLINE.toNanos());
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
