package dev.quorate.ensemble.storage.log;

import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.zab.Entry;
import java.io.Closeable;
import java.io.IOException;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Iterates over log entries in order, across segments, and verifies each one. The log must not change while the cursor
 * is open.
 */
public final class LogCursor implements Closeable {
    private final Disk disk;
    private final List<Segment> segments;
    private final long endZxid;
    private final ReadWindow window;
    private final long afterZxid;
    private int index;
    private SegmentReader reader;

    /**
     * Opens a cursor before the entry that follows {@code afterZxid}, which must not be below the first segment's base.
     *
     * @param segments the segments to read, oldest first; at least one
     * @param endZxid the last zxid to read
     */
    public LogCursor(Disk disk, List<Segment> segments, long endZxid, long afterZxid, ReadWindow window)
            throws IOException {
        this.disk = disk;
        this.segments = segments;
        this.endZxid = endZxid;
        this.window = window;
        this.afterZxid = afterZxid;
        index = segments.size() - 1;
        while (segments.get(index).base().zxid() > afterZxid) {
            index--;
        }
        Segment segment = segments.get(index);
        reader = new SegmentReader(disk, segment, window);
        long position = segment.positionBefore(afterZxid);
        if (position > segment.start().position()) {
            reader.seek(position);
        }
    }

    /** Returns the next entry, or null at the end of the log. */
    public @Nullable Entry next() throws IOException {
        while (true) {
            if (reader.nextRecord()) {
                if (reader.zxid() > afterZxid) {
                    return reader.entry();
                }
            } else if (atEndOfSegment()) {
                if (index == segments.size() - 1) {
                    return null;
                }
                index++;
                reader.close();
                reader = new SegmentReader(disk, segments.get(index), window);
            } else {
                nextBatch(limit());
            }
        }
    }

    /**
     * Returns the point after entry {@code zxid}, or null if there is no such entry. The cursor must have been opened
     * at that zxid.
     */
    public @Nullable LogPoint pointAt(long zxid) throws IOException {
        while (reader.point().zxid() < zxid && !atEndOfSegment()) {
            nextBatch(zxid);
        }
        return reader.point().zxid() == zxid ? reader.point() : null;
    }

    private void nextBatch(long limitZxid) throws IOException {
        if (!reader.nextBatch(limitZxid)) {
            throw new CorruptLogException(segments.get(index), reader.position());
        }
    }

    private boolean atEndOfSegment() {
        return reader.point().zxid() >= limit();
    }

    private long limit() {
        return index == segments.size() - 1
                ? endZxid
                : segments.get(index + 1).base().zxid();
    }

    @Override
    public void close() throws IOException {
        reader.close();
    }
}
