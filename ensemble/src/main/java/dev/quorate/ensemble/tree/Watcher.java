package dev.quorate.ensemble.tree;

import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** The watches of one session in one {@link WatchTable}, on its current connection. */
final class Watcher {
    /** The watch on one path. It is in two rings, both in the order of registration: its session's, and its path's. */
    static final class Watch {
        final Watcher watcher;
        final String path;
        int modes;
        Watch nextOnPath = this;
        private Watch previousOnPath = this;
        private Watch nextOfSession = this;
        private Watch previousOfSession = this;

        private Watch(Watcher watcher, String path) {
            this.watcher = watcher;
            this.path = path;
        }
    }

    final long session;

    /** Closes the session's ring, and is no watch. */
    private final Watch end = new Watch(this, "");

    /** The watches that were not the first on their path. The table's index finds the others, which saves an insert. */
    private final Map<String, Watch> joined = new HashMap<>();

    /** The number of watches and their approximate size. The table updates both until it removes the watcher. */
    int size;

    long bytes;

    boolean isRemoved;
    WatchTable.@Nullable Group group;

    Watcher(long session) {
        this.session = session;
    }

    /** Returns this session's watch on the path of the given oldest watch, or null. */
    @Nullable
    Watch find(Watch oldest) {
        return oldest.watcher == this ? oldest : joined.get(oldest.path);
    }

    /** Adds the first watch of a path. */
    Watch add(String path) {
        var watch = new Watch(this, path);
        watch.nextOfSession = end;
        watch.previousOfSession = end.previousOfSession;
        end.previousOfSession.nextOfSession = watch;
        end.previousOfSession = watch;
        return watch;
    }

    /** Adds a watch on the path of the given oldest watch. */
    Watch join(Watch oldest) {
        Watch watch = add(oldest.path);
        watch.nextOnPath = oldest;
        watch.previousOnPath = oldest.previousOnPath;
        oldest.previousOnPath.nextOnPath = watch;
        oldest.previousOnPath = watch;
        joined.put(watch.path, watch);
        return watch;
    }

    /** Takes a watch out of both rings. Its own links stay. */
    void unlink(Watch watch) {
        watch.previousOfSession.nextOfSession = watch.nextOfSession;
        watch.nextOfSession.previousOfSession = watch.previousOfSession;
        watch.previousOnPath.nextOnPath = watch.nextOnPath;
        watch.nextOnPath.previousOnPath = watch.previousOnPath;
        joined.remove(watch.path);
    }

    @Nullable
    Watch oldest() {
        return end.nextOfSession == end ? null : end.nextOfSession;
    }

    /** Returns a new list with the paths of the oldest watches. */
    List<String> paths(int limit) {
        List<String> paths = new ArrayList<>(Math.min(size, limit));
        for (Watch watch = end.nextOfSession; watch != end && paths.size() < limit; watch = watch.nextOfSession) {
            paths.add(watch.path);
        }
        return paths;
    }
}
