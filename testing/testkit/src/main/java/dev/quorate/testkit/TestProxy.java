package dev.quorate.testkit;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.function.Predicate;

/** An HTTP proxy on loopback. Whichever host a {@code CONNECT} names, the tunnel leads to one port on loopback. */
public final class TestProxy implements AutoCloseable {
    private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");
    private static final String REFUSAL =
            "HTTP/1.1 407 Login\r\nProxy-Authenticate: Basic realm=\"test\"\r\nConnection: close\r\n\r\n";

    private final ServerSocket listener = new ServerSocket(0, 0, LOOPBACK);
    private final int targetPort;
    private final Predicate<String> isAllowed;

    /** @param isAllowed gets the request line and the headers; the proxy asks for a password if it returns false */
    public TestProxy(int targetPort, Predicate<String> isAllowed) throws IOException {
        this.targetPort = targetPort;
        this.isAllowed = isAllowed;
        Thread.startVirtualThread(this::acceptTunnels);
    }

    public int port() {
        return listener.getLocalPort();
    }

    private void acceptTunnels() {
        try {
            while (true) {
                Socket client = listener.accept();
                Thread.startVirtualThread(() -> tunnel(client));
            }
        } catch (IOException closed) {
            // The test is over.
        }
    }

    private void tunnel(Socket client) {
        try (client;
                var server = new Socket(LOOPBACK, targetPort)) {
            var head = new StringBuilder();
            while (head.indexOf("\r\n\r\n") < 0) {
                int next = client.getInputStream().read();
                if (next < 0) {
                    return;
                }
                head.append((char) next);
            }
            if (!isAllowed.test(head.toString())) {
                client.getOutputStream().write(REFUSAL.getBytes(UTF_8));
                return;
            }
            client.getOutputStream().write("HTTP/1.1 200 OK\r\n\r\n".getBytes(UTF_8));
            Thread.startVirtualThread(() -> copy(server, client));
            copy(client, server);
        } catch (IOException closed) {
            // The client is gone.
        }
    }

    private static void copy(Socket from, Socket to) {
        try {
            from.getInputStream().transferTo(to.getOutputStream());
        } catch (IOException closed) {
            // One side is gone.
        }
    }

    @Override
    public void close() throws IOException {
        listener.close();
    }
}
