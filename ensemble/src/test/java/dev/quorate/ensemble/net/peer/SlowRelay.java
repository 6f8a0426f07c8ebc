package dev.quorate.ensemble.net.peer;

import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;

/** A TCP relay that can pause the traffic toward its target in the middle of a message. */
final class SlowRelay implements AutoCloseable {
    private static final int PIECE_BYTES = 4096;

    private final InetSocketAddress target;
    private final ServerSocket port = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
    private final List<Socket> sockets = new CopyOnWriteArrayList<>();
    private final Semaphore pieces = new Semaphore(Integer.MAX_VALUE);

    SlowRelay(InetSocketAddress target) throws IOException {
        this.target = target;
        Thread.ofVirtual().start(this::accept);
    }

    InetSocketAddress address() {
        return (InetSocketAddress) port.getLocalSocketAddress();
    }

    /** Stops forwarding toward the target. */
    void pause() {
        pieces.drainPermits();
    }

    /** Forwards this many further pieces of up to 4 KiB. */
    void release(int count) {
        pieces.release(count);
    }

    private void accept() {
        try {
            while (true) {
                var near = port.accept();
                var far = new Socket(target.getAddress(), target.getPort());
                sockets.addAll(List.of(near, far));
                Thread.ofVirtual().start(() -> forward(near, far, pieces));
                Thread.ofVirtual().start(() -> forward(far, near, new Semaphore(Integer.MAX_VALUE)));
            }
        } catch (IOException closed) {
            // The test has ended, or the target is down, which the dialer detects itself.
        }
    }

    private static void forward(Socket from, Socket to, Semaphore allowed) {
        byte[] piece = new byte[PIECE_BYTES];
        try (from;
                to) {
            for (int read = from.getInputStream().read(piece);
                    read >= 0;
                    read = from.getInputStream().read(piece)) {
                allowed.acquireUninterruptibly();
                to.getOutputStream().write(piece, 0, read);
            }
        } catch (IOException closed) {
            // Both sockets are closed.
        }
    }

    @Override
    public void close() throws IOException {
        port.close();
        for (var socket : sockets) {
            socket.close();
        }
    }
}
