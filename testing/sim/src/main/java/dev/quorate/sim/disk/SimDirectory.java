package dev.quorate.sim.disk;

import dev.quorate.sim.kernel.SimRandom;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.Iterator;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** The entries of one directory: the cached view, the durable view, and the ordered changes between them. */
final class SimDirectory {
    private static final long NEVER = Long.MAX_VALUE;

    private TreeMap<String, Inode> cache = new TreeMap<>();
    private final TreeMap<String, Inode> durable = new TreeMap<>();
    private final long createdNs;
    private long deletedNs = NEVER;
    private long deletionDurableNs = NEVER;
    private final Deque<Change> changes = new ArrayDeque<>();

    /** A rename. {@code from} is null for a creation, and {@code to} is null for a deletion. */
    private static final class Change {
        final long startNs;
        final @Nullable String from;
        final @Nullable String to;
        final Inode inode;
        long durableNs = NEVER;

        Change(long startNs, @Nullable String from, @Nullable String to, Inode inode) {
            this.startNs = startNs;
            this.from = from;
            this.to = to;
            this.inode = inode;
        }

        void apply(Map<String, Inode> names) {
            if (from != null && names.get(from) == inode) {
                names.remove(from);
            }
            if (to != null) {
                names.put(to, inode);
            }
        }
    }

    SimDirectory(long createdNs) {
        this.createdNs = createdNs;
    }

    /** Returns a directory with durable copies of the current files. */
    SimDirectory copy() {
        SimDirectory copy = new SimDirectory(0);
        cache.forEach((name, inode) -> copy.durable.put(name, inode.copy()));
        copy.cache = new TreeMap<>(copy.durable);
        return copy;
    }

    long createdNs() {
        return createdNs;
    }

    void delete(long nowNs) {
        deletedNs = nowNs;
    }

    /** Makes the deletion durable, because the parent directory was synced. */
    void markDeletionDurable(long nowNs) {
        deletionDurableNs = Math.min(deletionDurableNs, nowNs);
    }

    /** @param lost whether a deletion that is not yet durable is lost */
    boolean survivesCrash(long nowNs, boolean lost) {
        return deletedNs > nowNs || (lost && deletionDurableNs > nowNs);
    }

    /** Removes an entry as if it had never been created. */
    void lose(String name) {
        cache.remove(name);
        durable.remove(name);
        changes.removeIf(change -> name.equals(change.to));
    }

    SortedMap<String, Inode> entries() {
        return cache;
    }

    void change(long nowNs, @Nullable String from, @Nullable String to, Inode inode) {
        Change change = new Change(nowNs, from, to, inode);
        change.apply(cache);
        changes.add(change);
    }

    void sync(long nowNs, long durableNs) {
        settle(nowNs);
        for (Change change : changes) {
            change.durableNs = Math.min(change.durableNs, durableNs);
        }
    }

    private void settle(long nowNs) {
        for (Change next = changes.peek(); next != null && next.durableNs <= nowNs; next = changes.peek()) {
            changes.remove().apply(durable);
        }
    }

    /** Discards the changes that a process killed now would have made later. */
    void cutAt(long nowNs) {
        settle(nowNs);
        cache = new TreeMap<>(durable);
        for (Iterator<Change> all = changes.iterator(); all.hasNext(); ) {
            Change change = all.next();
            if (change.startNs > nowNs) {
                all.remove();
            } else {
                change.apply(cache);
                if (change.durableNs > nowNs) {
                    change.durableNs = NEVER;
                }
            }
        }
    }

    /** Loses a suffix of the pending changes or, if reordering is enabled, possibly any subset. */
    void losePower(long nowNs, SimRandom random, DiskOptions options) {
        cutAt(nowNs);
        boolean any = options.reorderNames() && random.chance(0.5);
        boolean kept = true;
        for (Change change : changes) {
            if (change.inode.isBackground()) {
                if (change.inode.randomOr(random).chance(0.5)) {
                    change.apply(durable);
                }
                continue;
            }
            kept = any ? random.chance(0.5) : kept && random.chance(0.6);
            if (kept) {
                change.apply(durable);
            }
        }
        changes.clear();
        cache = new TreeMap<>(durable);
    }
}
