package dev.quorate.ensemble.storage.log;

import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Zxid;
import java.nio.ByteBuffer;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Encodes log entries into one batch in the {@link LogFormat}, reusing its buffer from batch to batch. */
public final class BatchEncoder {
    private static final int INITIAL_CAPACITY_BYTES = 8 << 10;
    private static final byte[] ZEROS = new byte[4 << 10];

    private final int maxRetainedBytes;
    private final Checksum checksum = new Checksum();
    private ByteBuffer buffer;
    private LogPoint start = LogPoint.START;
    private @Nullable Segment segment;
    private long zxid;
    private long timeMs;
    private int crc;
    private boolean needsMark;

    public BatchEncoder(int batchBytes) {
        maxRetainedBytes = 4 * batchBytes;
        buffer = ByteBuffer.allocateDirect(INITIAL_CAPACITY_BYTES);
    }

    /** Starts a batch that follows {@code point} and will be written at the end of segment {@code to}. */
    public void begin(LogPoint point, Segment to) {
        if (buffer.capacity() > Math.max(INITIAL_CAPACITY_BYTES, maxRetainedBytes)) {
            buffer = ByteBuffer.allocateDirect(INITIAL_CAPACITY_BYTES);
        }
        buffer.clear().position(LogFormat.BATCH_HEADER_BYTES);
        start = point;
        segment = to;
        zxid = point.zxid();
        timeMs = point.timeMs();
        crc = point.crc();
    }

    public void add(Entry entry) {
        if (!Zxid.follows(zxid, entry.zxid())) {
            throw new IllegalStateException(
                    "Log entry " + Zxid.text(entry.zxid()) + " cannot follow " + Zxid.text(zxid));
        }
        ensureCapacity(LogFormat.RECORD_HEADER_BYTES + entry.payload().size());
        crc = LogFormat.putRecord(buffer, entry, crc, seed(buffer.position()), checksum);
        zxid = entry.zxid();
        timeMs = entry.timeMs();
    }

    /** Returns true if the batch is not empty and {@code next} belongs to a different epoch. */
    boolean isOfEarlierEpochThan(Entry next) {
        return zxid != start.zxid() && Zxid.epoch(next.zxid()) != Zxid.epoch(zxid);
    }

    public int bytes() {
        return buffer.position();
    }

    /** Returns the log point after the entries added so far. */
    LogPoint end() {
        return new LogPoint(zxid, timeMs, crc);
    }

    private int seed(int at) {
        return segment().seed(segment().endPosition + at);
    }

    private Segment segment() {
        return Objects.requireNonNull(segment, "No batch has been started");
    }

    /** Returns the encoded batch, padded to a sector boundary. */
    public ByteBuffer finish() {
        int bytes = buffer.position();
        int padding = (int) LogFormat.roundUp(bytes, segment().header.sectorBytes()) - bytes;
        ensureCapacity(padding);
        for (int left = padding; left > 0; left -= ZEROS.length) {
            buffer.put(ZEROS, 0, Math.min(left, ZEROS.length));
        }
        LogFormat.putBatchHeader(buffer, start, bytes - LogFormat.BATCH_HEADER_BYTES, seed(0), checksum);
        buffer.flip();
        int trailerAt = LogFormat.trailerAt(bytes);
        boolean hasTrailer = trailerAt < buffer.limit();
        if (hasTrailer) {
            LogFormat.putTrailer(buffer, trailerAt, seed(trailerAt), checksum);
        }
        needsMark = !hasTrailer && LogFormat.countZeroSectors(buffer, 0, bytes) > 0;
        return buffer;
    }

    /** Returns true if the last finished batch has a sector of zeros, but no space for a trailer. */
    boolean needsMark() {
        return needsMark;
    }

    private void ensureCapacity(int bytes) {
        if (buffer.remaining() >= bytes) {
            return;
        }
        int needed = Math.addExact(buffer.position(), bytes);
        ByteBuffer larger = ByteBuffer.allocateDirect(Math.max(needed, 2 * buffer.capacity()));
        buffer = larger.put(buffer.flip());
    }
}
