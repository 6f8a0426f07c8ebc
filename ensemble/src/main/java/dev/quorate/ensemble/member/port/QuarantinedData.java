package dev.quorate.ensemble.member.port;

import org.jspecify.annotations.Nullable;

/**
 * Describes data that a member quarantined at start-up because its volume is a copy or was rolled back. The member does
 * not use the data unless an administrator authorizes a forced recovery.
 *
 * @param reason why the data was quarantined, as the beginning of a sentence
 * @param epoch the epoch of its history
 * @param lastZxid the last zxid of its history
 * @param damage a sentence on why the data is unusable and what to do; null if the data is intact
 */
public record QuarantinedData(
        String reason, long epoch, long lastZxid, @Nullable String damage) {}
