package dev.quorate.ensemble.member.port;

import org.jspecify.annotations.Nullable;

/**
 * Data that a member found when it started, and does not go on with by itself, since its volume is a copy or was put
 * back from an older state. People may want it when nobody has anything newer.
 *
 * @param reason why it was set aside, as the beginning of a sentence
 * @param epoch of its history
 * @param lastZxid the end of its history
 * @param damage why nobody can go on with it, as a sentence that says what to do; null when it is whole
 */
public record QuarantinedData(String reason, long epoch, long lastZxid, @Nullable String damage) {}
