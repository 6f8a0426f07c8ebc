package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.snapshot.SnapshotStore;
import java.util.ArrayList;
import java.util.List;

/**
 * Selects the snapshots and the log that a purge must keep, so that the tree can be rebuilt for any moment of the
 * retention period.
 *
 * @param snapshotZxids the snapshots to keep besides the newest ones
 * @param keepsWholeLog true while no snapshot is older than the period
 */
record LogRetention(List<Long> snapshotZxids, boolean keepsWholeLog) {
    static final LogRetention NONE = new LogRetention(List.of(), false);

    /** Each kept snapshot later becomes the start of the period. More of them would shorten the log but cost space. */
    private static final int SNAPSHOTS_PER_PERIOD = 4;

    /**
     * A snapshot that is later than {@code nowMs} has no known age, because the clock was set back since. It is kept
     * only as the oldest one, from which the whole log is replayed.
     *
     * @param snapshots oldest first
     * @param nowMs the time of the last transaction
     */
    static LogRetention of(List<SnapshotStore.Dated> snapshots, long nowMs, long periodMs) {
        List<SnapshotStore.Dated> dated =
                snapshots.stream().filter(each -> each.timeMs() <= nowMs).toList();
        int first = -1;
        while (first + 1 < dated.size() && dated.get(first + 1).timeMs() <= nowMs - periodMs) {
            first++;
        }
        var kept = new ArrayList<Long>();
        if (first < 0 && !snapshots.isEmpty() && snapshots.getFirst().timeMs() > nowMs) {
            kept.add(snapshots.getFirst().zxid());
        }
        long nextMs = Long.MIN_VALUE;
        for (SnapshotStore.Dated each : dated.subList(Math.max(0, first), dated.size())) {
            if (each.timeMs() >= nextMs) {
                kept.add(each.zxid());
                nextMs = each.timeMs() + periodMs / SNAPSHOTS_PER_PERIOD;
            }
        }
        return new LogRetention(kept, first < 0);
    }
}
