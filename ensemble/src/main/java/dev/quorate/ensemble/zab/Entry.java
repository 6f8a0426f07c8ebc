package dev.quorate.ensemble.zab;

/**
 * One entry of the replicated log.
 *
 * @param zxid its position in the total order
 * @param timeMs the leader's wall clock when it assigned the zxid, in milliseconds since 1970; if that is behind the
 *     previous entry by at most {@link #MAX_HELD_MS}, that entry's time. Times therefore keep their order through the
 *     ordinary skew between two leaders, but follow a clock that is set back
 * @param payload the encoded transaction
 */
public record Entry(long zxid, long timeMs, Payload payload) {
    public static final long MAX_HELD_MS = 1_000;
}
