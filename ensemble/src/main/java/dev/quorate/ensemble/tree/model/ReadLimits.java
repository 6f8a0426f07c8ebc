package dev.quorate.ensemble.tree.model;

/**
 * Limits on one client's reads and watches. Reads change no replicated state, so members may use different limits.
 *
 * @param maxReplyBytes the maximum size of a list of children, and of a multiRead reply with several results
 * @param maxWatchBytes the maximum size of a session's watches; each counts as its path length plus {@value
 *     #BYTES_PER_WATCH}
 */
public record ReadLimits(int maxReplyBytes, long maxWatchBytes) {
    /** The approximate memory overhead of a watch, excluding its path. */
    public static final int BYTES_PER_WATCH = 100;
}
