package dev.quorate.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadFactory;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.function.IntPredicate;

/** Starts TCP proxies to a port of 127.0.0.1 that cut, throttle or delay the traffic. A half-close ends a connection. */
public final class Relay {
    /** The host of {@link #delaying}. Only Linux has this second loopback address by default. */
    public static final String HOST = "127.0.0.2";

    /** Platform threads wake up more punctually than virtual ones. */
    private static final ThreadFactory THREADS =
            Thread.ofPlatform().daemon().name("relay").factory();

    private static final int PIECE_BYTES = 4096;
    private static final int CHUNK_BYTES = 64 << 10;
    private static final int MAX_QUEUED_CHUNKS = 1024;
    private static final long BLOCKED_POLL_NS = Duration.ofMillis(10).toNanos();

    /** One direction of a connection. The receiving socket is closed when it ends. */
    interface Flow {
        Flow PLAIN = (from, to) -> copy(from, to, Long.MAX_VALUE, () -> {});

        void forward(Socket from, Socket to) throws Exception;
    }

    /** Delayed data. No bytes mean that the sender has closed the connection. */
    private record Chunk(byte[] bytes, long dueNs) {}

    private Relay() {}

    /**
     * Interrupts transfers once the server has sent {@code limitBytes} on a connection.
     *
     * @param target {@code 127.0.0.1:PORT}
     * @param cut decides whether to close the connection then; it may block
     */
    public static TcpServer cutting(String target, long limitBytes, Callable<Boolean> cut) {
        int port = Integer.parseInt(target.substring(target.indexOf(':') + 1));
        Flow replies = (from, to) -> {
            if (copy(from, to, limitBytes, () -> {}) && !cut.call()) {
                Flow.PLAIN.forward(from, to);
            }
        };
        return new TcpServer(TcpServer.ANY_PORT, client -> connect(client, port, Flow.PLAIN, replies));
    }

    /** Takes a permit for each piece of up to 4 KiB toward the server, and so can pause in the middle of a message. */
    public static TcpServer throttling(int port, Semaphore pieces) {
        Flow requests = (from, to) -> copy(from, to, Long.MAX_VALUE, pieces::acquireUninterruptibly);
        return new TcpServer(TcpServer.ANY_PORT, client -> connect(client, port, requests, Flow.PLAIN));
    }

    /**
     * Imitates a network between zones. It listens on the same port of {@link #HOST}.
     *
     * @param delay the delay in one direction
     * @param blocked gets the port of a connection's client, and holds back all its data while true, as a partition does
     */
    public static TcpServer delaying(int port, Duration delay, IntPredicate blocked) {
        return new TcpServer(new InetSocketAddress(HOST, port), THREADS, client -> {
            Flow delayed = (from, to) -> {
                var inFlight = new LinkedBlockingQueue<Chunk>(MAX_QUEUED_CHUNKS);
                THREADS.newThread(() -> receive(from, inFlight, delay.toNanos()))
                        .start();
                deliver(inFlight, to, () -> blocked.test(client.getPort()) && !client.isClosed());
            };
            connect(client, port, delayed, delayed);
        });
    }

    /**
     * Connects from the relay's own address. Members tell each other the remote addresses of their links, and would
     * otherwise learn a way around it.
     */
    static void connect(Socket client, int port, Flow requests, Flow replies) throws IOException {
        try (var server = new Socket(InetAddress.getLoopbackAddress(), port, client.getLocalAddress(), 0)) {
            client.setTcpNoDelay(true);
            server.setTcpNoDelay(true);
            THREADS.newThread(() -> run(requests, client, server)).start();
            run(replies, server, client);
        }
    }

    private static void run(Flow flow, Socket from, Socket to) {
        try (to) {
            flow.forward(from, to);
        } catch (Exception broken) {
            // The other direction passes the end of the connection on.
        }
    }

    /** Returns whether the limit was reached. It does not read ahead, so the sender feels the back pressure. */
    private static boolean copy(Socket from, Socket to, long limitBytes, Runnable beforePiece) throws IOException {
        byte[] piece = new byte[PIECE_BYTES];
        for (long bytes = 0; bytes < limitBytes; ) {
            int count = read(from, piece);
            if (count == 0) {
                return false;
            }
            beforePiece.run();
            to.getOutputStream().write(piece, 0, count);
            bytes += count;
        }
        return true;
    }

    private static void receive(Socket from, BlockingQueue<Chunk> inFlight, long delayNs) {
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

    private static void deliver(BlockingQueue<Chunk> inFlight, Socket to, BooleanSupplier blocked)
            throws IOException, InterruptedException {
        Chunk chunk;
        do {
            chunk = inFlight.take();
            while (chunk.dueNs() - System.nanoTime() > 0) {
                LockSupport.parkNanos(chunk.dueNs() - System.nanoTime());
            }
            while (blocked.getAsBoolean()) {
                LockSupport.parkNanos(BLOCKED_POLL_NS);
            }
            to.getOutputStream().write(chunk.bytes());
        } while (chunk.bytes().length > 0);
    }

    /** Returns 0 if the connection has ended. */
    private static int read(Socket from, byte[] buffer) {
        try {
            return Math.max(0, from.getInputStream().read(buffer));
        } catch (IOException reset) {
            return 0;
        }
    }
}
