package dev.quorate.operator.client;

import java.time.Duration;

/**
 * The times of leader election. Their difference covers requests in flight and clock skew between nodes.
 *
 * @param duration how long after its renew time another operator may take the Lease
 * @param renewDeadline how long after that time the holder may act
 */
public record LeaseTimes(Duration duration, Duration renewDeadline) {
    public static final LeaseTimes DEFAULT = new LeaseTimes(Duration.ofSeconds(15), Duration.ofSeconds(10));

    /** Returns the deadline of a call for the Lease. It leaves time for another renewal if one hangs. */
    public Duration callDeadline() {
        return renewDeadline.multipliedBy(2).dividedBy(5);
    }
}
