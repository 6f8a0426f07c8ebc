package dev.quorate.ensemble.zab;

/**
 * A range of log entries that is missing from a damaged history.
 *
 * @param afterZxid the last known log entry before the range
 * @param toZxid the last missing log entry; for the last write, an upper bound in the member's current epoch
 * @param isLastWrite the range is a damaged last write, which a power cut may have interrupted. Nothing proves that its
 *     log entries were durable, or that they all exist. Only the last hole can be one
 */
public record Hole(long afterZxid, long toZxid, boolean isLastWrite) {
    /** Creates a hole whose log entries are known to have been durable. */
    public Hole(long afterZxid, long toZxid) {
        this(afterZxid, toZxid, false);
    }

    @Override
    public String toString() {
        return "after " + Zxid.text(afterZxid) + (isLastWrite ? " in the last write" : " up to " + Zxid.text(toZxid));
    }
}
