package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.io.LogExecutor;
import dev.quorate.ensemble.zab.Entry;
import java.io.IOException;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The ordered queue of disk requests from the event loop. The log thread runs one item per task and merges adjacent
 * appends into one batch (group commit). After the first error all work is dropped, because the state on disk is
 * unknown after a failed write or fsync.
 */
final class WorkQueue {
    private final LogExecutor executor;
    private final BatchAppender batches;
    private final BiConsumer<String, Exception> failure;
    private final Queue<Work> queue = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final AtomicLong queuedBytes = new AtomicLong();
    private volatile boolean appending;
    private volatile boolean failed;

    /** A queued request. */
    sealed interface Work {
        /** Returns the payload bytes that this item holds in memory. */
        long bytes();

        record Append(long generation, List<Entry> entries, long bytes) implements Work {
            Append(long generation, List<Entry> entries) {
                this(generation, entries, bytes(entries));
            }

            private static long bytes(List<Entry> entries) {
                long bytes = 0;
                for (int i = 0; i < entries.size(); i++) {
                    bytes += entries.get(i).payload().size();
                }
                return bytes;
            }
        }

        record Task(String operation, long bytes, DiskAction action) implements Work {}
    }

    /** A disk operation other than an append. */
    interface DiskAction {
        void run() throws IOException;
    }

    /** Writes {@code first} in one batch with any further appends that it takes by {@link #pollAppend}. */
    interface BatchAppender {
        void append(Work.Append first) throws IOException;
    }

    WorkQueue(LogExecutor executor, BatchAppender batches, BiConsumer<String, Exception> failure) {
        this.executor = executor;
        this.batches = batches;
        this.failure = failure;
    }

    /** Thread-safe. */
    void add(Work work) {
        queuedBytes.addAndGet(work.bytes());
        queue.add(work);
        if (scheduled.compareAndSet(false, true)) {
            executor.execute(this::step);
        }
    }

    /** Runs an action beside the queue, which does not wait for it. Only the log thread calls this. */
    void addAside(String operation, DiskAction action) {
        executor.executeAside(() -> {
            if (!failed) {
                execute(new Work.Task(operation, 0, action));
            }
        });
    }

    /** Returns true if no payload is queued and no append is running. Thread-safe. */
    boolean hasNoPendingAppends() {
        return queuedBytes.get() == 0 && !appending;
    }

    /** Returns the queued payload bytes, excluding the running item. Thread-safe. */
    long queuedBytes() {
        return queuedBytes.get();
    }

    /** Removes and returns the head of the queue if it is an append of this generation. */
    Work.@Nullable Append pollAppend(long generation) {
        if (!(queue.peek() instanceof Work.Append append) || append.generation != generation) {
            return null;
        }
        queue.remove();
        queuedBytes.addAndGet(-append.bytes);
        return append;
    }

    private void step() {
        Work work = queue.poll();
        appending = work instanceof Work.Append; // set before its bytes leave the count
        if (work != null) {
            queuedBytes.addAndGet(-work.bytes());
        }
        if (work != null && !failed) {
            execute(work);
        }
        appending = false;
        scheduled.set(false);
        if (!queue.isEmpty() && scheduled.compareAndSet(false, true)) {
            executor.execute(this::step);
        }
    }

    private void execute(Work work) {
        try {
            switch (work) {
                case Work.Append append -> batches.append(append);
                case Work.Task task -> task.action.run();
            }
        } catch (IOException | RuntimeException e) {
            failed = true;
            failure.accept(work instanceof Work.Task task ? task.operation : "append to the log", e);
        }
    }
}
