package dev.quorate.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ThreadFactory;

/** Serves each connection to a port on a thread of its own. Closing the server closes its connections. */
public final class TcpServer implements AutoCloseable {
    static final InetSocketAddress ANY_PORT = new InetSocketAddress(InetAddress.ofLiteral("127.0.0.1"), 0);

    private final ServerSocket listener;
    private final Set<Socket> open = ConcurrentHashMap.newKeySet();

    /** The connection is closed when this returns or throws. */
    public interface Handler {
        void serve(Socket connection) throws IOException, InterruptedException;
    }

    /** Uses virtual threads. */
    public TcpServer(InetSocketAddress address, Handler handler) {
        this(address, Thread.ofVirtual().factory(), handler);
    }

    TcpServer(InetSocketAddress address, ThreadFactory threads, Handler handler) {
        try {
            listener = new ServerSocket(address.getPort(), 0, address.getAddress());
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot listen on " + address, e);
        }
        threads.newThread(() -> accept(threads, handler)).start();
    }

    private void accept(ThreadFactory threads, Handler handler) {
        try {
            while (true) {
                Socket connection = listener.accept();
                open.add(connection);
                threads.newThread(() -> serve(connection, handler)).start();
            }
        } catch (IOException closed) {
            // The server was closed.
        }
    }

    private void serve(Socket connection, Handler handler) {
        try (connection) {
            handler.serve(connection);
        } catch (IOException | InterruptedException disconnected) {
            // The client is gone, or sees a closed connection.
        } finally {
            synchronized (open) {
                open.remove(connection);
                open.notifyAll();
            }
        }
    }

    public InetSocketAddress socketAddress() {
        return new InetSocketAddress(listener.getInetAddress(), port());
    }

    public int port() {
        return listener.getLocalPort();
    }

    /** Returns {@code host:port}. */
    public String address() {
        return listener.getInetAddress().getHostAddress() + ":" + port();
    }

    /** Waits until no connection is open. */
    public void awaitDisconnected() throws InterruptedException {
        synchronized (open) {
            while (!open.isEmpty()) {
                open.wait();
            }
        }
    }

    @Override
    public void close() {
        try {
            listener.close();
            for (Socket connection : open) {
                connection.close();
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
