package dev.quorate.e2e.chaos;

import dev.quorate.sim.history.Call;
import dev.quorate.sim.history.FiredWatch;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.apache.zookeeper.Watcher.Event.EventType;
import org.apache.zookeeper.proto.SetWatches;
import org.apache.zookeeper.proto.WatcherEvent;

/**
 * What a client watches, each znode until its next change, as ZooKeeper's own clients keep it: wherever a session goes
 * on its watches are set again.
 */
final class DataWatches {
    private final Set<String> paths = new TreeSet<>();
    private final List<FiredWatch> fired = new ArrayList<>();

    boolean has(String path) {
        return paths.contains(path);
    }

    /** All events, in their order. */
    List<FiredWatch> fired() {
        return fired;
    }

    /** A read that succeeded has set its watch. */
    void answered(Call call, int error) {
        if (call instanceof Call.GetData read && read.watch() && error == 0) {
            paths.add(read.path());
        }
    }

    void fired(long session, long order, WatcherEvent event, long zxid) {
        paths.remove(event.getPath());
        boolean deleted = event.getType() == EventType.NodeDeleted.getIntValue();
        fired.add(new FiredWatch(session, order, event.getPath(), deleted ? FiredWatch.Kind.DELETED : FiredWatch.Kind.NODE, zxid));
    }

    /** @param seenZxid the last one that the session was answered with: what changed since fires at once */
    SetWatches again(long seenZxid) {
        return new SetWatches(seenZxid, List.copyOf(paths), List.of(), List.of());
    }

    /** The session is lost, and they with it. */
    void forget() {
        paths.clear();
    }
}
