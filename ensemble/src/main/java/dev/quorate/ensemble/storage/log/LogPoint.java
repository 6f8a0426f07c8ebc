package dev.quorate.ensemble.storage.log;

import dev.quorate.ensemble.zab.Zxid;

/**
 * A position between two log records, identified by the preceding record.
 *
 * @param crc the checksum of that record, which is chained over all earlier records of the history
 */
public record LogPoint(long zxid, long timeMs, int crc) {
    /** The position before the first record. */
    public static final LogPoint START = new LogPoint(Zxid.NONE, 0, 0);
}
