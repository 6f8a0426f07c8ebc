package dev.quorate.ensemble.storage.log;

import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Zxid;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Reads a segment batch by batch, and can resume after damage. It verifies a batch before it returns any of its
 * records.
 */
final class SegmentReader implements Closeable {
    /** Bounds the memory used to search for records when the next valid batch header is far away. */
    private static final int MAX_SALVAGED_BYTES = 16 << 20;

    private final Segment segment;
    private final ReadWindow window;
    private final DiskFile file;
    private final Checksum checksum = new Checksum();
    private long position;
    /** The first record's offset and the length of the batch at {@link #position}. Both are 0 if its header is used. */
    private int firstRecord;

    private int knownBytes;
    /** The offset of the first invalid record in the batch at {@link #position}; 0 if the batch header is invalid. */
    private int badRecord;

    private LogPoint point;
    private LogPoint good;
    private int recordAt;
    private int recordsEnd;
    private int nextRecordAt;

    SegmentReader(Disk disk, Segment segment, ReadWindow window) throws IOException {
        this.segment = segment;
        this.window = window;
        file = disk.open(segment.path);
        begin(segment.start());
        point = segment.base();
        good = point;
        window.clear();
    }

    private void begin(Segment.Start start) {
        position = start.position();
        firstRecord = start.firstRecord();
        knownBytes = start.batchBytes();
    }

    /** Moves to the batch at file position {@code at}, trusting everything before it. */
    void seek(long at) throws IOException {
        begin(Segment.Start.atBatch(at));
        int offset = window.require(file, at, LogFormat.BATCH_HEADER_BYTES);
        if (offset < 0 || !isHeader(offset)) {
            throw new CorruptLogException(segment, at);
        }
        point = LogFormat.mark(window.buffer(), offset);
    }

    long fileBytes() throws IOException {
        return file.size();
    }

    /** Returns where the next read starts. */
    Segment.Start start() {
        return new Segment.Start(position, firstRecord, knownBytes);
    }

    /** Returns the file position at which the next batch is expected. */
    long position() {
        return position;
    }

    /** Returns the log point after the batches read so far. */
    LogPoint point() {
        return point;
    }

    /**
     * Returns the log point after the last valid record. After a failed {@link #nextBatch} it may lie inside that
     * batch, and {@link #nextRecord} returns the records up to it.
     */
    LogPoint lastValid() {
        return good;
    }

    /**
     * Reads the next batch and verifies it up to {@code limitZxid}.
     *
     * @return false if there is no valid batch here; the position and the point are then unchanged
     */
    boolean nextBatch(long limitZxid) throws IOException {
        good = point;
        recordsEnd = nextRecordAt = badRecord = 0;
        int batchBytes = batchBytes();
        int at = batchBytes < 0 ? -1 : window.require(file, position, batchBytes);
        if (at < 0 || !readRecords(at, at + batchBytes, limitZxid)) {
            return false;
        }
        point = good;
        begin(Segment.Start.atBatch(position + LogFormat.roundUp(batchBytes, segment.header.sectorBytes())));
        return true;
    }

    /** Returns the length of the next batch including its header, or -1 if no batch follows. */
    private int batchBytes() throws IOException {
        if (firstRecord > 0) {
            return knownBytes;
        }
        int at = window.require(file, position, LogFormat.BATCH_HEADER_BYTES);
        if (at < 0 || !isHeader(at) || !LogFormat.mark(window.buffer(), at).equals(point)) {
            return -1;
        }
        int bodyBytes = LogFormat.bodyBytes(window.buffer(), at);
        return bodyBytes < 0 ? -1 : LogFormat.BATCH_HEADER_BYTES + bodyBytes;
    }

    /** Verifies the records of a batch, stopping at the first invalid one. */
    private boolean readRecords(int batch, int end, long limitZxid) {
        int record = batch + Math.max(firstRecord, LogFormat.BATCH_HEADER_BYTES);
        nextRecordAt = recordsEnd = record;
        while (record < end && good.zxid() < limitZxid) {
            int recordEnd = LogFormat.recordEnd(window.buffer(), record, end, seed(record - batch), checksum);
            if (recordEnd < 0
                    || !follows(record)
                    || !LogFormat.isRecordValid(window.buffer(), record, recordEnd, checksum)) {
                badRecord = record - batch;
                return false;
            }
            good = pointAfter(record);
            record = recordEnd;
            recordsEnd = record;
        }
        return true;
    }

    /** Returns the checksum seed for an offset in the batch at {@link #position}. */
    private int seed(int inBatch) {
        return segment.seed(position + inBatch);
    }

    private boolean follows(int record) {
        return LogFormat.previousCrc(window.buffer(), record) == good.crc()
                && Zxid.follows(good.zxid(), LogFormat.recordZxid(window.buffer(), record));
    }

    /** Moves to the next record of the batch. Returns false after the last one. */
    boolean nextRecord() {
        recordAt = nextRecordAt;
        if (recordAt >= recordsEnd) {
            return false;
        }
        nextRecordAt = recordAt + LogFormat.RECORD_HEADER_BYTES + LogFormat.payloadBytes(window.buffer(), recordAt);
        return true;
    }

    long zxid() {
        return LogFormat.recordZxid(window.buffer(), recordAt);
    }

    /** Returns the log point after the current record. */
    LogPoint recordPoint() {
        return pointAfter(recordAt);
    }

    private LogPoint pointAfter(int record) {
        return new LogPoint(
                LogFormat.recordZxid(window.buffer(), record),
                LogFormat.recordTimeMs(window.buffer(), record),
                LogFormat.recordCrc(window.buffer(), record));
    }

    Entry entry() {
        return new Entry(
                zxid(),
                LogFormat.recordTimeMs(window.buffer(), recordAt),
                LogFormat.recordPayload(window.buffer(), recordAt));
    }

    /**
     * Skips damage after a failed {@link #nextBatch}: moves to the next valid record of this batch, or to the next
     * valid batch header. A batch is written only after the previous one is durable, so its mark proves that the log
     * reached that point.
     *
     * @param reached a point that the log is known to have reached, possibly in this segment
     * @return false, without changing any state, if nothing is readable up to {@code limitZxid}
     */
    boolean resume(long limitZxid, LogPoint reached) throws IOException {
        LogPoint mark = null;
        long at = position;
        while (mark == null && at < file.size()) {
            mark = markAt(at, limitZxid);
            at += mark == null ? segment.header.sectorBytes() : 0;
        }
        if (salvage(Math.min(at, file.size()), mark == null ? reached : mark)) {
            return true;
        }
        if (mark == null) {
            return false;
        }
        begin(Segment.Start.atBatch(at));
        point = mark;
        return true;
    }

    /** Returns the mark of a batch at {@code at} that proves that the log continued, or null. */
    private @Nullable LogPoint markAt(long at, long limitZxid) throws IOException {
        int offset = window.require(file, at, LogFormat.BATCH_HEADER_BYTES);
        if (offset < 0 || !LogFormat.isBatchHeader(window.buffer(), offset, segment.seed(at), checksum)) {
            return null;
        }
        LogPoint mark = LogFormat.mark(window.buffer(), offset);
        boolean further = at > position || !mark.equals(point);
        return further && mark.zxid() >= point.zxid() && mark.zxid() <= limitZxid ? mark : null;
    }

    /**
     * Moves to the next valid record before {@code end}. Only records up to {@code proven} qualify, because later ones
     * may be fragments of a torn write.
     */
    private boolean salvage(long end, LogPoint proven) throws IOException {
        int bytes = (int) Math.min(end - position, MAX_SALVAGED_BYTES);
        int batch = proven.zxid() <= good.zxid() ? -1 : window.require(file, position, bytes);
        int at = Math.max(badRecord, LogFormat.BATCH_HEADER_BYTES);
        while (batch >= 0 && at <= bytes - LogFormat.RECORD_HEADER_BYTES) {
            long zxid = LogFormat.recordZxid(window.buffer(), batch + at);
            int recordEnd = zxid > good.zxid() && zxid <= proven.zxid()
                    ? LogFormat.recordEnd(window.buffer(), batch + at, batch + bytes, seed(at), checksum)
                    : -1;
            LogPoint base = recordEnd < 0 ? null : base(batch + at, recordEnd);
            if (base != null) {
                begin(new Segment.Start(position, at, bytes));
                point = base;
                return true;
            }
            at = recordEnd < 0 ? at + 1 : recordEnd - batch;
        }
        return false;
    }

    /**
     * Returns the point that a record follows. Returns null if the record is invalid, or if it starts an epoch and its
     * predecessor is unknown.
     */
    private @Nullable LogPoint base(int record, int recordEnd) {
        if (!LogFormat.isRecordValid(window.buffer(), record, recordEnd, checksum)) {
            return null;
        }
        if (follows(record)) {
            return good;
        }
        long zxid = LogFormat.recordZxid(window.buffer(), record);
        // The previous record's time is unknown. This record's time is an upper bound.
        return Zxid.counter(zxid) == 1
                ? null
                : new LogPoint(
                        zxid - 1,
                        LogFormat.recordTimeMs(window.buffer(), record),
                        LogFormat.previousCrc(window.buffer(), record));
    }

    /** Examines the batch at which {@link #nextBatch} has failed. Returns null if it cannot have been acknowledged. */
    @Nullable
    DamagedBatch examineLastBatch(long currentEpoch) throws IOException {
        ByteBuffer first = slice(Math.clamp(file.size() - position, 0, LogFormat.DEVICE_SECTOR_BYTES));
        if (first == null || LogFormat.isZero(first, 0, first.limit())) {
            return null;
        }
        int batchBytes = batchBytes();
        long paddedBytes =
                batchBytes < 0 ? MAX_SALVAGED_BYTES : LogFormat.roundUp(batchBytes, segment.header.sectorBytes());
        ByteBuffer batch = slice((int) Math.max(batchBytes, Math.min(paddedBytes, file.size() - position)));
        int from = Math.max(badRecord, LogFormat.BATCH_HEADER_BYTES);
        return batch == null
                ? null
                : DamagedBatch.examine(batch, batchBytes, from, this::seed, good.zxid(), currentEpoch);
    }

    /** Returns the next bytes of the file, or null if it is too short. */
    private @Nullable ByteBuffer slice(int bytes) throws IOException {
        int at = window.require(file, position, bytes);
        return at < 0 ? null : window.buffer().slice(at, bytes);
    }

    /** Returns true if the rest of the file is empty or all zeros, so that not even damaged data is left. */
    boolean isBlank() throws IOException {
        for (long at = position; at < file.size(); at += segment.header.sectorBytes()) {
            int length = (int) Math.min(segment.header.sectorBytes(), file.size() - at);
            int offset = window.require(file, at, length);
            for (int i = 0; i < length; i++) {
                if (offset < 0 || window.buffer().get(offset + i) != 0) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Returns true if the next sector was never written. Batches leave no gaps, so no later sector was either. */
    boolean nothingFollows() throws IOException {
        byte[] sector = new byte[Math.clamp(file.size() - position, 0, segment.header.sectorBytes())];
        file.read(ByteBuffer.wrap(sector), position);
        return Arrays.equals(sector, new byte[sector.length]);
    }

    private boolean isHeader(int offset) {
        return LogFormat.isBatchHeader(window.buffer(), offset, segment.seed(position), checksum);
    }

    @Override
    public void close() throws IOException {
        file.close();
    }
}
