package dev.quorate.ensemble.member.client.diagnostics;

import dev.quorate.ensemble.metrics.SessionMetrics;
import dev.quorate.ensemble.metrics.Tally;
import dev.quorate.ensemble.tree.model.WatchEvent;
import org.jspecify.annotations.Nullable;

/**
 * Counts how many sessions each znode change notifies, for the {@code node_*_watch_count} metrics. It relies on the
 * watch events of one change arriving consecutively.
 */
public final class WatchMeter {
    private final SessionMetrics metrics;
    private @Nullable WatchEvent previous;

    public WatchMeter(SessionMetrics metrics) {
        this.metrics = metrics;
    }

    public void onEvent(WatchEvent event) {
        // As in ZooKeeper, an event that a session missed while it was disconnected does not count.
        if (event.zxid() < 0) {
            return;
        }
        Tally tally = switch (event.type()) {
            case CREATED -> metrics.createdWatches;
            case DELETED -> metrics.deletedWatches;
            case DATA_CHANGED -> metrics.changedWatches;
            case CHILDREN_CHANGED -> metrics.childrenWatches;
            case DATA_WATCH_REMOVED, CHILD_WATCH_REMOVED, PERSISTENT_WATCH_REMOVED -> null;
        };
        if (tally == null) {
            return;
        }
        if (previous != null
                && previous.zxid() == event.zxid()
                && previous.type() == event.type()
                && previous.path().equals(event.path())) {
            tally.addToLatest(1);
        } else {
            tally.record(1);
        }
        previous = event;
    }
}
