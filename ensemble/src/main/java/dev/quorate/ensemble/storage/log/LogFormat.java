package dev.quorate.ensemble.storage.log;

import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import java.nio.ByteBuffer;
import org.jspecify.annotations.Nullable;

/**
 * The bytes of a log segment. All numbers are big-endian.
 *
 * <pre>
 * segment = header, then batches; the header and each batch start on a sector of their own
 * header  = magic 8, crc 4, what is said of this segment, and the same of the one before
 * said    = sector size 4, number 8 (0: there is none), number of the segment before 8, base 20, salt 8
 * base    = zxid 8, time 8, crc 4: the log's point at which this segment goes on. It ends the segment before, whatever
 *           follows there: so a history is cut without touching a byte that was acknowledged
 * batch   = magic 4, crc 4, mark 20, body length 4, body
 * mark    = zxid 8, time 8, crc 4: the point that was durable when the batch was written; the batch follows it. The
 *           checksum is seeded with the salt and with its place, so client data is never taken for a mark
 * body    = records, one after the other
 * record  = seal 4, payload length 4, crc 4, crc of the record before 4, zxid 8, time 8, payload. The crc covers all but
 *           the seal. The seal covers what precedes the payload, and is seeded as a mark is: so each record can be found
 *           and checked without the others
 * </pre>
 */
public final class LogFormat {
    public static final int BATCH_HEADER_BYTES = 32;
    public static final int RECORD_HEADER_BYTES = 32;
    private static final int SEGMENT_HEADER_BYTES = 108;
    private static final int CRC_SLOT = 4;

    private static final int LENGTH = 4;
    private static final int RECORD_CRC = 8;
    private static final int PREVIOUS_CRC = 12;
    private static final int ZXID = 16;
    private static final int TIME = 24;

    private static final long SEGMENT_MAGIC = 0x5155_4F52_4C4F_4731L;
    private static final int SEGMENT_CRC_SLOT = 8;
    private static final int BATCH_MAGIC = 0x5142_4154;

    private LogFormat() {}

    /** What is known of a segment before it is read. */
    public record SegmentHeader(int sectorBytes, long number, long previous, LogPoint base, long salt) {}

    /** What a segment's first sector says: of itself, and of the one before, whose own may be bad some day. */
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

    /** Reads what the buffer begins with; null when it is not good. */
    static @Nullable FirstSector decode(ByteBuffer buffer, Checksum checksum) {
        if (buffer.limit() < SEGMENT_HEADER_BYTES || buffer.getLong(0) != SEGMENT_MAGIC
                || !checksum.matches(buffer, 0, SEGMENT_HEADER_BYTES, SEGMENT_CRC_SLOT, 0)) {
            return null;
        }
        buffer.position(SEGMENT_CRC_SLOT + Integer.BYTES);
        SegmentHeader own = header(buffer);
        SegmentHeader before = header(buffer);
        return new FirstSector(own, before.number == 0 ? null : before);
    }

    /** Appends what a header says, without the checksum of a file. */
    public static void putHeader(ByteBuffer buffer, SegmentHeader header) {
        buffer.putInt(header.sectorBytes).putLong(header.number).putLong(header.previous);
        putPoint(buffer, header.base);
        buffer.putLong(header.salt);
    }

    /** Reads what {@link #putHeader} wrote, from the buffer's position. */
    public static SegmentHeader header(ByteBuffer buffer) {
        return new SegmentHeader(buffer.getInt(), buffer.getLong(), buffer.getLong(), point(buffer), buffer.getLong());
    }

    /** Writes the header of a batch to the buffer's start. */
    static void putBatchHeader(ByteBuffer buffer, LogPoint mark, int bodyBytes, int seed, Checksum checksum) {
        buffer.putInt(0, BATCH_MAGIC);
        buffer.putLong(8, mark.zxid()).putLong(16, mark.timeMs()).putInt(24, mark.crc()).putInt(28, bodyBytes);
        checksum.seal(buffer, 0, BATCH_HEADER_BYTES, CRC_SLOT, seed);
    }

    /** Whether a good batch header stands at {@code at}; {@code seed} names the place. */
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

    /** Appends a record at the buffer's position and gives its checksum; {@code seed} names the place. */
    static int putRecord(ByteBuffer buffer, Entry entry, int previousCrc, int seed, Checksum checksum) {
        int at = buffer.position();
        byte[] payload = entry.payload().bytes();
        buffer.putInt(0).putInt(payload.length).putInt(0).putInt(previousCrc).putLong(entry.zxid())
                .putLong(entry.timeMs()).put(payload);
        int crc = checksum.seal(buffer, at + LENGTH, buffer.position() - at - LENGTH, at + RECORD_CRC, 0);
        checksum.seal(buffer, at, RECORD_HEADER_BYTES, at, seed);
        return crc;
    }

    /**
     * Where the record at {@code at} ends; negative when there is none that ends before {@code end}. Its payload may be
     * damaged.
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

    /** Whether all of the record is good that {@link #recordEnd} found. */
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
