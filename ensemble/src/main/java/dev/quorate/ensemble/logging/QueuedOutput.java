package dev.quorate.ensemble.logging;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.time.Duration;
import java.util.function.LongConsumer;

/**
 * An output whose writers never block: its own thread passes the bytes on. A write that does not fit into the queue is
 * dropped as a whole, and its lines are counted. Thread-safe.
 */
final class QueuedOutput extends OutputStream {
    static final int MAX_QUEUED_BYTES = 1 << 20;

    private final OutputStream target;
    private final LongConsumer onResumed;
    private final Object lock = new Object();
    private ByteArrayOutputStream queue = new ByteArrayOutputStream();
    private boolean writing;
    private long droppedLines;
    private long reportedLines;

    private QueuedOutput(OutputStream target, LongConsumer onResumed) {
        this.target = target;
        this.onResumed = onResumed;
    }

    /**
     * @param target may block or fail
     * @param onResumed receives the number of newly dropped lines, once the target accepts bytes again
     */
    static QueuedOutput start(String threadName, OutputStream target, LongConsumer onResumed) {
        var output = new QueuedOutput(target, onResumed);
        Thread.ofPlatform().name(threadName).daemon().start(output::writeForever);
        return output;
    }

    @Override
    public void write(int value) {
        write(new byte[] {(byte) value}, 0, 1);
    }

    @Override
    public void write(byte[] bytes, int offset, int length) {
        synchronized (lock) {
            if (queue.size() >= MAX_QUEUED_BYTES) {
                droppedLines += countLines(bytes, offset, length);
            } else {
                queue.write(bytes, offset, length);
                lock.notifyAll();
            }
        }
    }

    long droppedLines() {
        synchronized (lock) {
            return droppedLines;
        }
    }

    /** Waits until the queue is written, or the limit has passed. */
    void drain(Duration limit) throws InterruptedException {
        long untilNs = System.nanoTime() + limit.toNanos();
        synchronized (lock) {
            while ((writing || queue.size() > 0) && untilNs - System.nanoTime() > 0) {
                lock.wait(Math.max(1, (untilNs - System.nanoTime()) / 1_000_000));
            }
        }
    }

    private void writeForever() {
        try {
            while (true) {
                writeBatch(take());
            }
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    private byte[] take() throws InterruptedException {
        synchronized (lock) {
            writing = false;
            lock.notifyAll();
            while (queue.size() == 0) {
                lock.wait();
            }
            writing = true;
            byte[] batch = queue.toByteArray();
            queue = new ByteArrayOutputStream();
            return batch;
        }
    }

    private void writeBatch(byte[] batch) {
        try {
            target.write(batch);
        } catch (IOException failed) {
            synchronized (lock) {
                droppedLines += countLines(batch, 0, batch.length);
            }
            return;
        }
        long unreported;
        synchronized (lock) {
            // The report is a log line too, and must not be dropped in turn.
            unreported = queue.size() < MAX_QUEUED_BYTES ? droppedLines - reportedLines : 0;
            reportedLines += unreported;
        }
        if (unreported > 0) {
            onResumed.accept(unreported);
        }
    }

    private static int countLines(byte[] bytes, int offset, int length) {
        int lines = 0;
        for (int i = offset; i < offset + length; i++) {
            lines += bytes[i] == '\n' ? 1 : 0;
        }
        return lines;
    }
}
