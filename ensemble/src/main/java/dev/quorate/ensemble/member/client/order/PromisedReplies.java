package dev.quorate.ensemble.member.client.order;

import dev.quorate.ensemble.member.port.ClientConnection;

/**
 * Bounds the replies that cannot wait for memory. A read must be answered before its session's next write is applied, so
 * submitting that write promises the memory for the reply.
 */
public final class PromisedReplies {
    private static final long ALWAYS_BYTES = 4 << 10;
    private static final long MAX_CLIENT_BYTES = 1 << 20;
    private static final long MAX_TOTAL_BYTES = 8 << 20;

    private long totalBytes;

    void add(long bytes) {
        totalBytes += bytes;
    }

    /**
     * @param replyBytes the estimated replies to the client's unanswered reads
     * @param promisedBytes the part of them that is promised already
     */
    boolean admitsWrite(long replyBytes, long promisedBytes, ClientConnection client) {
        return replyBytes <= ALWAYS_BYTES
                || (replyBytes <= MAX_CLIENT_BYTES
                        && totalBytes + replyBytes - promisedBytes <= MAX_TOTAL_BYTES
                        && !client.isOutputScarce());
    }
}
