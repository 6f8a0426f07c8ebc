package dev.quorate.ensemble.storage.log;

import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * Defines and encodes the format of a log segment file. Numbers are big-endian, and sizes are in bytes.
 *
 * <pre>
 * segment     = firstSector, batch*; each starts on a sector boundary and is padded with zeros
 * firstSector = magic 8 ("QUORLOG1"), crc 4, header of this segment, header of the previous one (zeros if none)
 * header      = sectorBytes 4, segment number 8, previous segment's number 8 (0 if none), base point, salt 8
 * point       = zxid 8, timeMs 8, crc 4 of the preceding record; all 0 at the very start of the log
 * batch       = magic 4 ("QBAT"), crc 4, mark point, body length 4, body, [zeros, trailer]
 * body        = record*
 * record      = seal 4, payload length 4, crc 4, previous record's crc 4, zxid 8, timeMs 8, payload
 * trailer     = crc 4, number of device sectors of zeros before the trailer's own 4
 * </pre>
 *
 * <p>Every checksum is a CRC32C that is computed with a seed in the checksum's own field:
 *
 * <pre>
 * field            covers                              seed
 * firstSector.crc  the first 108 bytes of the file     0
 * batch.crc        the 32 bytes before the body        the seed of the batch's file position
 * record.crc       the record without its seal         0
 * record.seal      the 32 bytes before the payload     the seed of the record's file position
 * trailer.crc      the trailer                         the seed of the trailer's file position
 *
 * seed(position) = high 32 bits of ((salt ^ rotateLeft(segment number, 32) ^ position) * 0x9E3779B97F4A7C15)
 * </pre>
 *
 * <p>The position seeds let recovery find and verify a batch or record on its own, and keep it from mistaking client
 * data for one. A payload is a transaction in the format of {@code TxnCodec}.
 *
 * <p>To read a log, start with the newest segment, which the epoch file names, and follow the previous numbers back
 * until one is 0 or has been purged. A segment's base is the point at which it continues the log. The previous segment
 * ends there, even if its file holds more records, so truncation never modifies acknowledged bytes. A log that starts
 * from a received snapshot has a base with that snapshot's zxid and time, and crc 0.
 *
 * <p>A batch's mark is the point that the batch follows. The log was durable up to it when the batch was written.
 *
 * <p>A trailer lies in the padding, at the end of the first device sector that has space for it, so it is never written
 * in part. A batch has none if its padding is too short, or if release 0.9.0 or earlier wrote it. Only {@link
 * DamagedBatch} reads it.
 */
public final class LogFormat {
    public static final int BATCH_HEADER_BYTES = 32;
    public static final int RECORD_HEADER_BYTES = 32;
    static final int TRAILER_BYTES = 8;
    /** The smallest unit that a device writes atomically, whatever the log's own sector size is. */
    static final int DEVICE_SECTOR_BYTES = 512;

    private static final int SEGMENT_HEADER_BYTES = 108;
    private static final int CRC_SLOT = 4;

    private static final int LENGTH = 4;
    private static final int RECORD_CRC = 8;
    private static final int PREVIOUS_CRC = 12;
    private static final int ZXID = 16;
    private static final int TIME = 24;

    public static final long SEGMENT_MAGIC = 0x5155_4F52_4C4F_4731L;
    private static final int SEGMENT_CRC_SLOT = 8;
    private static final int BATCH_MAGIC = 0x5142_4154;

    private LogFormat() {}

    /** Identifies a segment and links it to its predecessor. */
    public record SegmentHeader(int sectorBytes, long number, long previous, LogPoint base, long salt) {}

    /** The content of a segment's first sector: its own header, and a backup copy of its predecessor's. */
    public record FirstSector(SegmentHeader own, @Nullable SegmentHeader before) {}

    public static ByteBuffer encode(FirstSector first, Checksum checksum) {
        ByteBuffer buffer = ByteBuffer.allocate(first.own.sectorBytes);
        buffer.putLong(SEGMENT_MAGIC).putInt(0);
        putHeader(buffer, first.own);
        if (first.before != null) {
            putHeader(buffer, first.before);
        }
        checksum.seal(buffer, 0, SEGMENT_HEADER_BYTES, SEGMENT_CRC_SLOT, 0);
        return buffer.rewind();
    }

    /** Decodes a first sector from the start of the buffer. Returns null if it is invalid. */
    static @Nullable FirstSector decode(ByteBuffer buffer, Checksum checksum) {
        if (buffer.limit() < SEGMENT_HEADER_BYTES
                || buffer.getLong(0) != SEGMENT_MAGIC
                || !checksum.matches(buffer, 0, SEGMENT_HEADER_BYTES, SEGMENT_CRC_SLOT, 0)) {
            return null;
        }
        buffer.position(SEGMENT_CRC_SLOT + Integer.BYTES);
        SegmentHeader own = header(buffer);
        SegmentHeader before = header(buffer);
        return new FirstSector(own, before.number == 0 ? null : before);
    }

    /** Appends the fields of a header, without magic and checksum. */
    public static void putHeader(ByteBuffer buffer, SegmentHeader header) {
        buffer.putInt(header.sectorBytes).putLong(header.number).putLong(header.previous);
        putPoint(buffer, header.base);
        buffer.putLong(header.salt);
    }

    /** Reads what {@link #putHeader} wrote, from the buffer's position. */
    public static SegmentHeader header(ByteBuffer buffer) {
        return new SegmentHeader(buffer.getInt(), buffer.getLong(), buffer.getLong(), point(buffer), buffer.getLong());
    }

    /** Writes a batch header at the start of the buffer. */
    static void putBatchHeader(ByteBuffer buffer, LogPoint mark, int bodyBytes, int seed, Checksum checksum) {
        buffer.putInt(0, BATCH_MAGIC);
        buffer.putLong(8, mark.zxid())
                .putLong(16, mark.timeMs())
                .putInt(24, mark.crc())
                .putInt(28, bodyBytes);
        checksum.seal(buffer, 0, BATCH_HEADER_BYTES, CRC_SLOT, seed);
    }

    /** Returns true if a valid batch header starts at {@code at}. The seed is that of its file position. */
    static boolean isBatchHeader(ByteBuffer buffer, int at, int seed, Checksum checksum) {
        return buffer.getInt(at) == BATCH_MAGIC
                && checksum.matches(buffer, at, BATCH_HEADER_BYTES, at + CRC_SLOT, seed);
    }

    static LogPoint mark(ByteBuffer buffer, int at) {
        return new LogPoint(buffer.getLong(at + 8), buffer.getLong(at + 16), buffer.getInt(at + 24));
    }

    static int bodyBytes(ByteBuffer buffer, int at) {
        return buffer.getInt(at + 28);
    }

    /** Returns the offset of the trailer of a batch whose body ends at {@code bodyEnd}. */
    static int trailerAt(int bodyEnd) {
        return (int) roundUp(bodyEnd + TRAILER_BYTES, DEVICE_SECTOR_BYTES) - TRAILER_BYTES;
    }

    /** Writes the trailer of the batch that starts the buffer. The seed is that of the trailer's file position. */
    static void putTrailer(ByteBuffer buffer, int at, int seed, Checksum checksum) {
        buffer.putInt(at + Integer.BYTES, countZeroSectors(buffer, 0, at & -DEVICE_SECTOR_BYTES));
        checksum.seal(buffer, at, TRAILER_BYTES, at, seed);
    }

    static boolean isTrailer(ByteBuffer buffer, int at, int seed, Checksum checksum) {
        return checksum.matches(buffer, at, TRAILER_BYTES, at, seed);
    }

    static int writtenZeroSectors(ByteBuffer buffer, int trailerAt) {
        return buffer.getInt(trailerAt + Integer.BYTES);
    }

    /** Counts the device sectors that overlap the range and hold only zeros. The buffer starts on a sector boundary. */
    static int countZeroSectors(ByteBuffer buffer, int from, int to) {
        int count = 0;
        for (int at = from & -DEVICE_SECTOR_BYTES; from < to && at < to; at += DEVICE_SECTOR_BYTES) {
            if (isZero(buffer, at, Math.min(at + DEVICE_SECTOR_BYTES, buffer.limit()))) {
                count++;
            }
        }
        return count;
    }

    static boolean isZero(ByteBuffer buffer, int from, int to) {
        int at = from;
        while (at + Long.BYTES <= to && buffer.getLong(at) == 0) {
            at += Long.BYTES;
        }
        while (at < to && buffer.get(at) == 0) {
            at++;
        }
        return at == to;
    }

    /** Appends a record and returns its crc. The seed is that of its file position. */
    static int putRecord(ByteBuffer buffer, Entry entry, int previousCrc, int seed, Checksum checksum) {
        int at = buffer.position();
        byte[] payload = entry.payload().bytes();
        buffer.putInt(0)
                .putInt(payload.length)
                .putInt(0)
                .putInt(previousCrc)
                .putLong(entry.zxid())
                .putLong(entry.timeMs())
                .put(payload);
        int crc = checksum.seal(buffer, at + LENGTH, buffer.position() - at - LENGTH, at + RECORD_CRC, 0);
        checksum.seal(buffer, at, RECORD_HEADER_BYTES, at, seed);
        return crc;
    }

    /**
     * Returns the end offset of the record at {@code at}, or -1 if its header is invalid or it extends past {@code
     * end}. Does not verify the payload.
     */
    static int recordEnd(ByteBuffer buffer, int at, int end, int seed, Checksum checksum) {
        if (end - at < RECORD_HEADER_BYTES) {
            return -1;
        }
        int payloadBytes = buffer.getInt(at + LENGTH);
        boolean fits = payloadBytes >= 0 && payloadBytes <= end - at - RECORD_HEADER_BYTES;
        return fits && checksum.matches(buffer, at, RECORD_HEADER_BYTES, at, seed)
                ? at + RECORD_HEADER_BYTES + payloadBytes
                : -1;
    }

    /** Verifies the crc, and so the payload, of a record that {@link #recordEnd} has accepted. */
    static boolean isRecordValid(ByteBuffer buffer, int at, int recordEnd, Checksum checksum) {
        return checksum.matches(buffer, at + LENGTH, recordEnd - at - LENGTH, at + RECORD_CRC, 0);
    }

    static int recordCrc(ByteBuffer buffer, int at) {
        return buffer.getInt(at + RECORD_CRC);
    }

    static int previousCrc(ByteBuffer buffer, int at) {
        return buffer.getInt(at + PREVIOUS_CRC);
    }

    static long recordZxid(ByteBuffer buffer, int at) {
        return buffer.getLong(at + ZXID);
    }

    static long recordTimeMs(ByteBuffer buffer, int at) {
        return buffer.getLong(at + TIME);
    }

    static int payloadBytes(ByteBuffer buffer, int at) {
        return buffer.getInt(at + LENGTH);
    }

    static Payload recordPayload(ByteBuffer buffer, int at) {
        byte[] bytes = new byte[payloadBytes(buffer, at)];
        buffer.get(at + RECORD_HEADER_BYTES, bytes);
        return new Payload(bytes);
    }

    static long roundUp(long bytes, int sectorBytes) {
        return (bytes + sectorBytes - 1) & -sectorBytes;
    }

    public static void putPoint(ByteBuffer buffer, LogPoint point) {
        buffer.putLong(point.zxid()).putLong(point.timeMs()).putInt(point.crc());
    }

    public static LogPoint point(ByteBuffer buffer) {
        return new LogPoint(buffer.getLong(), buffer.getLong(), buffer.getInt());
    }
}
