package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.SessionPath;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Indexes one kind of watch by path and by session. A session may watch a path in several modes at once. To avoid long
 * pauses, the path index is sharded and the watches of a removed session are freed incrementally.
 */
final class WatchTable {
    static final int STANDARD = 1;
    static final int PERSISTENT = 2;
    static final int RECURSIVE = 4;

    /** Restored on a hidden znode that the client knows to exist. It may have missed an event. */
    static final int UNCHECKED_PRESENT = 8;

    /** Like {@link #UNCHECKED_PRESENT}, for a znode that the client knows to be absent. */
    static final int UNCHECKED_ABSENT = 16;

    /** The modes that are removed when they fire. */
    static final int ONE_SHOT = STANDARD | UNCHECKED_PRESENT | UNCHECKED_ABSENT;

    static final int ANY = ONE_SHOT | PERSISTENT | RECURSIVE;

    private static final int SHARDS = 256;

    private final List<Map<String, Map<Watcher, Integer>>> byPath = new ArrayList<>(SHARDS);
    private final TreeMap<Long, Watcher> bySession = new TreeMap<>();
    /** Removed watchers whose inactive watches are still in the path index. */
    private final ArrayDeque<Watcher> removed = new ArrayDeque<>();
    /** The number of recursive watches for each path hash code. */
    private final Map<Integer, Integer> recursive = new HashMap<>();

    private int size;
    /** The sum of {@link Watcher#bytes} over the sessions that are not removed. */
    private long bytes;

    /** Counts the watches of several sessions, in any number of tables. */
    static final class Group {
        private long size;
        private long heapBytes;

        long size() {
            return size;
        }

        /** Counted as in {@link WatchTable#heapBytes}. */
        long heapBytes() {
            return heapBytes;
        }
    }

    /** The watches of one session on its current connection, and their approximate size. */
    private static final class Watcher {
        final long session;
        final TreeMap<String, Integer> paths = new TreeMap<>();
        long bytes;
        boolean isRemoved;

        @Nullable
        Group group;

        Watcher(long session) {
            this.session = session;
        }

        void countInGroup(int added, long addedBytes) {
            if (group != null) {
                group.size += added;
                group.heapBytes += heapBytes(added, addedBytes);
            }
        }
    }

    WatchTable() {
        for (int i = 0; i < SHARDS; i++) {
            byPath.add(new HashMap<>());
        }
    }

    /** Returns the number of (session, path) pairs. */
    int size() {
        return size;
    }

    List<SessionPath> after(SessionPath last, int limit) {
        return TreeListings.slice(bySession, watcher -> watcher.paths.navigableKeySet(), last, limit);
    }

    /** The number of paths includes those whose inactive watches are not freed yet. */
    TreeListings.WatchSummary summary() {
        return new TreeListings.WatchSummary(
                bySession.size(), byPath.stream().mapToInt(Map::size).sum(), size);
    }

    void add(long session, String path, int mode) {
        Watcher watcher = bySession.computeIfAbsent(session, Watcher::new);
        int modes = watcher.paths.getOrDefault(path, 0);
        set(watcher, path, modes, modes | mode);
    }

    /** Moves the watches of a session to a group. A session without watches belongs to none. */
    void setGroup(long session, @Nullable Group group) {
        Watcher watcher = bySession.get(session);
        if (watcher != null) {
            watcher.countInGroup(-watcher.paths.size(), -watcher.bytes);
            watcher.group = group;
            watcher.countInGroup(watcher.paths.size(), watcher.bytes);
        }
    }

    boolean contains(long session, String path, int modes) {
        Watcher watcher = bySession.get(session);
        return watcher != null && (watcher.paths.getOrDefault(path, 0) & modes) != 0;
    }

    /** Removes the given modes, and returns true if any of them was set. */
    boolean remove(long session, String path, int modes) {
        Watcher watcher = bySession.get(session);
        int before = watcher == null ? 0 : watcher.paths.getOrDefault(path, 0);
        if (watcher != null) {
            set(watcher, path, before, before & ~modes);
        }
        return (before & modes) != 0;
    }

    /** Removes one mode from all watches of a session, and returns the paths that had it. */
    List<String> removeAll(long session, int mode) {
        List<String> paths = paths(session).stream()
                .filter(path -> contains(session, path, mode))
                .toList();
        paths.forEach(path -> remove(session, path, mode));
        return paths;
    }

    /** Returns a live view of the paths that a session watches. */
    Set<String> paths(long session) {
        Watcher watcher = bySession.get(session);
        return watcher == null ? Set.of() : watcher.paths.keySet();
    }

    /** Returns the approximate size of a session's watches. */
    long bytes(long session) {
        Watcher watcher = bySession.get(session);
        return watcher == null ? 0 : watcher.bytes;
    }

    /** Returns the approximate heap use of the watches of all sessions. */
    long heapBytes() {
        return heapBytes(size, bytes);
    }

    private static long heapBytes(long watches, long bytes) {
        return bytes + watches * (ReadLimits.HEAP_BYTES_PER_WATCH - ReadLimits.BYTES_PER_WATCH);
    }

    private static int bytesOf(String path) {
        return ReadLimits.BYTES_PER_WATCH + path.length();
    }

    /** Deactivates all watches of a session. {@link #purgeRemoved} frees them later. */
    void removeSession(long session) {
        Watcher watcher = bySession.remove(session);
        if (watcher != null) {
            watcher.isRemoved = true;
            size -= watcher.paths.size();
            watcher.countInGroup(-watcher.paths.size(), -watcher.bytes);
            bytes -= watcher.bytes;
            removed.add(watcher);
        }
    }

    /** Frees up to {@code atMost} watches of removed sessions. One session may have 100,000 of them. */
    void purgeRemoved(int atMost) {
        for (int left = atMost; left > 0 && !removed.isEmpty(); left--) {
            Watcher watcher = removed.getFirst();
            Map.Entry<String, Integer> first = watcher.paths.pollFirstEntry();
            if (first == null) {
                removed.removeFirst();
            } else {
                countRecursive(first.getKey(), first.getValue(), 0);
                removeFromPath(watcher, first.getKey());
            }
        }
    }

    boolean hasRemoved() {
        return !removed.isEmpty();
    }

    /**
     * Returns the sessions to notify of an event at {@code path}, in registration order, and removes their one-shot
     * watches.
     *
     * @param isHiddenFrom selects the sessions that must not learn of the event. Their watches stay, because a client
     *     can check and count its watches.
     */
    Set<Long> fire(String path, LongPredicate isHiddenFrom) {
        if (size == 0) {
            return Set.of();
        }
        Map<Watcher, Integer> watchers = shard(path).get(path);
        if (watchers == null && recursive.isEmpty()) {
            return Set.of();
        }
        Set<Long> fired = new LinkedHashSet<>();
        if (watchers != null) {
            for (Watcher watcher : List.copyOf(watchers.keySet())) {
                if (!watcher.isRemoved && !isHiddenFrom.test(watcher.session)) {
                    fired.add(watcher.session);
                    remove(watcher.session, path, ONE_SHOT);
                }
            }
        }
        if (!recursive.isEmpty() && path.length() > 1) {
            addRecursive(path, fired);
            fired.removeIf(isHiddenFrom::test);
        }
        return fired;
    }

    /**
     * Adds the sessions that watch an ancestor recursively. Paths can be long and deep, so a prefix is allocated only
     * if its hash code is known.
     */
    private void addRecursive(String path, Set<Long> fired) {
        addRecursiveAt(ZnodePaths.ROOT, fired);
        int hash = '/';
        for (int i = 1; i < path.length(); i++) {
            char c = path.charAt(i);
            if (c == '/' && recursive.containsKey(hash)) {
                addRecursiveAt(path.substring(0, i), fired);
            }
            hash = 31 * hash + c; // the same as String.hashCode()
        }
    }

    private void addRecursiveAt(String path, Set<Long> fired) {
        Map<Watcher, Integer> watchers = shard(path).get(path);
        if (watchers != null) {
            watchers.forEach((watcher, modes) -> {
                if (!watcher.isRemoved && (modes & RECURSIVE) != 0) {
                    fired.add(watcher.session);
                }
            });
        }
    }

    private void set(Watcher watcher, String path, int before, int after) {
        if (before == after) {
            return;
        }
        countRecursive(path, before, after);
        if (after != 0) {
            shard(path).computeIfAbsent(path, key -> new LinkedHashMap<>(2)).put(watcher, after);
            watcher.paths.put(path, after);
            if (before == 0) {
                watcher.bytes += bytesOf(path);
                bytes += bytesOf(path);
                size++;
                watcher.countInGroup(1, bytesOf(path));
            }
            return;
        }
        size--;
        watcher.countInGroup(-1, -bytesOf(path));
        removeFromPath(watcher, path);
        watcher.paths.remove(path);
        watcher.bytes -= bytesOf(path);
        bytes -= bytesOf(path);
        if (watcher.paths.isEmpty()) {
            bySession.remove(watcher.session);
        }
    }

    private void countRecursive(String path, int before, int after) {
        int more = (after & RECURSIVE) / RECURSIVE - (before & RECURSIVE) / RECURSIVE;
        if (more != 0) {
            recursive.merge(path.hashCode(), more, (count, added) -> count + added == 0 ? null : count + added);
        }
    }

    private void removeFromPath(Watcher watcher, String path) {
        Map<String, Map<Watcher, Integer>> shard = shard(path);
        Map<Watcher, Integer> watchers = shard.get(path);
        if (watchers != null && watchers.remove(watcher) != null && watchers.isEmpty()) {
            shard.remove(path);
        }
    }

    private Map<String, Map<Watcher, Integer>> shard(String path) {
        int hash = path.hashCode();
        return byPath.get((hash ^ (hash >>> 16)) & (SHARDS - 1));
    }
}
