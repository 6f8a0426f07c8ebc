package dev.quorate.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.locks.LockSupport;
import java.util.function.IntPredicate;

/**
 * A TCP proxy that imitates a network between zones. It listens on {@link #HOST}, forwards to the same port of
 * 127.0.0.1, and delays the data in each direction. Only Linux has that second loopback address by default.
 *
 * <p>It also connects from {@link #HOST}. Members tell each other the remote addresses of their links, and would
 * otherwise learn a way around it.
 */
public final class DelayingRelay implements AutoCloseable {
    public static final String HOST = "127.0.0.2";

    private static final int CHUNK_BYTES = 64 << 10;
    private static final int MAX_QUEUED_CHUNKS = 1024;
    private static final long BLOCKED_POLL_NS = Duration.ofMillis(10).toNanos();

    private final ServerSocket listener = new ServerSocket();
    private final int port;
    private final long delayNs;
    private volatile IntPredicate blocked = clientPort -> false;

    /** Data in flight. No bytes mean that the sender has closed the connection. */
    private record Chunk(byte[] bytes, long dueNs) {}

    /** @param delay the delay in one direction */
    public DelayingRelay(int port, Duration delay) throws IOException {
        this.port = port;
        this.delayNs = delay.toNanos();
        listener.setReuseAddress(true);
        listener.bind(new InetSocketAddress(HOST, port));
        start(this::accept);
    }

    /**
     * Holds back all data of some connections until the next call, as a partition does.
     *
     * @param byClientPort selects a connection by the port from which its client has connected
     */
    public void block(IntPredicate byClientPort) {
        blocked = byClientPort;
    }

    public int port() {
        return port;
    }

    /** Platform threads wake up more punctually than virtual ones. */
    private static void start(Runnable task) {
        Thread.ofPlatform().daemon().name("relay").start(task);
    }

    private void accept() {
        try {
            while (true) {
                Socket client = listener.accept();
                start(() -> relay(client));
            }
        } catch (IOException closed) {
            // The relay was closed.
        }
    }

    private void relay(Socket client) {
        try (client;
                var server = new Socket(InetAddress.getLoopbackAddress(), port, listener.getInetAddress(), 0)) {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            var requests = new LinkedBlockingQueue<Chunk>(MAX_QUEUED_CHUNKS);
            var replies = new LinkedBlockingQueue<Chunk>(MAX_QUEUED_CHUNKS);
            start(() -> receive(client, requests));
            start(() -> receive(server, replies));
            start(() -> deliver(requests, server, client.getPort()));
            deliver(replies, client, client.getPort());
        } catch (IOException refused) {
            // The client sees a closed connection.
        }
    }

    private void receive(Socket from, BlockingQueue<Chunk> inFlight) {
        byte[] buffer = new byte[CHUNK_BYTES];
        try {
            int count;
            do {
                count = read(from, buffer);
                inFlight.put(new Chunk(Arrays.copyOf(buffer, count), System.nanoTime() + delayNs));
            } while (count > 0);
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Returns 0 if the connection has ended. */
    private static int read(Socket from, byte[] buffer) {
        try {
            return Math.max(0, from.getInputStream().read(buffer));
        } catch (IOException reset) {
            return 0;
        }
    }

    private void deliver(BlockingQueue<Chunk> inFlight, Socket to, int clientPort) {
        try (to) {
            Chunk chunk;
            do {
                chunk = inFlight.take();
                while (chunk.dueNs() - System.nanoTime() > 0) {
                    LockSupport.parkNanos(chunk.dueNs() - System.nanoTime());
                }
                while (!listener.isClosed() && blocked.test(clientPort)) {
                    LockSupport.parkNanos(BLOCKED_POLL_NS);
                }
                to.getOutputStream().write(chunk.bytes());
            } while (chunk.bytes().length > 0);
        } catch (IOException closed) {
            // The other direction passes the end of the connection on.
        } catch (InterruptedException interrupted) {
            Thread.currentThread().interrupt();
        }
    }

    /** Stops accepting. An open connection ends when one of its sides closes it. */
    @Override
    public void close() throws IOException {
        listener.close();
    }
}
