package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.storage.log.LogCursor;
import dev.quorate.ensemble.storage.log.LogFormat;
import dev.quorate.ensemble.storage.log.LogPoint;
import dev.quorate.ensemble.storage.log.Segment;
import dev.quorate.ensemble.storage.log.TxnLog;
import dev.quorate.ensemble.wire.history.HistoryRange;
import dev.quorate.ensemble.zab.Entry;
import java.io.IOException;
import java.util.List;
import java.util.function.Supplier;

/**
 * Finds the zxid at which the log passes a time: a transaction that is not later than the time, and is the last one or
 * is followed by a later one. A clock that was stepped can pass a time more than once. The transaction closest to the
 * time then counts, so that neither a jump ahead nor the return from a jump back is mistaken for the time.
 */
final class TimeSearch {
    /** Appends wait while this much is read. */
    private static final int STEP_BYTES = 2 << 20;

    private static final long BEFORE_THE_LOG = -1;

    private final Disk disk;
    private final ReadWindow window;
    private final Supplier<StoredHistory> current;
    private final HistoryRange range;
    /** The search has covered the log up to this transaction. */
    private long zxid = BEFORE_THE_LOG;

    private long timeMs;
    private long foundZxid = BEFORE_THE_LOG;
    private long foundTimeMs = Long.MIN_VALUE;

    /** @param current returns the history, which a running member may replace */
    TimeSearch(Disk disk, ReadWindow window, Supplier<StoredHistory> current, HistoryRange range) {
        this.disk = disk;
        this.window = window;
        this.current = current;
        this.range = range;
    }

    /** Searches a part of the log. Returns false once {@link #endZxid} is known. */
    boolean step() throws IOException {
        TxnLog log = current.get().log();
        if (range.toTimeMs() == HistoryRange.NO_LIMIT) {
            foundZxid = Math.min(range.toZxid(), log.end().zxid());
            return false;
        }
        if (zxid < log.floor().zxid()) {
            moveTo(log.floor());
        }
        List<Segment> segments = log.segments();
        for (int i = 0; i < segments.size() && zxid < range.toZxid(); i++) {
            LogPoint end = i + 1 < segments.size() ? segments.get(i + 1).base() : log.end();
            if (zxid >= end.zxid()) {
                continue;
            }
            if (end.zxid() > range.toZxid() || mayPassTheTime(segments.get(i).base(), end)) {
                read(log, Math.min(end.zxid(), range.toZxid()));
                return true;
            }
            moveTo(end);
        }
        consider();
        return false;
    }

    /** Other segments pass the time at most while the clock is wrong, between two steps that cancel each other. */
    private boolean mayPassTheTime(LogPoint base, LogPoint end) {
        return base.timeMs() > end.timeMs() || (base.timeMs() <= range.toTimeMs() && range.toTimeMs() < end.timeMs());
    }

    private void moveTo(LogPoint point) {
        zxid = point.zxid();
        timeMs = point.timeMs();
    }

    private void read(TxnLog log, long toZxid) throws IOException {
        try (var cursor = new LogCursor(disk, log.segments(), log.end().zxid(), zxid, window)) {
            for (long bytes = 0; bytes < STEP_BYTES && zxid < toZxid; ) {
                Entry entry = cursor.next();
                if (entry == null) {
                    throw new IOException("The member's log was replaced while it was read");
                }
                if (entry.timeMs() > range.toTimeMs()) {
                    consider();
                }
                if (entry.zxid() <= range.toZxid()) {
                    zxid = entry.zxid();
                    timeMs = entry.timeMs();
                } else {
                    zxid = range.toZxid();
                }
                bytes += LogFormat.RECORD_HEADER_BYTES + entry.payload().size();
            }
        }
    }

    private void consider() {
        if (timeMs <= range.toTimeMs() && timeMs >= foundTimeMs) {
            foundZxid = Math.min(zxid, range.toZxid());
            foundTimeMs = timeMs;
        }
    }

    /** Returns the last zxid of the range. It is negative if the whole log is later than the time. */
    long endZxid() {
        return foundZxid;
    }
}
