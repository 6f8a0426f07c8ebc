package dev.quorate.ensemble.net.tls;

import io.netty.channel.Channel;
import io.netty.channel.socket.DuplexChannel;
import java.util.concurrent.Executor;

/**
 * Runs the computations of one handshake on the shared threads. The oldest handshake goes first, and an abandoned one is
 * skipped. Otherwise a crowd would keep the threads busy with handshakes of which none completes in time.
 */
final class HandshakeTasks implements Executor {
    /** An element of the threads' priority queue. */
    record Task(long handshakeStartNs, Runnable work) implements Runnable, Comparable<Task> {
        @Override
        public void run() {
            work.run();
        }

        @Override
        public int compareTo(Task other) {
            return Long.signum(handshakeStartNs - other.handshakeStartNs);
        }
    }

    private final Executor threads;
    private final Channel channel;
    private final long startNs = System.nanoTime();

    // This object's monitor guards the rest.
    private int unfinished;
    private long busySinceNs;
    private long busyNs;

    HandshakeTasks(Executor threads, Channel channel) {
        this.threads = threads;
        this.channel = channel;
    }

    @Override
    public synchronized void execute(Runnable work) {
        boolean isFirst = unfinished == 0 && busyNs == 0;
        if (unfinished++ == 0) {
            busySinceNs = System.nanoTime();
        }
        threads.execute(new Task(startNs, () -> run(work, isFirst)));
    }

    /** Returns how long the handshake has waited for this member. */
    synchronized long busyMs() {
        return (busyNs + (unfinished > 0 ? System.nanoTime() - busySinceNs : 0)) / 1_000_000;
    }

    @SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the close to complete
    private void run(Runnable work, boolean isFirst) {
        try {
            // A party that has half-closed before the first answer cannot complete the handshake.
            if (isFirst && channel instanceof DuplexChannel duplex && duplex.isInputShutdown()) {
                channel.close();
            } else if (channel.isOpen()) {
                work.run();
            }
        } finally {
            onFinished();
        }
    }

    private synchronized void onFinished() {
        if (--unfinished == 0) {
            busyNs += System.nanoTime() - busySinceNs;
        }
    }
}
