package dev.quorate.testkit;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.concurrent.Callable;

/**
 * A TCP proxy to a loopback port, for tests of interrupted transfers. Once the server has sent a given number of bytes
 * on a connection, a callback decides whether the proxy closes it.
 */
public final class CuttingRelay implements AutoCloseable {
    private final ServerSocket listener = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());

    /** @param cut decides whether to stop the response; it may block before the connection is closed */
    public CuttingRelay(String target, long limitBytes, Callable<Boolean> cut) throws IOException {
        int port = Integer.parseInt(target.substring(target.indexOf(':') + 1));
        Thread.startVirtualThread(() -> {
            try {
                while (true) {
                    Socket client = listener.accept();
                    Thread.startVirtualThread(() -> relay(client, port, limitBytes, cut));
                }
            } catch (IOException closed) {
                // The test is over.
            }
        });
    }

    private static void relay(Socket client, int port, long limitBytes, Callable<Boolean> cut) {
        try (client;
                var server = new Socket(InetAddress.getLoopbackAddress(), port)) {
            Thread.startVirtualThread(() -> copy(client, server, Long.MAX_VALUE));
            if (copy(server, client, limitBytes) && !cut.call()) {
                copy(server, client, Long.MAX_VALUE);
            }
        } catch (Exception broken) {
            // The client sees a closed connection.
        }
    }

    /** Returns whether the limit was reached. */
    private static boolean copy(Socket from, Socket to, long limitBytes) {
        byte[] buffer = new byte[8192];
        try {
            for (long bytes = 0; bytes < limitBytes; ) {
                int read = from.getInputStream().read(buffer);
                if (read < 0) {
                    return false;
                }
                to.getOutputStream().write(buffer, 0, read);
                bytes += read;
            }
            return true;
        } catch (IOException closed) {
            return false;
        }
    }

    public String address() {
        return "127.0.0.1:" + listener.getLocalPort();
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
