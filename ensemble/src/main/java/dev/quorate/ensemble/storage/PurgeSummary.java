package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Adds up the steps of a purge, which can span several tasks of the log thread, and logs them as one line. */
final class PurgeSummary {
    private static final Logger LOG = LoggerFactory.getLogger(PurgeSummary.class);

    private int snapshots;
    private int segments;
    private long durationNs;

    /** Runs one step, and adds its duration and the snapshots and segments that it removed from {@code history}. */
    void measure(StoredHistory history, WorkQueue.DiskAction step) throws IOException {
        int snapshotsBefore = history.snapshots().count();
        int segmentsBefore = history.log().segments().size();
        long startNs = System.nanoTime();
        step.run();
        durationNs += System.nanoTime() - startNs;
        snapshots += snapshotsBefore - history.snapshots().count();
        segments += segmentsBefore - history.log().segments().size();
    }

    /** Completes the purge. Logs nothing if nothing was removed. */
    void logAndReset(StoredHistory history) {
        if (snapshots > 0 || segments > 0) {
            LOG.info(
                    "Purged {} snapshot(s) and {} log segment(s) in {} ms; the log now starts after zxid {}",
                    snapshots,
                    segments,
                    TimeUnit.NANOSECONDS.toMillis(durationNs),
                    Zxid.text(history.log().floor().zxid()));
        }
        snapshots = 0;
        segments = 0;
        durationNs = 0;
    }
}
