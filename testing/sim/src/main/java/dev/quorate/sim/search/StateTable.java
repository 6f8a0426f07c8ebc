package dev.quorate.sim.search;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The visited states in the order of their discovery, each with the state that it was reached from. It stores and compares
 * whole states, so a collision of hashes cannot hide one.
 */
final class StateTable {
    static final int NO_PARENT = -1;

    private static final int PAGE_STATES = 1 << 14;

    private final int width;
    /** Each row holds the cells of a state, and then the index of its parent. */
    private final List<int[]> pages = new ArrayList<>();
    /** Open addressing. A slot holds a state's hash above its index plus 1, or 0 if it is free. */
    private long[] slots = new long[PAGE_STATES];

    private int size;

    /** @param width the number of cells in a state */
    StateTable(int width) {
        this.width = width;
    }

    int size() {
        return size;
    }

    int[] get(int index) {
        return Arrays.copyOfRange(page(index), offset(index), offset(index) + width);
    }

    int parent(int index) {
        return page(index)[offset(index) + width];
    }

    /** Adds a state unless it was visited before. */
    void add(int[] cells, int parent) {
        int hash = hash(cells);
        int slot = hash & (slots.length - 1);
        for (; slots[slot] != 0; slot = (slot + 1) & (slots.length - 1)) {
            if ((int) (slots[slot] >>> 32) == hash && holds((int) slots[slot] - 1, cells)) {
                return;
            }
        }
        if (size % PAGE_STATES == 0) {
            pages.add(new int[PAGE_STATES * (width + 1)]);
        }
        System.arraycopy(cells, 0, page(size), offset(size), width);
        page(size)[offset(size) + width] = parent;
        size++;
        slots[slot] = (long) hash << 32 | size;
        if (size > slots.length / 4 * 3) {
            grow();
        }
    }

    private boolean holds(int index, int[] cells) {
        return Arrays.equals(page(index), offset(index), offset(index) + width, cells, 0, width);
    }

    private void grow() {
        long[] larger = new long[2 * slots.length];
        for (long used : slots) {
            if (used != 0) {
                int slot = (int) (used >>> 32) & (larger.length - 1);
                while (larger[slot] != 0) {
                    slot = (slot + 1) & (larger.length - 1);
                }
                larger[slot] = used;
            }
        }
        slots = larger;
    }

    private int[] page(int index) {
        return pages.get(index / PAGE_STATES);
    }

    private int offset(int index) {
        return index % PAGE_STATES * (width + 1);
    }

    private static int hash(int[] cells) {
        long hash = 0;
        for (int cell : cells) {
            hash = (Long.rotateLeft(hash, 29) ^ cell) * 0x9E3779B97F4A7C15L;
        }
        return (int) (hash >>> 32);
    }
}
