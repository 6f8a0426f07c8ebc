package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.SessionPath;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableMap;
import java.util.NavigableSet;
import java.util.function.Function;

/**
 * Lists sessions, ephemerals and watches in slices. A slice continues after the last element of the previous one, so
 * the tree may change between slices: an element that exists throughout is listed exactly once.
 */
public final class TreeListings {
    private final SessionTable sessions;
    private final WatchTable dataWatches;

    /** The number of data watches, and of the sessions and paths that have one. */
    public record WatchSummary(int sessions, int paths, int watches) {}

    TreeListings(SessionTable sessions, WatchTable dataWatches) {
        this.sessions = sessions;
        this.dataWatches = dataWatches;
    }

    public List<Session> sessionsAfter(long sessionId, int limit) {
        return sessions.after(sessionId, limit);
    }

    public List<SessionPath> ephemeralsAfter(SessionPath last, int limit) {
        return sessions.ephemeralsAfter(last, limit);
    }

    /** Like ZooKeeper's listings, this leaves out the watches that only {@code getChildren} sets. */
    public List<SessionPath> watchesAfter(SessionPath last, int limit) {
        return dataWatches.after(last, limit);
    }

    public WatchSummary watchSummary() {
        return dataWatches.summary();
    }

    static <T> List<SessionPath> slice(
            NavigableMap<Long, T> bySession, Function<T, NavigableSet<String>> pathsOf, SessionPath last, int limit) {
        List<SessionPath> slice = new ArrayList<>();
        for (var session : bySession.tailMap(last.sessionId(), true).entrySet()) {
            long id = session.getKey();
            NavigableSet<String> paths = pathsOf.apply(session.getValue());
            for (String path : id == last.sessionId() ? paths.tailSet(last.path(), false) : paths) {
                slice.add(new SessionPath(id, path));
                if (slice.size() == limit) {
                    return slice;
                }
            }
        }
        return slice;
    }
}
