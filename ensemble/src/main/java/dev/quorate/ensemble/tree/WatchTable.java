package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.Watcher.Watch;
import dev.quorate.ensemble.tree.model.ReadLimits;
import dev.quorate.ensemble.tree.model.SessionPaths;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.HashMap;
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

    private static final int SHARD_BITS = 8;

    /** The oldest watch of each path. */
    private final List<Map<String, Watch>> byPath = new ArrayList<>();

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

    WatchTable() {
        for (int i = 0; i < 1 << SHARD_BITS; i++) {
            byPath.add(new HashMap<>());
        }
    }

    /** Returns the number of (session, path) pairs. */
    int size() {
        return size;
    }

    List<SessionPaths> after(long session, int limit) {
        return TreeListings.slice(bySession, watcher -> watcher.paths(Integer.MAX_VALUE), session, limit);
    }

    /** The number of paths includes those whose inactive watches are not freed yet. */
    TreeListings.WatchSummary summary() {
        return new TreeListings.WatchSummary(
                bySession.size(), byPath.stream().mapToInt(Map::size).sum(), size);
    }

    void add(long session, String path, int mode) {
        purgeRemoved(2); // no limit counts inactive watches, so they must go faster than new ones come
        Watcher watcher = bySession.computeIfAbsent(session, Watcher::new);
        Map<String, Watch> shard = shard(path);
        Watch oldest = shard.get(path);
        Watch watch = oldest == null ? null : watcher.find(oldest);
        if (watch == null) {
            watch = oldest == null ? watcher.add(path) : watcher.join(oldest);
            shard.putIfAbsent(path, watch);
            watcher.size++;
            watcher.bytes += bytesOf(path);
            count(watcher, 1, bytesOf(path));
        }
        setModes(watch, watch.modes | mode);
    }

    /** Moves the watches of a session to a group. A session without watches belongs to none. */
    void setGroup(long session, @Nullable Group group) {
        Watcher watcher = bySession.get(session);
        if (watcher != null) {
            count(watcher, -watcher.size, -watcher.bytes);
            watcher.group = group;
            count(watcher, watcher.size, watcher.bytes);
        }
    }

    boolean contains(long session, String path, int modes) {
        return find(session, path, modes) != null;
    }

    /** Removes the given modes, and returns true if any of them was set. */
    boolean remove(long session, String path, int modes) {
        Watch watch = find(session, path, modes);
        if (watch != null) {
            removeModes(watch, modes);
        }
        return watch != null;
    }

    private @Nullable Watch find(long session, String path, int modes) {
        Watcher watcher = bySession.get(session);
        Watch oldest = shard(path).get(path);
        Watch watch = watcher == null || oldest == null ? null : watcher.find(oldest);
        return watch != null && (watch.modes & modes) != 0 ? watch : null;
    }

    /** Removes one mode from all watches of a session, and returns the paths that had it. */
    List<String> removeAll(long session, int mode) {
        List<String> paths = paths(session, Integer.MAX_VALUE).stream()
                .filter(path -> contains(session, path, mode))
                .toList();
        paths.forEach(path -> remove(session, path, mode));
        return paths;
    }

    /** Returns the paths of a session's oldest watches. */
    List<String> paths(long session, int limit) {
        Watcher watcher = bySession.get(session);
        return watcher == null ? List.of() : watcher.paths(limit);
    }

    int size(long session) {
        Watcher watcher = bySession.get(session);
        return watcher == null ? 0 : watcher.size;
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
            count(watcher, -watcher.size, -watcher.bytes);
            removed.add(watcher);
        }
    }

    /** Frees up to {@code atMost} watches of removed sessions. One session may have 100,000 of them. */
    void purgeRemoved(int atMost) {
        for (int left = atMost; left > 0 && !removed.isEmpty(); left--) {
            Watch watch = removed.getFirst().oldest();
            if (watch == null) {
                removed.removeFirst();
            } else {
                setModes(watch, 0);
                free(watch);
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
        List<Watch> watches = activeWatches(path);
        if (watches.isEmpty() && recursive.isEmpty()) {
            return Set.of();
        }
        Set<Long> fired = LinkedHashSet.newLinkedHashSet(watches.size());
        for (Watch watch : watches) {
            if (!isHiddenFrom.test(watch.watcher.session)) {
                fired.add(watch.watcher.session);
                removeModes(watch, ONE_SHOT);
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
        for (Watch watch : activeWatches(path)) {
            if ((watch.modes & RECURSIVE) != 0) {
                fired.add(watch.watcher.session);
            }
        }
    }

    private List<Watch> activeWatches(String path) {
        Watch oldest = shard(path).get(path);
        if (oldest == null) {
            return List.of();
        }
        List<Watch> active = new ArrayList<>();
        Watch watch = oldest;
        do {
            if (!watch.watcher.isRemoved) {
                active.add(watch);
            }
            watch = watch.nextOnPath;
        } while (watch != oldest);
        return active;
    }

    private void removeModes(Watch watch, int modes) {
        setModes(watch, watch.modes & ~modes);
        if (watch.modes != 0) {
            return;
        }
        free(watch);
        Watcher watcher = watch.watcher;
        watcher.size--;
        watcher.bytes -= bytesOf(watch.path);
        count(watcher, -1, -bytesOf(watch.path));
        if (watcher.size == 0) {
            bySession.remove(watcher.session);
        }
    }

    private void setModes(Watch watch, int modes) {
        int more = (modes & RECURSIVE) / RECURSIVE - (watch.modes & RECURSIVE) / RECURSIVE;
        if (more != 0) {
            recursive.merge(watch.path.hashCode(), more, (count, added) -> count + added == 0 ? null : count + added);
        }
        watch.modes = modes;
    }

    /** Counts watches in this table, and in the watcher's group. */
    private void count(Watcher watcher, int added, long addedBytes) {
        size += added;
        bytes += addedBytes;
        if (watcher.group != null) {
            watcher.group.size += added;
            watcher.group.heapBytes += heapBytes(added, addedBytes);
        }
    }

    private void free(Watch watch) {
        watch.watcher.unlink(watch);
        if (watch.nextOnPath == watch) {
            shard(watch.path).remove(watch.path);
        } else {
            shard(watch.path).replace(watch.path, watch, watch.nextOnPath);
        }
    }

    /** Takes the high bits of a product. The low bits of the hash code select the bucket within the shard. */
    private Map<String, Watch> shard(String path) {
        return byPath.get((path.hashCode() * 0x9E3779B9) >>> (Integer.SIZE - SHARD_BITS));
    }
}
