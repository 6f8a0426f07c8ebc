package dev.quorate.ensemble.zab;

/**
 * A range of log entries that is missing from a damaged history.
 *
 * @param afterZxid the last known log entry before the range
 * @param toZxid the last missing log entry
 */
public record Hole(long afterZxid, long toZxid) {
    @Override
    public String toString() {
        return "after " + Zxid.text(afterZxid) + " up to " + Zxid.text(toZxid);
    }
}
