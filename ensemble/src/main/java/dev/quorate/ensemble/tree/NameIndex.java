package dev.quorate.ensemble.tree;

import dev.quorate.ensemble.tree.model.Hash;
import java.util.Arrays;

/**
 * A hash index from (parent id, name) to znode id. It is sharded into many small open-addressed tables that each grow
 * by half on their own, so no resize takes long. A slot holds 32 bits of the hash and the znode id plus one; 0 marks an
 * empty slot.
 */
final class NameIndex {
    private static final int SHARDS = 1024;
    /** Larger groups lengthen the probe sequences by more than they save. */
    private static final int GROUP_BITS = 2;

    private static final int INITIAL_CAPACITY = 8;
    /** Shared by all empty shards, because most trees are small. */
    private static final long[] EMPTY = new long[1];

    private final long[][] tables = new long[SHARDS][];
    private final int[] sizes = new int[SHARDS];

    /** The shards from this one on are lists that {@link #append} has filled. */
    private int firstList = SHARDS;

    NameIndex() {
        Arrays.fill(tables, EMPTY);
    }

    /**
     * Returns the hash key for a parent id and a name. Names that differ only in their last two bits, such as
     * consecutive sequence numbers, get neighboring slots. In a large tree they then share one cache miss.
     */
    static long key(int parent, byte[] bytes, int from, int to) {
        if (from == to) {
            return Hash.strong(parent, bytes, from, to);
        }
        long last = bytes[to - 1] & 0xFF;
        long group = Hash.strong(((1 + (last >>> GROUP_BITS)) << 32) | parent, bytes, from, to - 1);
        return group ^ ((last & ((1 << GROUP_BITS) - 1)) << 32);
    }

    /** Returns the first slot to probe for a key. Continue with {@link #next}. */
    static int first(long[] table, long key) {
        return home(table, (int) (key >>> 32));
    }

    static int next(long[] table, int slot) {
        return slot + 1 == table.length ? 0 : slot + 1;
    }

    /** Returns the znode id in the slot if its hash matches the key, -1 if it differs, and -2 if the slot is empty. */
    static int candidate(long[] table, int slot, long key) {
        long entry = table[slot];
        if (entry == 0) {
            return -2;
        }
        return entry >>> 32 == key >>> 32 ? (int) entry - 1 : -1;
    }

    long[] table(long key) {
        return tables[shard(key)];
    }

    void add(long key, int id) {
        int shard = shard(key);
        long[] table = tables[shard];
        if ((sizes[shard] + 1) * 4L > table.length * 3L) {
            table = rehash(table, table.length + table.length / 2);
            tables[shard] = table;
        }
        put(table, entry(key, id));
        sizes[shard]++;
    }

    /**
     * Adds a znode of a snapshot. In a large tree each {@link #add} misses the CPU's caches, but one shard fits them.
     * No other method may be called until {@link #hashAppended} returns true.
     */
    void append(long key, int id) {
        int shard = shard(key);
        int size = sizes[shard]++;
        if (size == 0 || size == tables[shard].length) {
            tables[shard] = Arrays.copyOf(tables[shard], Math.max(INITIAL_CAPACITY, size + size / 2));
        }
        tables[shard][size] = entry(key, id);
        firstList = 0;
    }

    /** Turns lists into tables until about {@code atMost} znodes are done. Returns true if none is left. */
    boolean hashAppended(int atMost) {
        for (long done = 0; firstList < SHARDS && done < atMost; firstList++) {
            int size = sizes[firstList];
            if (size > 0) {
                tables[firstList] = rehash(tables[firstList], size + size / 2);
            }
            done += size;
        }
        return firstList == SHARDS;
    }

    private static long entry(long key, int id) {
        return ((key >>> 32) << 32) | (id + 1);
    }

    void remove(long key, int id) {
        int shard = shard(key);
        long[] table = tables[shard];
        long entry = entry(key, id);
        int slot = first(table, key);
        while (table[slot] != entry) {
            if (table[slot] == 0) {
                throw new IllegalStateException("Znode " + id + " is not in the index");
            }
            slot = next(table, slot);
        }
        deleteSlot(table, slot);
        sizes[shard]--;
    }

    /** Empties a slot and shifts back the entries that were displaced past it. */
    private static void deleteSlot(long[] table, int emptied) {
        int hole = emptied;
        int slot = next(table, hole);
        while (table[slot] != 0) {
            int home = home(table, (int) (table[slot] >>> 32));
            boolean reachable = hole <= slot ? (home > hole && home <= slot) : home > hole || home <= slot;
            if (!reachable) {
                table[hole] = table[slot];
                hole = slot;
            }
            slot = next(table, slot);
        }
        table[hole] = 0;
    }

    private static long[] rehash(long[] table, int capacity) {
        long[] larger = new long[Math.max(INITIAL_CAPACITY, capacity)];
        for (long entry : table) {
            if (entry != 0) {
                put(larger, entry);
            }
        }
        return larger;
    }

    private static void put(long[] table, long entry) {
        int slot = home(table, (int) (entry >>> 32));
        while (table[slot] != 0) {
            slot = next(table, slot);
        }
        table[slot] = entry;
    }

    private static int home(long[] table, int tag) {
        return (int) (((tag & 0xFFFFFFFFL) * table.length) >>> 32);
    }

    private static int shard(long key) {
        return (int) key & (SHARDS - 1);
    }
}
