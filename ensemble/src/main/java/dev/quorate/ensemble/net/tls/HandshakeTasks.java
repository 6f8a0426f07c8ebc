package dev.quorate.ensemble.net.tls;

import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.socket.DuplexChannel;
import io.netty.handler.ssl.SslHandler;
import java.util.concurrent.Executor;

/**
 * Runs the computations of one handshake on the shared threads, and skips those of an abandoned one.
 *
 * <p>Handshakes that have begun go first, and then the newest. In the order of arrival, a long queue would serve only
 * clients that are about to give up, and never one whose patience is shorter than the queue.
 */
final class HandshakeTasks implements Executor {
    /** An element of the threads' priority queue. */
    record Task(boolean hasBegun, long handshakeStartNs, Runnable work) implements Runnable, Comparable<Task> {
        @Override
        public void run() {
            work.run();
        }

        @Override
        public int compareTo(Task other) {
            if (hasBegun != other.hasBegun) {
                return hasBegun ? -1 : 1;
            }
            int oldestFirst = Long.signum(handshakeStartNs - other.handshakeStartNs);
            return hasBegun ? oldestFirst : -oldestFirst;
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
        threads.execute(new Task(!isFirst, startNs, () -> run(work, isFirst)));
    }

    /** Returns how long the handshake has waited for this member. */
    synchronized long busyMs() {
        return (busyNs + (unfinished > 0 ? System.nanoTime() - busySinceNs : 0)) / 1_000_000;
    }

    private void run(Runnable work, boolean isFirst) {
        try {
            // A party that has half-closed before the first answer cannot complete the handshake.
            if (isFirst && channel instanceof DuplexChannel duplex && duplex.isInputShutdown()) {
                closeWithoutAlert();
            } else if (channel.isOpen()) {
                work.run();
            }
        } finally {
            onFinished();
        }
    }

    /** Bypasses the TLS handler, which would wait for the skipped task to send its alert, and log a warning. */
    @SuppressWarnings("FutureReturnValueIgnored") // nothing waits for the close to complete
    private void closeWithoutAlert() {
        ChannelHandlerContext tls = channel.pipeline().context(SslHandler.class);
        if (tls != null) {
            tls.close();
        }
    }

    private synchronized void onFinished() {
        if (--unfinished == 0) {
            busyNs += System.nanoTime() - busySinceNs;
        }
    }
}
