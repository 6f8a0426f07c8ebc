package dev.quorate.ensemble.zab;

/**
 * One entry of the replicated log.
 *
 * @param zxid its position in the total order
 * @param timeMs the leader's wall clock when it assigned the zxid, in milliseconds since 1970; never less than that of
 *     the previous log entry
 * @param payload the encoded transaction
 */
public record Entry(long zxid, long timeMs, Payload payload) {}
