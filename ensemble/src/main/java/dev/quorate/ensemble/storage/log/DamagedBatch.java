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
 * <p>The batch's trailer says how many sectors of zeros are data, and any further one is unwritten. If zeros stand in
 * place of the trailer, every sector of zeros in an invalid part counts as unwritten. Garbage in its place proves no
 * sector unwritten.
 *
 * @param afterZxid the last valid record before the damage
 * @param maxZxid the batch's last zxid if that record's header is readable, and otherwise an upper bound
 * @param missingBytes records of this total length after {@code afterZxid} replace all that the batch held
 */
public record DamagedBatch(long afterZxid, long maxZxid, int missingBytes) {
    /**
     * Returns null if the batch cannot have been acknowledged: it is torn, or is not of the current epoch. A member
     * marks its log when it saves an epoch, and acknowledges only that epoch's log entries afterwards.
     *
     * @param bytes the file's content from the start of the batch, with its padding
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
        int end = batchBytes < 0 ? endOfData(bytes, bytes.limit()) : batchBytes;
        int trailerAt = LogFormat.trailerAt(batchBytes < 0 ? end - LogFormat.TRAILER_BYTES : end);
        boolean lacksTrailer = trailerAt + LogFormat.TRAILER_BYTES > bytes.limit() || bytes.getLong(trailerAt) == 0;
        if (!lacksTrailer && LogFormat.isTrailer(bytes, trailerAt, seed.applyAsInt(trailerAt), checksum)) {
            if (LogFormat.countZeroSectors(bytes, 0, trailerAt) > LogFormat.writtenZeroSectors(bytes, trailerAt)) {
                return null;
            }
            end = batchBytes < 0 ? endOfData(bytes, trailerAt) : end;
        }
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
            if (Zxid.epoch(zxid) != currentEpoch
                    || (lacksTrailer && LogFormat.countZeroSectors(bytes, countedTo, isValid ? at : recordEnd) > 0)) {
                return null;
            }
            at = countedTo = recordEnd;
        }
        long uncounted = Math.ceilDiv(Math.max(0, end - countedTo), LogFormat.RECORD_HEADER_BYTES);
        long maxZxid = Math.min(zxid + uncounted, Zxid.of(currentEpoch, Zxid.MAX_COUNTER));
        return maxZxid <= startZxid || (lacksTrailer && LogFormat.countZeroSectors(bytes, countedTo, end) > 0)
                ? null
                : new DamagedBatch(afterZxid, maxZxid, end - from);
    }

    private static int endOfData(ByteBuffer bytes, int limit) {
        int end = limit;
        while (end > 0 && bytes.get(end - 1) == 0) {
            end--;
        }
        return end;
    }
}
