package dev.quorate.testkit;

import java.io.IOException;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;

/** A loopback server that answers any request with a fixed start, and then floods, trickles or stalls. */
public final class BadServer implements AutoCloseable {
    private static final int TRICKLE_PAUSE_MS = 50;

    private final ServerSocket listener = new ServerSocket(0, 0, InetAddress.ofLiteral("127.0.0.1"));
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();
    private final CountDownLatch closed = new CountDownLatch(1);

    private interface Rest {
        void send(Socket socket, CountDownLatch closed) throws IOException, InterruptedException;
    }

    private BadServer(String start, Rest rest) throws IOException {
        Thread.ofVirtual().start(() -> {
            try {
                while (true) {
                    Socket socket = listener.accept();
                    open.add(socket);
                    Thread.ofVirtual().start(() -> serve(socket, start, rest));
                }
            } catch (IOException stopped) {
                // The test has closed the listener.
            }
        });
    }

    /** Sends this many spaces after the start, and ends the response. */
    public static BadServer flooding(String start, int bytes) throws IOException {
        return new BadServer(start, (socket, closed) -> {
            socket.getOutputStream().write(" ".repeat(bytes).getBytes(StandardCharsets.US_ASCII));
            socket.shutdownOutput();
        });
    }

    /** Sends 20 bytes a second after the start, forever. */
    public static BadServer trickling(String start) throws IOException {
        return new BadServer(start, (socket, closed) -> {
            while (!closed.await(TRICKLE_PAUSE_MS, TimeUnit.MILLISECONDS)) {
                socket.getOutputStream().write('x');
            }
        });
    }

    /** Sends nothing after the start, and keeps the connection open. */
    public static BadServer stalling(String start) throws IOException {
        return new BadServer(start, (socket, closed) -> {});
    }

    private void serve(Socket socket, String start, Rest rest) {
        try (socket) {
            if (socket.getInputStream().read() >= 0) {
                socket.getOutputStream().write(start.getBytes(StandardCharsets.ISO_8859_1));
                rest.send(socket, closed);
                socket.getInputStream().transferTo(OutputStream.nullOutputStream());
            }
        } catch (IOException | InterruptedException disconnected) {
            // The client has given up, as it should.
        } finally {
            synchronized (open) {
                open.remove(socket);
                open.notifyAll();
            }
        }
    }

    public int port() {
        return listener.getLocalPort();
    }

    public String address() {
        return "127.0.0.1:" + port();
    }

    /** Waits until the clients have closed all their connections. */
    public void awaitDisconnected() throws InterruptedException {
        synchronized (open) {
            while (!open.isEmpty()) {
                open.wait();
            }
        }
    }

    @Override
    public void close() throws IOException {
        closed.countDown();
        listener.close();
        for (Socket socket : open) {
            socket.close();
        }
    }
}
