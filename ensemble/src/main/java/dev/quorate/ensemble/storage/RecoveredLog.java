package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.log.DamagedBatch;
import dev.quorate.ensemble.storage.log.LogPoint;
import dev.quorate.ensemble.storage.log.LogRecovery;
import dev.quorate.ensemble.storage.log.LogRun;
import dev.quorate.ensemble.storage.snapshot.SnapshotStore;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The contiguous readable parts (runs) of the log found at startup, grouped by whether they precede, continue or follow
 * the newest intact snapshot. The gaps between them are the holes that must be repaired.
 *
 * @param earlier runs that the snapshot already covers, kept because other members may need them for a repair
 * @param intact the run that continues from the snapshot without a gap
 * @param later runs after the first hole; records are missing before each of them
 * @param reachedZxid the highest zxid that the records, marks and snapshots prove
 * @param lastWrite a damaged batch that may reach beyond that
 */
public record RecoveredLog(
        List<LogRun> earlier,
        LogRun intact,
        List<LogRun> later,
        long reachedZxid,
        @Nullable DamagedBatch lastWrite) {

    /** Combines a log scan with the snapshots. The log is known to have been durable up to {@code durableMark}. */
    public static RecoveredLog of(LogRecovery.Result result, SnapshotStore snapshots, LogPoint durableMark)
            throws IOException {
        List<LogRun> runs = result.runs();
        long reachedZxid =
                Math.max(runs.isEmpty() ? Zxid.NONE : runs.getLast().end().zxid(), durableMark.zxid());
        reachedZxid = Math.max(reachedZxid, snapshots.highestZxid());
        SnapshotStore.Intact snapshot = snapshots.newestIntact();
        LogPoint start = snapshot == null
                ? LogPoint.START
                : new LogPoint(snapshot.zxid(), snapshot.timeMs(), LogPoint.START.crc());
        LogRun intact = LogRun.empty(start);
        List<LogRun> earlier = new ArrayList<>();
        List<LogRun> later = new ArrayList<>();
        for (LogRun run : runs) {
            if (run.covers(start.zxid(), start.zxid())) {
                earlier.add(intact);
                intact = run;
            } else {
                (run.base().zxid() > start.zxid() ? later : earlier).add(run);
            }
        }
        earlier.removeIf(run -> run.segments().isEmpty());
        DamagedBatch batch = result.damagedBatch();
        DamagedBatch lastWrite = batch != null && batch.maxZxid() > reachedZxid ? batch : null;
        return new RecoveredLog(List.copyOf(earlier), intact, List.copyOf(later), reachedZxid, lastWrite);
    }

    /** Describes a log without holes. */
    static RecoveredLog complete(LogRun log) {
        return new RecoveredLog(List.of(), log, List.of(), log.end().zxid(), null);
    }

    /** Returns a copy with the given earlier runs. */
    RecoveredLog withEarlier(List<LogRun> runs) {
        return new RecoveredLog(runs, intact, later, reachedZxid, lastWrite);
    }

    public boolean isComplete() {
        return hasAllProvenEntries() && lastWrite == null;
    }

    /** Returns true if nothing is missing, except perhaps a damaged last write. */
    boolean hasAllProvenEntries() {
        return later.isEmpty() && intact.end().zxid() >= reachedZxid;
    }

    public List<Hole> holes() {
        return holesAfter(intact.end().zxid());
    }

    /** Returns the holes that remain once everything up to {@code zxid} is present. */
    List<Hole> holesAfter(long zxid) {
        List<Hole> holes = new ArrayList<>();
        long end = zxid;
        for (LogRun run : later) {
            if (run.base().zxid() > end) {
                holes.add(new Hole(end, run.base().zxid()));
            }
            end = Math.max(end, run.end().zxid());
        }
        if (reachedZxid > end) {
            holes.add(new Hole(end, reachedZxid));
        }
        end = Math.max(end, reachedZxid);
        if (lastWrite != null && lastWrite.maxZxid() > end) {
            holes.add(new Hole(end, lastWrite.maxZxid(), true));
        }
        return holes;
    }

    /**
     * Returns true if the checksum chain can verify a repair of the first hole. It cannot if only a snapshot precedes
     * the hole.
     */
    boolean isChained() {
        return !intact.segments().isEmpty() || intact.end().equals(LogPoint.START);
    }
}
