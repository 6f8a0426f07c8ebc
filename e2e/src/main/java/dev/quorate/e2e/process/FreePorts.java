package dev.quorate.e2e.process;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.util.concurrent.ThreadLocalRandom;

/**
 * Picks ports for servers that are stopped and restarted. The ports lie below the kernel's ephemeral range, so that an
 * outgoing connection cannot take the port of a member that is down.
 */
public final class FreePorts {
    /** The two JVMs that run tests in parallel use separate ranges. */
    private static final int FIRST = Integer.getInteger(
            "quorate.test.firstPort", Integer.getInteger("quorate.fork", 1) % 2 == 1 ? 12_000 : 22_000);

    private static final int LAST = FIRST + 9_999;

    /** One sequence for the JVM, because a port that was handed out looks free until its server starts. */
    private static int next = ThreadLocalRandom.current().nextInt(FIRST, LAST);

    private FreePorts() {}

    /** Returns a free port. No port is returned again before all others of the range were tried. */
    public static synchronized int next() throws IOException {
        for (int tried = 0; tried < LAST - FIRST; tried++) {
            next = next == LAST ? FIRST : next + 1;
            if (isFree(next)) {
                return next;
            }
        }
        throw new IOException("No free port between " + FIRST + " and " + LAST);
    }

    private static boolean isFree(int port) {
        try (var socket = new ServerSocket()) {
            socket.setReuseAddress(true);
            socket.bind(new InetSocketAddress(InetAddress.getLoopbackAddress(), port));
            return true;
        } catch (IOException taken) {
            return false;
        }
    }
}
