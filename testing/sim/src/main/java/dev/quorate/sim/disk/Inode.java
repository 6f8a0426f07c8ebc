package dev.quorate.sim.disk;

import dev.quorate.sim.kernel.SimRandom;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The content of one file: the page cache, the durable image, and the ordered changes between them. */
final class Inode {
    static final int SECTOR_BYTES = 512;
    /** The unit in which the operating system reads. */
    static final int PAGE_BYTES = 4096;

    private static final long NEVER = Long.MAX_VALUE;

    private final @Nullable SimRandom backgroundRandom;
    private Image cache = new Image();
    private Image durable = new Image();
    private final Deque<Change> changes = new ArrayDeque<>();
    private final List<long[]> damaged = new ArrayList<>();
    /** Pages that cannot be read or partially written. */
    private final TreeSet<Long> bad = new TreeSet<>();

    /** A write of {@code bytes} at {@code position}; without bytes the file only grows. */
    private static final class Change {
        final long startNs;
        final long position;
        final byte[] bytes;
        final long size;
        /** Damaged ranges that this write repairs once it is durable. */
        final List<long[]> repaired = new ArrayList<>();

        long durableNs = NEVER;

        Change(long startNs, long position, byte[] bytes, long size) {
            this.startNs = startNs;
            this.position = position;
            this.bytes = bytes;
            this.size = size;
        }
    }

    private static final class Image {
        byte[] bytes = new byte[0];
        int size;

        Image copy() {
            Image copy = new Image();
            copy.bytes = Arrays.copyOf(bytes, size);
            copy.size = size;
            return copy;
        }

        void grow(long to) {
            if (to > bytes.length) {
                bytes = Arrays.copyOf(bytes, (int) Math.max(to, Math.min(2L * bytes.length, bytes.length + (1 << 20))));
            }
            size = (int) Math.max(size, to);
        }

        void put(byte[] source, int from, long position, int length) {
            grow(position + length);
            System.arraycopy(source, from, bytes, (int) position, length);
        }
    }

    Inode() {
        this(null);
    }

    Inode(@Nullable SimRandom backgroundRandom) {
        this.backgroundRandom = backgroundRandom;
    }

    /** Whether the file was created by {@link SimDisk#runInBackground}. */
    boolean isBackground() {
        return backgroundRandom != null;
    }

    /** Returns the stream that decides what a power loss does to this file. */
    SimRandom randomOr(SimRandom diskRandom) {
        return backgroundRandom == null ? diskRandom : backgroundRandom;
    }

    /** Returns a file in which the current cached content is durable. */
    Inode copy() {
        Inode copy = new Inode(backgroundRandom);
        copy.cache = cache.copy();
        copy.durable = cache.copy();
        return copy;
    }

    long size() {
        return cache.size;
    }

    void write(long nowNs, ByteBuffer source, long position) throws IOException {
        long end = position + source.remaining();
        bad.removeIf(page -> page * PAGE_BYTES >= position && (page + 1) * PAGE_BYTES <= end);
        checkReadable(position, end);
        byte[] bytes = new byte[source.remaining()];
        source.get(bytes);
        cache.put(bytes, 0, position, bytes.length);
        Change change = new Change(nowNs, position, bytes, cache.size);
        changes.add(change);
        for (long[] range : damaged) {
            if (range[0] >= position && range[1] <= position + bytes.length) {
                change.repaired.add(range);
            }
        }
        damaged.removeAll(change.repaired);
    }

    void grow(long nowNs, long size) {
        if (size > cache.size) {
            cache.grow(size);
            changes.add(new Change(nowNs, size, new byte[0], size));
        }
    }

    private void checkReadable(long from, long to) throws IOException {
        Long page = bad.ceiling(from / PAGE_BYTES);
        if (page != null && page * PAGE_BYTES < to) {
            throw new IOException("Input/output error");
        }
    }

    int read(ByteBuffer target, long position) throws IOException {
        int length = (int) Math.max(0, Math.min(target.remaining(), cache.size - position));
        checkReadable(position, position + length);
        if (length > 0) {
            target.put(cache.bytes, (int) position, length);
        }
        return length;
    }

    /** Marks all changes so far as durable from {@code durableNs} on. */
    void force(long nowNs, long durableNs) {
        settle(nowNs);
        for (Change change : changes) {
            change.durableNs = Math.min(change.durableNs, durableNs);
        }
    }

    long durableSize(long nowNs) {
        settle(nowNs);
        return durable.size;
    }

    /** The durable size as of the last call that passed a time. */
    long durableSize() {
        return durable.size;
    }

    /** The durable size without trailing zeros. */
    long writtenSize() {
        int size = durable.size;
        while (size > 0 && durable.bytes[size - 1] == 0) {
            size--;
        }
        return size;
    }

    boolean isIntact() {
        return damaged.isEmpty();
    }

    /** Corrupts both the durable image and the cache. */
    void damage(byte[] bytes, long position) {
        int length = (int) Math.min(bytes.length, durable.size - position);
        System.arraycopy(bytes, 0, durable.bytes, (int) position, length);
        System.arraycopy(bytes, 0, cache.bytes, (int) position, length);
        damaged.add(new long[] {position, position + length});
    }

    /** Whether some other page is still readable. */
    boolean hasOtherReadablePage(long page) {
        return bad.size() + (bad.contains(page) ? 0 : 1) < (size() + PAGE_BYTES - 1) / PAGE_BYTES;
    }

    void makeUnreadable(long page) {
        bad.add(page);
        damaged.add(new long[] {page * PAGE_BYTES, (page + 1) * PAGE_BYTES});
    }

    byte[] durableBytes(long position, int length) {
        return Arrays.copyOfRange(durable.bytes, (int) position, (int) Math.min(durable.size, position + length));
    }

    /** Handles a failed fsync. Pending changes are never written, and stay in the cache only if {@code kept} is set. */
    void forceFailed(long nowNs, boolean kept) {
        settle(nowNs);
        for (Change change : changes) {
            damaged.addAll(change.repaired);
            durable.grow(change.size);
        }
        changes.clear();
        if (!kept) {
            cache = durable.copy();
        }
    }

    /** Applies the changes that are durable by now. */
    private void settle(long nowNs) {
        for (Change next = changes.peek(); next != null && next.durableNs <= nowNs; next = changes.peek()) {
            changes.remove();
            apply(durable, next);
        }
    }

    private static void apply(Image image, Change change) {
        image.put(change.bytes, 0, change.position, change.bytes.length);
        image.grow(change.size);
    }

    /** Discards the changes that a process killed now would have made later. Earlier ones stay in the cache. */
    void cutAt(long nowNs) {
        settle(nowNs);
        if (changes.isEmpty() || changes.getLast().startNs <= nowNs) {
            return;
        }
        cache = durable.copy();
        for (Iterator<Change> all = changes.iterator(); all.hasNext(); ) {
            Change change = all.next();
            if (change.startNs > nowNs) {
                damaged.addAll(change.repaired);
                all.remove();
            } else {
                apply(cache, change);
                if (change.durableNs > nowNs) {
                    change.durableNs = NEVER;
                }
            }
        }
    }

    /** Returns whether a sector now holds garbage. */
    boolean losePower(long nowNs, SimRandom random, DiskOptions options) {
        cutAt(nowNs);
        boolean leftGarbage = false;
        for (Change change : changes) {
            damaged.addAll(change.repaired); // the repair may be lost
            leftGarbage |= lose(change, random, options);
        }
        changes.clear();
        cache = durable.copy();
        return leftGarbage;
    }

    /** Leaves each sector of the change old, new, zeroed or garbage. The file may have grown without its data. */
    private boolean lose(Change change, SimRandom random, DiskOptions options) {
        boolean leftGarbage = false;
        if (random.chance(0.5)) {
            durable.grow(change.size);
        }
        int written = 0;
        while (written < change.bytes.length) {
            long at = change.position + written;
            int length = (int) Math.min(change.bytes.length - written, SECTOR_BYTES - at % SECTOR_BYTES);
            int fate = random.below(options.tornSectors() ? 6 : 4);
            if (fate >= 2) {
                durable.put(change.bytes, written, at, length);
            }
            if (fate >= 4) {
                byte[] sector = new byte[SECTOR_BYTES];
                if (fate == 5) {
                    random.nextBytes(sector);
                    leftGarbage = true;
                }
                durable.put(sector, 0, at - at % SECTOR_BYTES, SECTOR_BYTES);
            }
            written += length;
        }
        return leftGarbage;
    }
}
