package dev.quorate.ensemble.wire.history;

/**
 * Selects the snapshot and the log entries to export, by zxid and time. Times are in milliseconds since 1970, and
 * {@link #NO_LIMIT} leaves a limit open.
 *
 * @param toZxid the highest zxid to include
 * @param toTimeMs the range ends where the log passes this time
 * @param fromTimeMs the range starts with the newest snapshot that is not later than this, or else with the oldest
 */
public record HistoryRange(long toZxid, long toTimeMs, long fromTimeMs) {
    public static final long NO_LIMIT = Long.MAX_VALUE;
}
