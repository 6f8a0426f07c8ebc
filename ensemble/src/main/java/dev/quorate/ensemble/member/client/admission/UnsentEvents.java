package dev.quorate.ensemble.member.client.admission;

import dev.quorate.ensemble.tree.model.WatchEvent;
import java.util.ArrayDeque;
import org.jspecify.annotations.Nullable;

/** The watch events that wait for the sockets of their clients. All watchers of a change share one copy of its event. */
final class UnsentEvents {
    /** The objects of an event, without the characters of its path. */
    private static final int EVENT_BYTES = 96;

    /** A watcher's references to an event. */
    private static final int REFERENCE_BYTES = 12;

    private static final class Shared {
        final WatchEvent event;
        int watchers;

        Shared(WatchEvent event) {
            this.event = event;
        }

        boolean isSameChange(WatchEvent other) {
            return event.zxid() == other.zxid()
                    && event.type() == other.type()
                    && event.path().equals(other.path());
        }
    }

    /** The events of one connection. */
    final class Queue {
        private ArrayDeque<Shared> events = new ArrayDeque<>(0);

        /** What they would take if none was shared. The loop reads this without the lock. */
        private volatile long bytes;

        void add(WatchEvent event) {
            // The tree fires a change for all its watchers before the next one.
            if (latest == null || !latest.isSameChange(event)) {
                latest = new Shared(event);
            }
            events.add(latest);
            bytes = bytes() + sizeOf(event);
            totalBytes += REFERENCE_BYTES + (latest.watchers++ == 0 ? sizeOf(event) : 0);
        }

        /** Removes the oldest event, or returns null. Its session id may be that of another watcher. */
        @Nullable
        WatchEvent poll() {
            Shared next = events.poll();
            if (next == null) {
                return null;
            }
            if (events.isEmpty()) {
                events = new ArrayDeque<>(0); // a deque never shrinks
            }
            bytes = bytes() - sizeOf(next.event);
            totalBytes -= REFERENCE_BYTES + (--next.watchers == 0 ? sizeOf(next.event) : 0);
            return next.event;
        }

        long bytes() {
            return bytes;
        }

        void clear() {
            while (!events.isEmpty()) {
                poll();
            }
        }
    }

    private @Nullable Shared latest;
    private long totalBytes;

    static int sizeOf(WatchEvent event) {
        return EVENT_BYTES + event.path().length();
    }

    Queue open() {
        return new Queue();
    }

    long totalBytes() {
        return totalBytes;
    }
}
