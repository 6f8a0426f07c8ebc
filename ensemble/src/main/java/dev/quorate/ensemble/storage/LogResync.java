package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.io.Disk;
import dev.quorate.ensemble.storage.io.ReadWindow;
import dev.quorate.ensemble.storage.log.DamagedBatch;
import dev.quorate.ensemble.storage.log.LogCursor;
import dev.quorate.ensemble.storage.log.LogFormat;
import dev.quorate.ensemble.storage.log.LogPoint;
import dev.quorate.ensemble.storage.log.LogRun;
import dev.quorate.ensemble.storage.log.TxnLog;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.Zxid;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * Builds the replacement for a damaged log. It shares the segments before the damage and continues in new ones. The
 * damaged log stays untouched, and keeps determining the member's last zxid, until it is replaced.
 */
final class LogResync implements Closeable {
    private final Disk disk;
    private final ReadWindow window;
    private final int batchBytes;
    private final RecoveredLog recoveredLog;
    private final LogPoint durableMark;
    private final TxnLog log;
    private final List<Long> epochEnds = new ArrayList<>();
    private int runsCopied;
    /** The length of the records that were appended in place of a damaged last write. */
    private long lastWriteBytes;

    /**
     * @param damaged the intact prefix of the damaged log
     * @param point where the replacement branches off
     * @param durableMark a point of the damaged log that is known to be correct
     */
    LogResync(
            Disk disk,
            ReadWindow window,
            int batchBytes,
            RecoveredLog recoveredLog,
            TxnLog damaged,
            LogPoint point,
            LogPoint durableMark)
            throws IOException {
        this.disk = disk;
        this.window = window;
        this.batchBytes = batchBytes;
        this.recoveredLog = recoveredLog;
        this.durableMark = durableMark;
        log = damaged.branch(point);
        for (long zxid : recoveredLog.intact().epochEnds()) {
            if (zxid < point.zxid()) {
                LogRun.addEpochEnd(epochEnds, zxid);
            }
        }
        if (point.zxid() != Zxid.NONE) {
            LogRun.addEpochEnd(epochEnds, point.zxid());
        }
    }

    TxnLog log() {
        return log;
    }

    List<Long> epochEnds() {
        return epochEnds;
    }

    /**
     * Appends entries fetched from another member, then copies each readable local run that they reach.
     *
     * @return false if the checksum chain shows that the entries differ from the lost ones
     */
    boolean fill(List<Entry> entries) throws IOException {
        append(entries);
        if (!matches(durableMark)) {
            return false;
        }
        while (runsCopied < recoveredLog.later().size()) {
            LogRun run = recoveredLog.later().get(runsCopied);
            if (log.end().zxid() < run.base().zxid()) {
                break;
            }
            if (!matches(run.base())) {
                return false;
            }
            copy(run);
            runsCopied++;
        }
        return true;
    }

    private boolean matches(LogPoint known) {
        return !recoveredLog.isChained()
                || log.end().zxid() != known.zxid()
                || log.end().crc() == known.crc();
    }

    private void append(List<Entry> entries) throws IOException {
        if (entries.isEmpty()) {
            return;
        }
        log.beginBatch();
        log.add(entries);
        log.commitBatch();
        DamagedBatch lastWrite = recoveredLog.lastWrite();
        for (Entry each : entries) {
            LogRun.addEpochEnd(epochEnds, each.zxid());
            if (lastWrite != null && each.zxid() > lastWrite.afterZxid()) {
                lastWriteBytes += LogFormat.RECORD_HEADER_BYTES + each.payload().size();
            }
        }
    }

    private void copy(LogRun run) throws IOException {
        long afterZxid = Math.max(run.base().zxid(), log.end().zxid());
        try (LogCursor cursor = new LogCursor(disk, run.segments(), run.end().zxid(), afterZxid, window)) {
            List<Entry> batch = new ArrayList<>();
            int bytes = 0;
            for (Entry entry = cursor.next(); entry != null; entry = cursor.next()) {
                batch.add(entry);
                bytes += entry.payload().size();
                if (bytes >= batchBytes) {
                    append(batch);
                    batch = new ArrayList<>();
                    bytes = 0;
                }
            }
            append(batch);
        }
    }

    List<Hole> holes() {
        DamagedBatch lastWrite = recoveredLog.lastWrite();
        boolean hasLastWrite = lastWrite != null && lastWriteBytes >= lastWrite.missingBytes();
        return recoveredLog.holesAfter(log.end().zxid()).stream()
                .filter(hole -> !(hasLastWrite && hole.isLastWrite()))
                .toList();
    }

    /** Deletes the replacement. The damaged log remains the current one. */
    void drop(TxnLog damaged) throws IOException {
        close();
        log.deleteBranch(damaged);
    }

    @Override
    public void close() throws IOException {
        log.close();
    }
}
