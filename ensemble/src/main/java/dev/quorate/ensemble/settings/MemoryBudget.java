package dev.quorate.ensemble.settings;

import dev.quorate.ensemble.tree.model.FeatureLevel;

/**
 * Divides a member's memory. The heap, and the default of every limit that grows with client load, are derived here from
 * the container's memory limit. If the administrator chose the heap, they are derived from that.
 *
 * <p>The tree gets the heap that is left when the watches and all queues are at their limits.
 *
 * @param containerBytes the memory limit from which the heap is derived, or 0 if the heap was given
 * @param heapBytes the maximum heap
 * @param maxRequestBytes the largest request, {@code jute.maxbuffer}
 */
public record MemoryBudget(long containerBytes, long heapBytes, int maxRequestBytes) {
    /** The heap of releases 0.1.0 and 0.2.0, as a share of the container. No container gets less. */
    public static final int BASE_HEAP_PERCENT = 45;

    /** The system property in which the image's launcher passes {@link #containerBytes}. */
    public static final String CONTAINER_PROPERTY = "quorate.containerBytes";

    public static final int MIN_HEAP_MIB = 16;

    private static final long MIB = 1 << 20;
    /** Holds the Base64 of the largest transaction. */
    private static final long MAX_MIGRATION_BODY_BYTES = 96 * MIB;

    private static final int DEFAULT_REQUEST_BYTES = 1 << 20;

    /** Classes, compiled code, the compilers' arenas and thread stacks. */
    private static final long JVM_BYTES = 100 * MIB;
    /** The collector's tables and the sockets that are not full take this part of the container. */
    private static final int OVERHEAD_DIVISOR = 24;
    /** The buffers of the log, the snapshots and idle sockets. */
    private static final long FIXED_BUFFER_BYTES = 8 * MIB;

    /** G1 needs the rest of the heap to collect without long pauses. */
    private static final int LIVE_HEAP_PERCENT = 85;
    /** The objects of an empty member, and its connections. */
    private static final long FIXED_HEAP_BYTES = MIN_HEAP_MIB * MIB;
    /** Every queue can exceed its limit by one request. */
    private static final int REQUEST_COPIES = 8;
    /** Three for unanswered requests, one each for the log's tail and its write queue, and two for a snapshot. */
    private static final int HEAP_QUEUES = 7;

    /** Returns the budget of a member that sizes its own heap in a container with this memory limit. */
    public static MemoryBudget ofContainer(long limitBytes) {
        var base = new MemoryBudget(limitBytes, 0, DEFAULT_REQUEST_BYTES);
        long heapBytes = limitBytes - JVM_BYTES - limitBytes / OVERHEAD_DIVISOR - base.bufferBytes();
        return new MemoryBudget(limitBytes, Math.max(heapBytes, base.baseHeapBytes()), DEFAULT_REQUEST_BYTES);
    }

    public static MemoryBudget ofHeap(long heapBytes) {
        return new MemoryBudget(0, heapBytes, DEFAULT_REQUEST_BYTES);
    }

    /** Returns the budget of the running JVM. */
    public static MemoryBudget ofProcess() {
        return new MemoryBudget(
                Long.getLong(CONTAINER_PROPERTY, 0), Runtime.getRuntime().maxMemory(), DEFAULT_REQUEST_BYTES);
    }

    public MemoryBudget withMaxRequestBytes(int bytes) {
        return new MemoryBudget(containerBytes, heapBytes, bytes);
    }

    /** Returns the smallest round memory limit, such as 768 MiB or 3 GiB, that holds this tree at feature level 3. */
    public static long containerBytesFor(long treeBytes) {
        long limitBytes = 256 * MIB;
        while (ofContainer(limitBytes).treeBytes(FeatureLevel.THREE) < treeBytes) {
            limitBytes += Math.max(256 * MIB, Long.highestOneBit(limitBytes) / 4);
        }
        return limitBytes;
    }

    /** Returns the tree's size limit. Below feature level 3 it is that of release 0.2.0, so that a rollback fits. */
    public long treeBytes(int featureLevel) {
        long quarterBytes = baseHeapBytes() / 4;
        if (featureLevel < FeatureLevel.THREE) {
            return quarterBytes;
        }
        long restoredWatchBytes = watchBytes() + watchBytes() / 4;
        long otherBytes = FIXED_HEAP_BYTES
                + REQUEST_COPIES * (long) maxRequestBytes
                + HEAP_QUEUES * queueBytes()
                + restoredWatchBytes;
        return Math.max(quarterBytes, heapBytes * LIVE_HEAP_PERCENT / 100 - otherBytes);
    }

    /** Returns the limit for the watches of all sessions. */
    public long watchBytes() {
        return baseHeapBytes() / 4;
    }

    public long sessionWatchBytes() {
        return Math.max(16 * MIB, watchBytes() / 2);
    }

    /** Returns the limit for each queue of requests or transactions. */
    public long queueBytes() {
        return Math.clamp(baseHeapBytes() / 44, Math.min(4 * MIB, baseHeapBytes() / 16), 64 * MIB);
    }

    /** Returns the limit for the log's write queue, and for its tail in memory. */
    public long logBytes() {
        return Math.min(queueBytes(), 32 * MIB);
    }

    /** Returns the limit for the znodes that a snapshot has to keep because they change before their turn. */
    public long snapshotBufferBytes() {
        return 2 * Math.max(queueBytes(), Math.min(2L * maxRequestBytes, baseHeapBytes() / 32));
    }

    /** Returns the memory outside the heap for replies, partly received requests, and one peer that does not read. */
    public long bufferBytes() {
        return FIXED_BUFFER_BYTES + unreadBytes(0) + partialRequestBytes() + peerQueueBytes(queueBytes());
    }

    /** Returns the limit for replies that clients have not read, also in full sockets. It admits the largest child list or znode. */
    public long unreadBytes(int maxReplyBytes) {
        return Math.clamp(Math.max(3 * queueBytes(), Math.max(maxReplyBytes, maxRequestBytes)), 32 * MIB, 128 * MIB);
    }

    /** Returns the largest multiRead of ClickHouse. It is on the heap only briefly, so nothing is reserved for it. */
    public int multiReadBytes() {
        return (int) Math.clamp(heapBytes / 24, Math.min(16 * MIB, heapBytes / 16), 64 * MIB);
    }

    /** Returns the limit for large requests that have arrived in part. */
    public long partialRequestBytes() {
        return Math.max(16 * MIB, queueBytes());
    }

    /**
     * Returns the limit for one peer's send queue. After a leader change it takes all unanswered writes at once.
     *
     * @param outstandingBytes the limit for unanswered requests
     */
    public long peerQueueBytes(long outstandingBytes) {
        long neededBytes = 4 * Math.max(Math.max(queueBytes(), outstandingBytes), maxRequestBytes);
        return Math.min(neededBytes, baseHeapBytes() / 4);
    }

    /** Returns the limit for one peer's messages that wait for the event loop. */
    public long peerInputBytes() {
        return Math.min(16 * MIB, baseHeapBytes() / 32);
    }

    /** Returns the limit for the answer to a four-letter word, which exists as a list, as text and as bytes at once. */
    public long listingBytes() {
        return baseHeapBytes() / 32;
    }

    /**
     * Returns the limit for the body of a migration step, which takes up to nine times its size until it is applied.
     * Where the heap allows, it admits the largest znode.
     */
    public int migrationBodyBytes() {
        long usableBytes = Math.max(0, heapBytes - FIXED_HEAP_BYTES);
        long largestZnodeBytes = Math.min(usableBytes / 12, 3L * maxRequestBytes / 2);
        return (int) Math.min(Math.max(usableBytes / 32, largestZnodeBytes), MAX_MIGRATION_BODY_BYTES);
    }

    /** Returns whether the heap holds an empty member and its requests. Some collectors report less than {@code -Xmx}. */
    public boolean hasMinimumHeap() {
        return heapBytes >= (MIN_HEAP_MIB - 1) * MIB;
    }

    /** Returns the heap that release 0.2.0 has in the same place. */
    private long baseHeapBytes() {
        return containerBytes == 0 ? heapBytes : containerBytes * BASE_HEAP_PERCENT / 100;
    }
}
