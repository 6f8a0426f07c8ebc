package dev.quorate.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.PrimitiveIterator;
import java.util.stream.IntStream;

/**
 * Allocates ports for servers. No port is returned twice, by this JVM or by another one that runs at the same time, so
 * a port stays free while its server is down. All lie below the kernel's ephemeral range, where no outgoing connection
 * takes them.
 *
 * <p>A JVM reserves a block of ports by binding the block's first port. The kernel releases it when the JVM exits.
 */
public final class FreePorts {
    static final int BLOCK_PORTS = 100;

    /** The members of the stored data fixtures have fixed ports below this one. */
    private static final int FIRST_SHARED = 12_000;

    private static final int FIRST = Integer.getInteger("quorate.test.firstPort", FIRST_SHARED);
    private static final FreePorts OF_THIS_JVM = new FreePorts(FIRST, FIRST < FIRST_SHARED ? FIRST_SHARED : 30_000);

    private final List<Integer> blocks = new ArrayList<>();
    /** Keeps the sockets from the garbage collector, which would close them. */
    private final List<Socket> reservations = new ArrayList<>();

    private PrimitiveIterator.OfInt unused = IntStream.empty().iterator();

    FreePorts(int first, int end) {
        for (int block = first; block + BLOCK_PORTS <= end; block += BLOCK_PORTS) {
            blocks.add(block);
        }
        // Clients of a JVM that has just exited may still try its ports.
        Collections.shuffle(blocks);
    }

    /** Returns a port on which nothing listens. */
    public static int next() {
        return OF_THIS_JVM.take();
    }

    /** Returns the loopback address with the {@link #next} port. */
    public static InetSocketAddress nextAddress() {
        return loopback(next());
    }

    /** Returns the first of some consecutive ports on which nothing listens. */
    public static int nextRange(int count) {
        return OF_THIS_JVM.takeRange(count);
    }

    synchronized int takeRange(int count) {
        if (count >= BLOCK_PORTS) {
            throw new IllegalArgumentException("A block has fewer than " + count + " ports");
        }
        int first = take();
        int last = first;
        while (last - first + 1 < count) {
            int port = take();
            if (port != last + 1) {
                first = port;
            }
            last = port;
        }
        return first;
    }

    synchronized int take() {
        while (true) {
            if (!unused.hasNext()) {
                int block = reserveBlock();
                unused = IntStream.range(block + 1, block + BLOCK_PORTS).iterator();
            }
            int port = unused.nextInt();
            try (var probe = new Socket()) {
                // A child process that starts now briefly inherits the probe, which must not block the server.
                probe.setReuseAddress(true);
                probe.bind(loopback(port));
                return port;
            } catch (IOException taken) {
                // Another program listens on it.
            }
        }
    }

    private int reserveBlock() {
        for (int block : blocks) {
            var reservation = new Socket();
            try {
                reservation.bind(loopback(block));
                reservations.add(reservation);
                return block;
            } catch (IOException taken) {
                close(reservation);
            }
        }
        throw new IllegalStateException(
                "All " + blocks.size() + " blocks of test ports are reserved. Stop other test runs on this machine.");
    }

    private static void close(Socket socket) {
        try {
            socket.close();
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static InetSocketAddress loopback(int port) {
        return new InetSocketAddress(InetAddress.getLoopbackAddress(), port);
    }
}
