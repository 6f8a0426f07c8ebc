package dev.quorate.ensemble.storage.log;

import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Zxid;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Reads a segment batch by batch. A batch's records are given only after all of them were found good. */
final class SegmentReader implements Closeable {
    /** Behind a bad header the next good one may be far; who wants to read all up to there must have the memory. */
    private static final int MAX_SALVAGED_BYTES = 16 << 20;

    private final Segment segment;
    private final ReadWindow window;
    private final DiskFile file;
    private final Checksum checksum = new Checksum();
    private long position;
    /** Where in the batch at {@link #position} reading begins and how long it is; 0, 0: its header tells. */
    private int firstRecord;
    private int knownBytes;
    /** Where in the batch at {@link #position} the first bad record is; 0 when its header is bad. */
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

    /** Goes on at a batch that starts at {@code at}; what precedes it is believed. */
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

    /** Where reading goes on. */
    Segment.Start start() {
        return new Segment.Start(position, firstRecord, knownBytes);
    }

    /** Where the next batch starts, or where none does. */
    long position() {
        return position;
    }

    /** The log's point after the batches read so far. */
    LogPoint point() {
        return point;
    }

    /**
     * The log's point after the last good record. It may be in a batch that is not good as a whole: after the failed
     * {@link #nextBatch}, {@link #nextRecord} gives that batch's records up to there.
     */
    LogPoint lastValid() {
        return good;
    }

    /**
     * Reads the next batch and checks it up to {@code limitZxid}.
     *
     * @return false when there is no good batch here; position and point are then unchanged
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

    /** How long the batch is that follows here, with its header; negative when none does. */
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

    /** Checks the records of a batch, and stops at the first bad one. */
    private boolean readRecords(int batch, int end, long limitZxid) {
        int record = batch + Math.max(firstRecord, LogFormat.BATCH_HEADER_BYTES);
        nextRecordAt = recordsEnd = record;
        while (record < end && good.zxid() < limitZxid) {
            int recordEnd = LogFormat.recordEnd(window.buffer(), record, end, seed(record - batch), checksum);
            if (recordEnd < 0 || !follows(record) || !LogFormat.isRecordValid(window.buffer(), record, recordEnd, checksum)) {
                badRecord = record - batch;
                return false;
            }
            good = pointAfter(record);
            record = recordEnd;
            recordsEnd = record;
        }
        return true;
    }

    /** Names a place in the batch at {@link #position}. */
    private int seed(int inBatch) {
        return segment.seed(position + inBatch);
    }

    private boolean follows(int record) {
        return LogFormat.previousCrc(window.buffer(), record) == good.crc()
                && Zxid.follows(good.zxid(), LogFormat.recordZxid(window.buffer(), record));
    }

    /** Moves to the next record of the batch; false after the last one. */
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

    /** The log's point after the present record. */
    LogPoint recordPoint() {
        return pointAfter(recordAt);
    }

    private LogPoint pointAfter(int record) {
        return new LogPoint(LogFormat.recordZxid(window.buffer(), record),
                LogFormat.recordTimeMs(window.buffer(), record), LogFormat.recordCrc(window.buffer(), record));
    }

    Entry entry() {
        return new Entry(zxid(), LogFormat.recordTimeMs(window.buffer(), recordAt),
                LogFormat.recordPayload(window.buffer(), recordAt));
    }

    /**
     * Goes on, where there is no good batch, behind what is bad of it, or at the next one whose header can be read. A
     * batch is written only after the one before became durable: so its mark is proof that the log reached there.
     *
     * @param reached a point that the log reached, perhaps in this segment
     * @return false when nothing can be read between here and {@code limitZxid}; nothing has changed then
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

    /** The mark of a batch that starts at {@code at} and shows that the log went on; null when there is none. */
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
     * Goes on at the next good record before {@code end}, where the log is known to have gone on: else what follows may
     * be the rest of a batch that was not written as a whole.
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

    /** What a record follows; null if it is not good, or is the first of an epoch and follows something unknown. */
    private @Nullable LogPoint base(int record, int recordEnd) {
        if (!LogFormat.isRecordValid(window.buffer(), record, recordEnd, checksum)) {
            return null;
        }
        if (follows(record)) {
            return good;
        }
        long zxid = LogFormat.recordZxid(window.buffer(), record);
        // The time of the record before is not known; this one's is not before it.
        return Zxid.counter(zxid) == 1
                ? null
                : new LogPoint(zxid - 1, LogFormat.recordTimeMs(window.buffer(), record),
                        LogFormat.previousCrc(window.buffer(), record));
    }

    /** Whether the file ends here, or holds only zeros from here on: nothing is left even of what was damaged. */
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

    /** Whether the next sector was never written to: batches leave no gaps, so nothing was behind it either. */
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
