package dev.quorate.admin;

import org.jspecify.annotations.Nullable;

/**
 * A limit that is nearly used up on a member, or that has recently refused a client there.
 *
 * @param name the {@link Limit#id}
 * @param tenant the tenant that has the limit or was refused, or null
 * @param used 0 if the member does not measure it
 * @param max 0 if the member does not measure the use
 * @param refusing whether it has refused, delayed or disconnected a client within {@link #RECENT_MS}
 */
public record LimitStatus(String name, @MayBeNull @Nullable String tenant, long used, long max, boolean refusing) {
    /** A limit is reported from this share of it on. */
    public static final int NEAR_PERCENT = 75;

    /** Longer than the usual intervals of Prometheus and of the operator, so that neither misses a refusal. */
    public static final long RECENT_MS = 60_000;

    /** The most that one status lists. */
    public static final int MAX_LISTED = 200;

    /** @param max 0 for no limit */
    public static boolean isNear(long used, long max) {
        return max > 0 && 100.0 * used >= (double) NEAR_PERCENT * max;
    }
}
