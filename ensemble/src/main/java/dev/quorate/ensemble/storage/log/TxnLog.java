package dev.quorate.ensemble.storage.log;

import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.io.DiskFile;
import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.Checksum;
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
 * The log of one history: a chain of segments. A batch is written and made durable before the next one is begun.
 * Nothing that was written is ever changed: to cut the log, a new segment is begun that goes on from an earlier point.
 */
public final class TxnLog implements Closeable {
    /** Told of a new segment before anything in it is acknowledged. */
    public interface SegmentListener {
        void onSegmentCreated(LogFormat.SegmentHeader header, LogPoint durable) throws IOException;
    }

    private static final int MAX_DELETIONS_PER_TASK = 8;

    private final Disk disk;
    private final String dir;
    private final StorageSettings settings;
    private final List<Segment> segments;
    /** Purged, oldest first, and not deleted yet. */
    private final Queue<Segment> pendingDeletion = new ArrayDeque<>();
    private final Checksum checksum = new Checksum();
    private final BatchEncoder encoder;
    private SegmentListener segmentListener;
    private @Nullable DiskFile file;
    private LogPoint end;
    private long allocatedBytes;

    /**
     * A log that goes on after what was recovered; {@link #beginSegment} comes before the first append.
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

    /** The end of the log; all before it is durable. */
    public LogPoint end() {
        return end;
    }

    /** Where the log begins: entries up to there are not in it. */
    public LogPoint floor() {
        return segments.isEmpty() ? end : segments.getFirst().base();
    }

    public List<Segment> segments() {
        return segments;
    }

    public String path(long number) {
        return Segment.path(dir, number);
    }

    /** The highest number of any segment in the directory, of this log or not. */
    public long highestNumber() throws IOException {
        return Segment.highest(disk.list(dir));
    }

    long newestNumber() {
        return segments.getLast().header.number();
    }

    public LogFormat.SegmentHeader newestHeader() {
        return segments.getLast().header;
    }

    /** Starts a batch, in a new segment if the present one is full. */
    public void beginBatch() throws IOException {
        if (segments.getLast().endPosition >= settings.limits().segmentBytes()) {
            Segment segment = create(newestNumber() + 1, end);
            segmentListener.onSegmentCreated(segment.header, end);
        }
        encoder.begin(end, segments.getLast());
    }

    /**
     * Adds entries to the batch. A new epoch has one of its own, whose mark tells what precedes it: its first entry does
     * not.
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
        allocate(open, position + length);
        open.write(bytes, position);
        open.force();
        segment.indexBatch(end.zxid(), position);
        segment.endPosition = position + length;
        end = encoder.end();
    }

    /**
     * Begins a segment after recovery, so that what was torn at the end of the last one needs no care.
     *
     * @param after the highest number that any file has
     */
    public void beginSegment(long after) throws IOException {
        create(after + 1, end);
    }

    /**
     * Writes what follows {@code point} once more, in a segment of its own; the one that it was read from stays until
     * {@link #deleteOthers}.
     *
     * @param after the highest number that any file has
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

    /** The point after the entry {@code zxid}; null when the log does not hold it. */
    public @Nullable
    LogPoint find(long zxid, ReadWindow window) throws IOException {
        if (zxid == end.zxid()) {
            return end;
        }
        try (LogCursor cursor = new LogCursor(disk, segments, end.zxid(), zxid, window)) {
            return cursor.pointAt(zxid);
        }
    }

    /**
     * Cuts the log after {@code point}.
     *
     * @param committed told of the segment that makes the cut; the cut is done when it returns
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
     * Deletes segments of which nothing is needed, the oldest first: what follows {@code zxid} stays, and some more.
     *
     * @param keptBytes how much stays at least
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

    /**
     * Deletes some of what was purged; tells whether there is more. Each deletion waits for the disk, and so would
     * everybody else.
     */
    public boolean deletePurged() throws IOException {
        List<Segment> batch = new ArrayList<>();
        while (batch.size() < MAX_DELETIONS_PER_TASK && !pendingDeletion.isEmpty()) {
            batch.add(pendingDeletion.remove());
        }
        delete(batch);
        return !pendingDeletion.isEmpty();
    }

    /** Deletes files in this order, each durably before the next; of a damaged one another part may still be in use. */
    private void delete(List<Segment> obsolete) throws IOException {
        for (Segment each : obsolete) {
            if (segments.stream().anyMatch(kept -> kept.path.equals(each.path))) {
                continue;
            }
            disk.delete(each.path);
            disk.syncDir(dir);
        }
    }

    /** Deletes the segments that this log, a branch, has for itself. */
    public void deleteBranch(TxnLog trunk) throws IOException {
        segments.removeIf(trunk.segments::contains);
        List<Segment> own = List.copyOf(segments);
        segments.clear();
        delete(own);
    }

    /** Deletes all segments in the directory that are neither part of this log nor of {@code kept}. */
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

    /** Deletes what a refill left that did not come to its end: no epoch file ever named these segments. */
    public void deleteAbove(long number) throws IOException {
        for (long each = highestNumber(); each > number; each--) {
            disk.delete(path(each));
        }
        disk.syncDir(dir);
    }

    /**
     * A log that goes on from a point of this one in segments of its own; this one stays as it is.
     *
     * @param point the end of this log or a point in it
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
        Segment segment = new Segment(dir, new LogFormat.SegmentHeader(sectorBytes, number,
                before == null ? 0 : before.number(), base, salt));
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

    /** The file grows in large steps, ahead of what is written: so most batches change no metadata. */
    private void allocate(DiskFile open, long needed) throws IOException {
        if (needed <= allocatedBytes) {
            return;
        }
        long step = settings.limits().allocateBytes();
        allocatedBytes = (needed + step - 1) / step * step;
        open.preallocate(allocatedBytes);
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
