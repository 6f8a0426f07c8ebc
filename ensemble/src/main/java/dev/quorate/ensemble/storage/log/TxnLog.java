package dev.quorate.ensemble.storage.log;

import dev.quorate.ensemble.storage.io.Checksum;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Zxid;
import java.io.Closeable;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Queue;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The append-only transaction log of one history, stored as a chain of segments. Each batch is durable before the next
 * one starts. Written bytes are never modified: truncation starts a new segment whose base is an earlier point.
 */
public final class TxnLog implements Closeable {
    /** Notified of a new segment before any entry in it is acknowledged. */
    public interface SegmentListener {
        void onSegmentCreated(LogFormat.SegmentHeader header, LogPoint durable) throws IOException;
    }

    private static final int MAX_DELETIONS_PER_TASK = 8;

    /** A batch counts as large from this fraction of the batch limit: 128 KiB by default. */
    private static final int LARGE_BATCH_DIVISOR = 16;
    /** The approximate number of batches in {@link #averageBatchBytes}. */
    private static final int AVERAGED_BATCHES = 8;

    private final Disk disk;
    private final String dir;
    private final StorageSettings settings;
    private final List<Segment> segments;
    /** Purged segments whose files still exist, oldest first. */
    private final Queue<Segment> pendingDeletion = new ArrayDeque<>();

    private final Checksum checksum = new Checksum();
    private final BatchEncoder encoder;
    private SegmentListener segmentListener;
    private @Nullable DiskFile file;
    private LogPoint end;
    private long allocatedBytes;
    private long averageBatchBytes;

    /**
     * Creates a log that continues after the recovered segments. Before the first append, call {@link #beginSegment}
     * unless the newest segment is unused.
     *
     * @param segments the chain, oldest first
     */
    public TxnLog(Disk disk, String dir, StorageSettings settings, List<Segment> segments, LogPoint end) {
        this.disk = disk;
        this.dir = dir;
        this.settings = settings;
        this.segments = new ArrayList<>(segments);
        this.end = end;
        segmentListener = (header, durable) -> {};
        encoder = new BatchEncoder(settings.limits().batchBytes());
    }

    public void setSegmentListener(SegmentListener listener) {
        segmentListener = listener;
    }

    /** Returns the end of the log. Everything before it is durable. */
    public LogPoint end() {
        return end;
    }

    /** Returns the start of the log. Entries up to and including this point are not in it. */
    public LogPoint floor() {
        return segments.isEmpty() ? end : segments.getFirst().base();
    }

    public List<Segment> segments() {
        return segments;
    }

    public String path(long number) {
        return Segment.path(dir, number);
    }

    /** Returns the highest segment number in the directory, whether or not that segment belongs to this log. */
    public long highestNumber() throws IOException {
        return Segment.highest(disk.list(dir));
    }

    long newestNumber() {
        return segments.getLast().header.number();
    }

    public LogFormat.SegmentHeader newestHeader() {
        return segments.getLast().header;
    }

    /** Starts a batch, in a new segment if the current one is full. */
    public void beginBatch() throws IOException {
        if (segments.getLast().endPosition >= settings.limits().segmentBytes()) {
            Segment segment = create(newestNumber() + 1, end);
            segmentListener.onSegmentCreated(segment.header, end);
        }
        encoder.begin(end, segments.getLast());
    }

    /**
     * Adds entries to the batch. A new epoch starts a new batch: the batch's mark then records the preceding zxid,
     * which cannot be derived from the epoch's first entry.
     */
    public void add(List<Entry> entries) throws IOException {
        for (Entry each : entries) {
            if (encoder.isOfEarlierEpochThan(each)) {
                commitBatch();
                beginBatch();
            }
            encoder.add(each);
        }
    }

    public int batchBytes() {
        return encoder.bytes();
    }

    /** Writes the batch and makes it durable. */
    public void commitBatch() throws IOException {
        Segment segment = segments.getLast();
        long position = segment.endPosition;
        ByteBuffer bytes = encoder.finish();
        int length = bytes.remaining();
        DiskFile open = open(segment);
        averageBatchBytes += (length - averageBatchBytes) / AVERAGED_BATCHES;
        allocate(open, position + length);
        open.write(bytes, position);
        open.force();
        segment.indexBatch(end.zxid(), position);
        segment.endPosition = position + length;
        end = encoder.end();
    }

    /** Returns true if damage to the last batch would look like a torn write, unless a mark covers it. */
    public boolean needsMark() {
        return encoder.needsMark();
    }

    /**
     * Starts a new segment. After recovery, this leaves a torn write in the previous segment behind.
     *
     * @param after the highest segment number in the directory
     */
    public void beginSegment(long after) throws IOException {
        create(after + 1, end);
    }

    /**
     * Copies the entries after {@code point} into a new segment. The old segment's file stays until {@link
     * #deleteOthers}.
     *
     * @param after the highest segment number in the directory
     */
    public void rewriteTail(LogPoint point, long after, ReadWindow window) throws IOException {
        List<Entry> entries = new ArrayList<>();
        try (LogCursor cursor = new LogCursor(disk, List.copyOf(segments), end.zxid(), point.zxid(), window)) {
            for (Entry next = cursor.next(); next != null; next = cursor.next()) {
                entries.add(next);
            }
        }
        while (!segments.isEmpty() && segments.getLast().base().zxid() >= point.zxid()) {
            segments.removeLast();
        }
        end = point;
        beginSegment(after);
        beginBatch();
        add(entries);
        commitBatch();
    }

    /** Returns the point after entry {@code zxid}, or null if the log does not contain it. */
    public @Nullable LogPoint find(long zxid, ReadWindow window) throws IOException {
        if (zxid == end.zxid()) {
            return end;
        }
        try (LogCursor cursor = new LogCursor(disk, segments, end.zxid(), zxid, window)) {
            return cursor.pointAt(zxid);
        }
    }

    /**
     * Removes all entries after {@code point}.
     *
     * @param committed persists the new segment's header, which commits the truncation
     */
    public void truncate(LogPoint point, SegmentListener committed) throws IOException {
        long number = newestNumber() + 1;
        List<Segment> obsolete = new ArrayList<>();
        while (!segments.isEmpty() && segments.getLast().base().zxid() >= point.zxid()) {
            obsolete.add(segments.removeLast());
        }
        Segment segment = create(number, point);
        end = point;
        committed.onSegmentCreated(segment.header, point);
        delete(obsolete);
    }

    /**
     * Removes the oldest segments from the log, keeping all entries after {@code zxid}. {@link #deletePurged} deletes
     * the files.
     *
     * @param keptBytes the minimum amount of log to keep
     */
    public void purge(long zxid, long keptBytes) throws IOException {
        long kept = 0;
        int first = segments.size() - 1;
        while (first > 0 && (segments.get(first).base().zxid() > zxid || kept < keptBytes)) {
            kept += segments.get(first).endPosition;
            first--;
        }
        List<Segment> obsolete = segments.subList(0, Math.max(0, first));
        pendingDeletion.addAll(obsolete);
        obsolete.clear();
    }

    /** Deletes only a few purged segments, because each deletion needs an fsync, which delays all other disk work. */
    public void deletePurged() throws IOException {
        List<Segment> batch = new ArrayList<>();
        while (batch.size() < MAX_DELETIONS_PER_TASK && !pendingDeletion.isEmpty()) {
            batch.add(pendingDeletion.remove());
        }
        delete(batch);
    }

    public boolean hasPendingDeletions() {
        return !pendingDeletion.isEmpty();
    }

    /** Deletes the files in order, each one durably. Skips a damaged file if the log still uses another part of it. */
    private void delete(List<Segment> obsolete) throws IOException {
        for (Segment each : obsolete) {
            if (segments.stream().anyMatch(kept -> kept.path.equals(each.path))) {
                continue;
            }
            disk.delete(each.path);
            disk.syncDir(dir);
        }
    }

    /** Deletes the segments of this branch that it does not share with {@code trunk}. */
    public void deleteBranch(TxnLog trunk) throws IOException {
        segments.removeIf(trunk.segments::contains);
        List<Segment> own = List.copyOf(segments);
        segments.clear();
        delete(own);
    }

    /** Deletes all segment files in the directory that belong neither to this log nor to {@code kept}. */
    public void deleteOthers(List<LogRun> kept) throws IOException {
        boolean deleted = false;
        Set<String> own = new HashSet<>();
        for (Segment each : segments) {
            own.add(each.path);
        }
        for (LogRun run : kept) {
            for (Segment each : run.segments()) {
                own.add(each.path);
            }
        }
        for (String name : disk.list(dir)) {
            String path = dir + "/" + name;
            boolean other = Segment.number(name) != null && !own.contains(path);
            if (other) {
                disk.delete(path);
            }
            deleted |= other;
        }
        if (deleted) {
            disk.syncDir(dir);
        }
    }

    /** Deletes the segments left by an interrupted resynchronization. The epoch file never referred to them. */
    public void deleteAbove(long number) throws IOException {
        for (long each = highestNumber(); each > number; each--) {
            disk.delete(path(each));
        }
        disk.syncDir(dir);
    }

    /**
     * Returns a log that continues from {@code point} in new segments. This log is not changed.
     *
     * @param point a point in this log, or its end
     */
    public TxnLog branch(LogPoint point) throws IOException {
        List<Segment> kept = new ArrayList<>(segments);
        while (!kept.isEmpty() && kept.getLast().base().zxid() >= point.zxid()) {
            kept.removeLast();
        }
        TxnLog branch = new TxnLog(disk, dir, settings, kept, point);
        branch.beginSegment(highestNumber());
        return branch;
    }

    private Segment create(long number, LogPoint base) throws IOException {
        close();
        int sectorBytes = settings.limits().sectorBytes();
        long salt = settings.random().getAsLong();
        LogFormat.SegmentHeader before = segments.isEmpty() ? null : newestHeader();
        Segment segment = new Segment(
                dir,
                new LogFormat.SegmentHeader(sectorBytes, number, before == null ? 0 : before.number(), base, salt));
        DiskFile created = disk.create(segment.path);
        file = created;
        allocatedBytes = sectorBytes;
        created.write(LogFormat.encode(new LogFormat.FirstSector(segment.header, before), checksum), 0);
        created.force();
        disk.syncDir(dir);
        segments.add(segment);
        return segment;
    }

    private DiskFile open(Segment segment) throws IOException {
        DiskFile open = file;
        if (open == null) {
            open = disk.open(segment.path);
            file = open;
            allocatedBytes = open.size();
        }
        return open;
    }

    /**
     * Preallocates the file in large steps, so that most batches change no file metadata. Large batches extend the file
     * themselves, because writing their space twice costs more than the metadata does.
     */
    private void allocate(DiskFile open, long needed) throws IOException {
        if (needed <= allocatedBytes) {
            return;
        }
        if (hasLargeBatches()) {
            allocatedBytes = needed;
            return;
        }
        long step = settings.limits().allocateBytes();
        allocatedBytes = (needed + step - 1) / step * step;
        open.preallocate(allocatedBytes);
    }

    private boolean hasLargeBatches() {
        return averageBatchBytes >= settings.limits().batchBytes() / LARGE_BATCH_DIVISOR;
    }

    /** If the last batch has used up the preallocated space, takes the next step now, so that no write waits for it. */
    public void allocateAhead() throws IOException {
        Segment segment = segments.getLast();
        if (segment.endPosition == allocatedBytes
                && allocatedBytes < settings.limits().segmentBytes()
                && !hasLargeBatches()) {
            DiskFile open = open(segment);
            allocate(open, allocatedBytes + 1);
            open.force();
        }
    }

    @Override
    public void close() throws IOException {
        if (file != null) {
            file.close();
        }
        file = null;
    }

    @Override
    public String toString() {
        return "log up to " + Zxid.text(end.zxid());
    }
}
