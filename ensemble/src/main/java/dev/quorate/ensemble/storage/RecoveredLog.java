package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.snapshot.SnapshotStore;
import dev.quorate.ensemble.storage.log.LogRun;
import dev.quorate.ensemble.storage.log.LogRecovery;
import dev.quorate.ensemble.storage.log.LogPoint;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * What is left of a history after damage, or all of it when there was none.
 *
 * @param earlier what can be read besides of what a snapshot covers: others may lack it
 * @param intact what can be loaded together with a snapshot, and is whole up to its end
 * @param later what else can be read; before each of these runs records are missing
 * @param reachedZxid how far the history once reached, by its records, the marks and the snapshots: the member votes with
 *     it
 */
record RecoveredLog(List<LogRun> earlier, LogRun intact, List<LogRun> later, long reachedZxid) {

    /** Brings together what is left of the log and of the snapshots; {@code reached} was durable once. */
    static RecoveredLog of(LogRecovery.Result result, SnapshotStore snapshots, LogPoint durableMark) throws IOException {
        List<LogRun> runs = result.runs();
        long reachedZxid = Math.max(runs.isEmpty() ? Zxid.NONE : runs.getLast().end().zxid(), durableMark.zxid());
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
        return new RecoveredLog(List.copyOf(earlier), intact, List.copyOf(later), reachedZxid);
    }

    /** A history that lost nothing. */
    static RecoveredLog complete(LogRun log) {
        return new RecoveredLog(List.of(), log, List.of(), log.end().zxid());
    }

    /** The same with these runs before it. */
    RecoveredLog withEarlier(List<LogRun> runs) {
        return new RecoveredLog(runs, intact, later, reachedZxid);
    }

    boolean isComplete() {
        return later.isEmpty() && intact.end().zxid() >= reachedZxid;
    }

    List<Hole> holes() {
        return holesAfter(intact.end().zxid());
    }

    /** What is still missing when everything up to {@code zxid} is there. */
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
        return holes;
    }

    /** Whether checksums can be compared over the first hole: they cannot where a snapshot is all that precedes it. */
    boolean isChained() {
        return !intact.segments().isEmpty() || intact.end().equals(LogPoint.START);
    }
}
