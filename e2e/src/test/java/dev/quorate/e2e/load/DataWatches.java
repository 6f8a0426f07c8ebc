package dev.quorate.e2e.load;

import dev.quorate.sim.history.Call;
import dev.quorate.sim.history.FiredWatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.WatcherEvent;

/** A client's one-shot data watches. As in ZooKeeper's clients, they are set again after each reconnect. */
final class DataWatches {
    private final Set<String> paths = new TreeSet<>();
    private final List<FiredWatch> fired = new ArrayList<>();

    /** All events, in the order of delivery. */
    List<FiredWatch> fired() {
        return fired;
    }

    /** Records the watch of a successful read. */
    void onReply(Call call, int error) {
        if (call instanceof Call.GetData read && read.watch() && error == 0) {
            paths.add(read.path());
        }
    }

    void fired(long session, long order, WatcherEvent event, long zxid) {
        paths.remove(event.getPath());
        boolean deleted = event.getType() == EventType.NodeDeleted.getIntValue();
        fired.add(new FiredWatch(
                session, order, event.getPath(), deleted ? FiredWatch.Kind.DELETED : FiredWatch.Kind.NODE, zxid));
    }

    /** Builds the request that restores the watches. Changes after {@code seenZxid} fire at once. */
    SetWatches restoreRequest(long seenZxid, String chroot) {
        return new SetWatches(seenZxid, paths.stream().map(chroot::concat).toList(), List.of(), List.of());
    }

    /** Drops all watches after the session expired. */
    void forget() {
        paths.clear();
    }
}
