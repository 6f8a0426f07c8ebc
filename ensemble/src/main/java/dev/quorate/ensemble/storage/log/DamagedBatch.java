package dev.quorate.ensemble.storage.log;

import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.zab.Zxid;
import java.nio.ByteBuffer;
import java.util.function.IntUnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * An invalid last batch that may have been acknowledged, although no mark proves that it was durable. A power cut
 * leaves unwritten sectors, which read as zeros. This batch has none, so it may have been damaged after its fsync.
 *
 * @param afterZxid the last valid record before the damage
 * @param maxZxid the batch's last zxid if that record's header is readable, and otherwise an upper bound
 * @param missingBytes records of this total length after {@code afterZxid} replace all that the batch held
 */
public record DamagedBatch(long afterZxid, long maxZxid, int missingBytes) {
    /** The smallest unit that a device writes atomically, whatever the log's own sector size is. */
    static final int DEVICE_SECTOR_BYTES = 512;

    /**
     * Returns null if the batch cannot have been acknowledged: it is torn, or is not of the current epoch. A member
     * marks its log when it saves an epoch, and acknowledges only that epoch's log entries afterwards.
     *
     * @param bytes the file's content from the start of the batch
     * @param batchBytes the length according to its header; negative if the header is invalid
     * @param from the offset of the record that follows {@code afterZxid}
     * @param seed returns the checksum seed for an offset
     */
    static @Nullable DamagedBatch examine(
            ByteBuffer bytes, int batchBytes, int from, IntUnaryOperator seed, long afterZxid, long currentEpoch) {
        if (Zxid.epoch(afterZxid) > currentEpoch || currentEpoch == 0) {
            return null;
        }
        Checksum checksum = new Checksum();
        int end = batchBytes < 0 ? endOfData(bytes) : batchBytes;
        long startZxid = Math.max(afterZxid, Zxid.of(currentEpoch, 0));
        long zxid = startZxid;
        int countedTo = from;
        for (int at = from; at < end; ) {
            int recordEnd = LogFormat.recordEnd(bytes, at, bytes.limit(), seed.applyAsInt(at), checksum);
            if (recordEnd < 0) {
                at++;
                continue;
            }
            zxid = LogFormat.recordZxid(bytes, at);
            boolean isValid = LogFormat.isRecordValid(bytes, at, recordEnd, checksum);
            // Zeros in a valid record are data.
            if (Zxid.epoch(zxid) != currentEpoch || hasZeroSector(bytes, countedTo, isValid ? at : recordEnd)) {
                return null;
            }
            at = countedTo = recordEnd;
        }
        long uncounted = Math.ceilDiv(Math.max(0, end - countedTo), LogFormat.RECORD_HEADER_BYTES);
        long maxZxid = Math.min(zxid + uncounted, Zxid.of(currentEpoch, Zxid.MAX_COUNTER));
        return maxZxid <= startZxid || hasZeroSector(bytes, countedTo, end)
                ? null
                : new DamagedBatch(afterZxid, maxZxid, end - from);
    }

    static boolean isZero(ByteBuffer bytes) {
        return endOfData(bytes) == 0;
    }

    private static int endOfData(ByteBuffer bytes) {
        int end = bytes.limit();
        while (end > 0 && bytes.get(end - 1) == 0) {
            end--;
        }
        return end;
    }

    /** Returns true if a sector that overlaps the range holds only zeros. */
    private static boolean hasZeroSector(ByteBuffer bytes, int from, int to) {
        for (int at = from & -DEVICE_SECTOR_BYTES; from < to && at < to; at += DEVICE_SECTOR_BYTES) {
            if (isZero(bytes.slice(at, Math.min(DEVICE_SECTOR_BYTES, bytes.limit() - at)))) {
                return true;
            }
        }
        return false;
    }
}
