package dev.quorate.ensemble.net.http;

import org.jspecify.annotations.Nullable;

/** Limits the size of the request bodies that all connections of a port hold at once. Any thread may use it. */
final class BodyBudget {
    /** The usual commands are this small. They are never refused, because the limit on connections bounds them. */
    private static final int UNCOUNTED_BYTES = 4 << 10;

    private long freeBytes;

    BodyBudget(long bytes) {
        freeBytes = bytes;
    }

    /** The part of the budget that one body has. */
    final class Share {
        private long bytes;

        private Share(long bytes) {
            this.bytes = bytes;
        }

        /** May be called more than once. */
        void release() {
            synchronized (BodyBudget.this) {
                freeBytes += bytes;
                bytes = 0;
            }
        }
    }

    /** Returns null if other bodies leave too little. */
    synchronized @Nullable Share reserve(long bodyBytes) {
        long counted = bodyBytes <= UNCOUNTED_BYTES ? 0 : bodyBytes;
        if (counted > freeBytes) {
            return null;
        }
        freeBytes -= counted;
        return new Share(counted);
    }
}
