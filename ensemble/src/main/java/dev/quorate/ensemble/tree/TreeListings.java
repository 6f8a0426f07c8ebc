package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.SessionPaths;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.SortedSet;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * Lists sessions, ephemerals and watches in slices of whole sessions. A slice continues after the last session of the
 * previous one, so the tree may change between slices: an element that exists throughout is listed exactly once.
 */
public final class TreeListings {
    private final SessionTable sessions;
    private final WatchTable dataWatches;
    private final WatchTable childWatches;

    /** The number of data watches, and of the sessions and paths that have one. */
    public record WatchSummary(int sessions, int paths, int watches) {}

    TreeListings(SessionTable sessions, WatchTable dataWatches, WatchTable childWatches) {
        this.sessions = sessions;
        this.dataWatches = dataWatches;
        this.childWatches = childWatches;
    }

    public List<Session> sessionsAfter(long sessionId, int limit) {
        return sessions.after(sessionId, limit);
    }

    public List<SessionPaths> ephemeralsAfter(long sessionId, int limit) {
        return sessions.ephemeralsAfter(sessionId, limit);
    }

    /** Returns the paths of a session's ephemerals, as a view that is valid until the tree changes. */
    public SortedSet<String> ephemerals(long sessionId) {
        return sessions.ephemerals(sessionId);
    }

    /** Like ZooKeeper's listings, this leaves out the watches that only {@code getChildren} sets. */
    public List<SessionPaths> watchesAfter(long sessionId, int limit) {
        return dataWatches.after(sessionId, limit);
    }

    /** Returns the number of a session's data watches and child watches. */
    public int watchCount(long sessionId) {
        return dataWatches.size(sessionId) + childWatches.size(sessionId);
    }

    /** Returns the paths of a session's oldest watches, sorted. */
    public List<String> watchedPaths(long sessionId, int limit) {
        return Stream.concat(
                        dataWatches.paths(sessionId, limit).stream(), childWatches.paths(sessionId, limit).stream())
                .distinct()
                .limit(limit)
                .sorted()
                .toList();
    }

    public WatchSummary watchSummary() {
        return dataWatches.summary();
    }

    /** The slice ends with the session that brings it to {@code limit} paths. It is empty after the last session. */
    static <T> List<SessionPaths> slice(
            NavigableMap<Long, T> bySession, Function<T, List<String>> copyPaths, long afterId, int limit) {
        List<SessionPaths> slice = new ArrayList<>();
        int count = 0;
        for (var session : bySession.tailMap(afterId, false).entrySet()) {
            List<String> paths = copyPaths.apply(session.getValue());
            slice.add(new SessionPaths(session.getKey(), paths));
            count += paths.size();
            if (count >= limit) {
                break;
            }
        }
        return slice;
    }
}
