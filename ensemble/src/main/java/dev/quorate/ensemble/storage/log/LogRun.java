package dev.quorate.ensemble.storage.log;

import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.List;

/**
 * A contiguous, readable part of a log. An undamaged log is a single run.
 *
 * @param segments the readable part of each segment, oldest first
 * @param end the point after the last record
 * @param epochEnds the last zxid of each epoch, ascending; the base counts too unless it is {@code Zxid.NONE}
 */
public record LogRun(List<Segment> segments, LogPoint end, List<Long> epochEnds) {
    /** Returns a run without records. */
    public static LogRun empty(LogPoint at) {
        return new LogRun(List.of(), at, at.zxid() == Zxid.NONE ? List.of() : List.of(at.zxid()));
    }

    public LogPoint base() {
        return segments.isEmpty() ? end : segments.getFirst().base();
    }

    public boolean covers(long lowZxid, long highZxid) {
        return base().zxid() <= lowZxid && highZxid <= end.zxid();
    }

    /** Concatenates this run and the one that directly follows it. */
    LogRun joinedWith(LogRun next) {
        List<Segment> all = new ArrayList<>(segments);
        all.addAll(next.segments);
        List<Long> ends = new ArrayList<>(epochEnds);
        next.epochEnds.forEach(zxid -> addEpochEnd(ends, zxid));
        return new LogRun(all, next.end, ends);
    }

    /** Extends {@code epochEnds} to {@code zxid}, keeping only the last zxid of each epoch. */
    public static void addEpochEnd(List<Long> epochEnds, long zxid) {
        if (!epochEnds.isEmpty() && Zxid.epoch(epochEnds.getLast()) == Zxid.epoch(zxid)) {
            epochEnds.removeLast();
        }
        epochEnds.add(zxid);
    }
}
