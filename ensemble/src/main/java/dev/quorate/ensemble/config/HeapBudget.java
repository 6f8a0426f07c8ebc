package dev.quorate.ensemble.config;

/**
 * Limits the share of the heap for each structure that grows with client load. A quarter is for the tree. A second
 * quarter is for watches or, on a member that receives a snapshot, for the second tree. Each queue may use a sixteenth.
 */
public final class HeapBudget {
    static final int TREE_DIVISOR = 4;
    static final int WATCHES_DIVISOR = 4;
    static final int QUEUE_DIVISOR = 16;

    private HeapBudget() {}

    /** Returns the size of a queue or buffer: {@code wantedBytes}, or less if the heap is small. */
    public static long queueBytes(long wantedBytes) {
        return Math.min(wantedBytes, shareBytes(QUEUE_DIVISOR));
    }

    static long shareBytes(int divisor) {
        return Runtime.getRuntime().maxMemory() / divisor;
    }
}
