package dev.quorate.ensemble.tree;

import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.BitSet;

/**
 * Stores all znodes by integer id, with their parent and sibling links and the name index. The ids of deleted znodes
 * are reused. The arrays grow in fixed-size pages. A tree that was once large keeps its high ids, so the number of
 * znodes does not bound them. After a snapshot is loaded, only the pages that hold a znode are allocated.
 */
final class ZnodeTable {
    static final int NONE = -1;
    static final int ROOT = 0;
    static final int PAGE_BITS = 11;
    static final int PAGE_SIZE = 1 << PAGE_BITS;

    private static final int LINKS = 4;
    private static final int PARENT = 0;
    private static final int FIRST = 1;
    private static final int NEXT = 2;
    private static final int PREVIOUS = 3;

    private final NameIndex index = new NameIndex();
    private byte[][][] nodes = new byte[16][][];
    private int[][] links = new int[16][];
    private int limit;
    private int free = NONE;
    private final BitSet unallocatedPages = new BitSet();
    private int count;

    int count() {
        return count;
    }

    /** Returns an exclusive upper bound on the ids in use. */
    int limit() {
        return limit;
    }

    /** Returns the packed znode, or null if the id is unused. */
    @SuppressWarnings("NullAway") // an unused slot is null; callers that can encounter one check first
    byte[] node(int id) {
        return nodes[id >>> PAGE_BITS][id & (PAGE_SIZE - 1)];
    }

    boolean exists(int id) {
        int at = id >>> PAGE_BITS;
        byte[][] page = at < nodes.length ? nodes[at] : null;
        return page != null && page[id & (PAGE_SIZE - 1)] != null;
    }

    /** Returns the id after one below {@link #limit}, skipping the rest of its page if that is not allocated. */
    int idAfter(int id) {
        return nodes[id >>> PAGE_BITS] == null ? (id | (PAGE_SIZE - 1)) + 1 : id + 1;
    }

    /** Replaces the packed znode. The name must not change. */
    void set(int id, byte[] node) {
        nodes[id >>> PAGE_BITS][id & (PAGE_SIZE - 1)] = node;
    }

    int parent(int id) {
        return link(id, PARENT);
    }

    int firstChild(int id) {
        return link(id, FIRST);
    }

    int nextSibling(int id) {
        return link(id, NEXT);
    }

    /** Returns the next znode of a depth-first walk that started at {@code top}, or {@link #NONE}. */
    int nextInSubtree(int id, int top) {
        int next = firstChild(id);
        for (int at = id; next == NONE && at != top; at = parent(at)) {
            next = nextSibling(at);
        }
        return next;
    }

    /** Returns the id of the znode at a path, or {@link #NONE}. */
    int find(String path) {
        byte[] bytes = path.getBytes(StandardCharsets.UTF_8);
        return find(bytes, bytes.length);
    }

    /**
     * Returns the id of the znode at a path, or {@link #NONE}. An empty path means the root, as in ZooKeeper.
     *
     * @param end the length of the path in bytes
     */
    int find(byte[] path, int end) {
        if (end == 0 || (end == 1 && path[0] == '/')) {
            return ROOT;
        }
        if (path[0] != '/') {
            return NONE;
        }
        int id = ROOT;
        int from = 1;
        while (from <= end) {
            int to = from;
            while (to < end && path[to] != '/') {
                to++;
            }
            id = child(id, path, from, to);
            if (id == NONE) {
                return NONE;
            }
            from = to + 1;
        }
        return id;
    }

    /** Returns the id of the named child, or {@link #NONE}. */
    int child(int parent, byte[] path, int from, int to) {
        long key = NameIndex.key(parent, path, from, to);
        long[] table = index.table(key);
        int slot = NameIndex.first(table, key);
        while (true) {
            int id = NameIndex.candidate(table, slot, key);
            if (id == -2) {
                return NONE;
            }
            if (id >= 0 && link(id, PARENT) == parent && Znode.hasName(node(id), path, from, to)) {
                return id;
            }
            slot = NameIndex.next(table, slot);
        }
    }

    /** Adds a znode and returns its id. The root's parent is {@link #NONE}. */
    int add(int parent, byte[] node) {
        if (free == NONE && !unallocatedPages.isEmpty()) {
            int page = unallocatedPages.nextSetBit(0);
            unallocatedPages.clear(page);
            releasePage(page);
        }
        int id = free;
        if (id == NONE) {
            id = limit;
            reserve(id);
        } else {
            free = link(id, NEXT);
        }
        place(id, parent, node);
        return id;
    }

    /** Inserts a znode under a given unused id. */
    void place(int id, int parent, byte[] node) {
        insert(id, parent, node);
        if (parent != NONE) {
            index.add(key(parent, node), id);
        }
    }

    /** Like {@link #place}, for a snapshot. No znode may be found or changed until {@link #indexLoaded} returns true. */
    void load(int id, int parent, byte[] node) {
        insert(id, parent, node);
        if (parent != NONE) {
            index.append(key(parent, node), id);
        }
    }

    /** Indexes about {@code atMost} of the loaded znodes, and returns true if none is left. */
    boolean indexLoaded(int atMost) {
        return index.hashAppended(atMost);
    }

    private void insert(int id, int parent, byte[] node) {
        reserve(id);
        set(id, node);
        count++;
        setLink(id, PARENT, parent);
        setLink(id, PREVIOUS, NONE);
        setLink(id, NEXT, NONE);
        if (parent == NONE) {
            return;
        }
        reserve(parent);
        int next = link(parent, FIRST);
        setLink(id, NEXT, next);
        if (next != NONE) {
            setLink(next, PREVIOUS, id);
        }
        setLink(parent, FIRST, id);
    }

    private static long key(int parent, byte[] node) {
        int at = Znode.nameAt(node);
        return NameIndex.key(parent, node, at, at + Znode.nameLength(node));
    }

    /** Removes a znode, which must have no children. */
    void remove(int id) {
        byte[] node = node(id);
        int parent = link(id, PARENT);
        index.remove(key(parent, node), id);
        int next = link(id, NEXT);
        int previous = link(id, PREVIOUS);
        if (next != NONE) {
            setLink(next, PREVIOUS, previous);
        }
        if (previous != NONE) {
            setLink(previous, NEXT, next);
        } else {
            setLink(parent, FIRST, next);
        }
        nodes[id >>> PAGE_BITS][id & (PAGE_SIZE - 1)] = null;
        count--;
        release(id);
    }

    /** Takes the most recently freed id off the free list, so that its znode can be placed again. */
    void reclaim(int id) {
        if (free != id) {
            throw new IllegalStateException("Znode " + id + " was not the last one removed");
        }
        free = link(id, NEXT);
    }

    /**
     * Rebuilds the free list after the last {@link #load} of a snapshot. Empty pages are not allocated until they are
     * needed.
     */
    void releaseUnused() {
        free = NONE;
        unallocatedPages.clear();
        for (int page = (limit - 1) >>> PAGE_BITS; page >= 0; page--) {
            if (links[page] == null) {
                unallocatedPages.set(page);
            } else {
                releasePage(page);
            }
        }
    }

    private void releasePage(int page) {
        int from = page << PAGE_BITS;
        for (int id = Math.min(limit, from + PAGE_SIZE) - 1; id >= from; id--) {
            reserve(id);
            if (!exists(id)) {
                release(id);
            }
        }
    }

    String path(int id) {
        if (id == ROOT) {
            return ZnodePaths.ROOT;
        }
        int length = 0;
        for (int at = id; at != ROOT; at = parent(at)) {
            length += 1 + Znode.nameLength(node(at));
        }
        byte[] path = new byte[length];
        int end = length;
        for (int at = id; at != ROOT; at = parent(at)) {
            byte[] node = node(at);
            int name = Znode.nameLength(node);
            end -= name;
            System.arraycopy(node, Znode.nameAt(node), path, end, name);
            path[--end] = '/';
        }
        return new String(path, StandardCharsets.UTF_8);
    }

    private void release(int id) {
        setLink(id, FIRST, NONE);
        setLink(id, NEXT, free);
        free = id;
    }

    private void reserve(int id) {
        int page = id >>> PAGE_BITS;
        if (page >= links.length || links[page] == null) {
            allocatePage(page);
        }
        limit = Math.max(limit, id + 1);
    }

    private void allocatePage(int page) {
        if (page >= links.length) {
            int pages = Math.max(page + 1, links.length * 2);
            nodes = Arrays.copyOf(nodes, pages);
            links = Arrays.copyOf(links, pages);
        }
        nodes[page] = new byte[PAGE_SIZE][];
        links[page] = new int[PAGE_SIZE * LINKS];
        Arrays.fill(links[page], NONE);
    }

    private int link(int id, int which) {
        return links[id >>> PAGE_BITS][(id & (PAGE_SIZE - 1)) * LINKS + which];
    }

    private void setLink(int id, int which, int to) {
        links[id >>> PAGE_BITS][(id & (PAGE_SIZE - 1)) * LINKS + which] = to;
    }
}
