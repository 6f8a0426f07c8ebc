package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.storage.log.LogCursor;
import dev.quorate.ensemble.storage.log.TxnLog;
import dev.quorate.ensemble.storage.snapshot.SnapshotReader;
import dev.quorate.ensemble.storage.snapshot.SnapshotStore;
import dev.quorate.ensemble.wire.history.HistoryPiece;
import dev.quorate.ensemble.wire.history.HistoryRange;
import dev.quorate.ensemble.wire.history.HistorySource;
import dev.quorate.ensemble.wire.history.HistoryUnavailableException;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Reads one snapshot and the log after it in small pieces, up to a given zxid or time, for example for a backup. The
 * log may grow between two pieces. In a running member it is confined to the log thread.
 */
public final class HistoryExport implements HistorySource {
    /** Appends wait while a piece is read. */
    private static final int PIECE_BYTES = 256 << 10;

    private final Disk disk;
    private final ReadWindow window;
    private final Supplier<StoredHistory> current;
    private final long historyNumber;
    private final HistoryRange range;
    private final TimeSearch search;
    private @Nullable SnapshotReader snapshot;
    private long snapshotOffset;
    private long afterZxid;
    /** No later entry is read. */
    private long endZxid;

    /**
     * Reads nothing yet: call {@link #prepare} first.
     *
     * @param current returns the history, which a running member may replace
     * @throws HistoryUnavailableException if the log ends before the range's zxid
     */
    HistoryExport(Disk disk, ReadWindow window, Supplier<StoredHistory> current, HistoryRange range)
            throws HistoryUnavailableException {
        this.disk = disk;
        this.window = window;
        this.current = current;
        this.range = range;
        StoredHistory history = current.get();
        historyNumber = history.number();
        long logEnd = history.log().end().zxid();
        if (range.toZxid() != HistoryRange.NO_LIMIT && range.toZxid() > logEnd) {
            throw new HistoryUnavailableException(
                    "The log ends at zxid " + Zxid.text(logEnd) + ", before " + Zxid.text(range.toZxid()));
        }
        search = new TimeSearch(disk, window, current, range);
        afterZxid = history.log().floor().zxid();
    }

    /**
     * Opens a range of a history that no member is writing.
     *
     * @throws HistoryUnavailableException if the history does not cover the range
     */
    public static HistorySource open(Disk disk, StoredHistory history, HistoryRange range) throws IOException {
        var export = new HistoryExport(disk, new ReadWindow(), () -> history, range);
        boolean ready = false;
        while (!ready) {
            ready = export.prepare();
        }
        return export;
    }

    /**
     * Does one short step of the search for the range's ends. Returns true once {@link #next} may be called.
     *
     * @throws HistoryUnavailableException if the history does not cover the range
     */
    boolean prepare() throws IOException {
        StoredHistory history = current.get();
        if (history.number() != historyNumber) {
            throw new IOException("The member's log was replaced while it was read");
        }
        if (search.step()) {
            return false;
        }
        endZxid = search.endZxid();
        afterZxid = selectStart(history).zxid();
        snapshot = afterZxid == Zxid.NONE ? null : history.snapshots().open(afterZxid);
        return true;
    }

    /** Returns the states from which the log can be replayed, oldest first. {@code Zxid.NONE} is the empty tree. */
    static List<SnapshotStore.Dated> starts(StoredHistory history) throws IOException {
        TxnLog log = history.log();
        var starts = new ArrayList<SnapshotStore.Dated>();
        if (log.floor().zxid() == Zxid.NONE) {
            starts.add(new SnapshotStore.Dated(Zxid.NONE, 0));
        }
        for (SnapshotStore.Dated each : history.snapshots().list()) {
            if (each.zxid() >= log.floor().zxid() && each.zxid() <= log.end().zxid()) {
                starts.add(each);
            }
        }
        return starts;
    }

    private SnapshotStore.Dated selectStart(StoredHistory history) throws IOException {
        List<SnapshotStore.Dated> starts = starts(history);
        if (starts.isEmpty()) {
            throw new HistoryUnavailableException("No intact snapshot precedes the log");
        }
        SnapshotStore.Dated selected = starts.getFirst();
        if (selected.zxid() > endZxid) {
            throw new HistoryUnavailableException("The oldest retained state is zxid " + Zxid.text(selected.zxid())
                    + " of " + Instant.ofEpochMilli(selected.timeMs()));
        }
        for (SnapshotStore.Dated each : starts) {
            if (each.zxid() > endZxid || each.timeMs() > range.fromTimeMs()) {
                break; // a later snapshot may have an earlier time, if the clock was set back
            }
            selected = each;
        }
        return selected;
    }

    /** Returns the zxid after which the log is still needed. */
    long afterZxid() {
        return afterZxid;
    }

    @Override
    public HistoryPiece next() throws IOException {
        if (snapshot != null && !snapshot.atEnd()) {
            Payload bytes = snapshot.read(snapshotOffset, PIECE_BYTES);
            snapshotOffset += bytes.size();
            return new HistoryPiece.Snapshot(bytes);
        }
        List<Entry> entries = afterZxid < endZxid ? readEntries() : List.of();
        return entries.isEmpty()
                ? new HistoryPiece.End(afterZxid, OptionalLong.empty())
                : new HistoryPiece.Log(entries);
    }

    private List<Entry> readEntries() throws IOException {
        StoredHistory history = current.get();
        TxnLog log = history.log();
        if (history.number() != historyNumber
                || log.floor().zxid() > afterZxid
                || log.end().zxid() < endZxid) {
            throw new IOException("The member's log was replaced while it was read");
        }
        var entries = new ArrayList<Entry>();
        try (var cursor = new LogCursor(disk, log.segments(), log.end().zxid(), afterZxid, window)) {
            for (long bytes = 0; bytes < PIECE_BYTES && afterZxid < endZxid; ) {
                Entry entry = cursor.next();
                if (entry == null || entry.zxid() > endZxid) {
                    endZxid = afterZxid;
                } else {
                    entries.add(entry);
                    afterZxid = entry.zxid();
                    bytes += entry.payload().size();
                }
            }
        }
        return entries;
    }

    @Override
    public void close() throws IOException {
        if (snapshot != null) {
            snapshot.close();
        }
    }
}
