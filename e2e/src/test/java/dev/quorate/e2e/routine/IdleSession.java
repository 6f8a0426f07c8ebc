package dev.quorate.e2e.routine;

import dev.quorate.e2e.rig.Certificates;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/** One of a crowd: a session that pings and reconnects as ZooKeeper's Java client does, on one virtual thread. */
final class IdleSession implements AutoCloseable {
    private static final int TIMEOUT_MS = 30_000;
    private static final int MAX_BACKOFF_MS = 1_000;

    private final List<InetSocketAddress> members;
    private final @Nullable Certificates tls;
    private final Thread thread;
    private RawClient.Session session = RawClient.Session.NONE;
    private volatile boolean connected;
    private volatile boolean expired;

    /** @param members in the order in which it tries them */
    IdleSession(List<InetSocketAddress> members, @Nullable Certificates tls) {
        this.members = members;
        this.tls = tls;
        this.thread = Thread.startVirtualThread(this::run);
    }

    boolean isConnected() {
        return connected;
    }

    boolean hasExpired() {
        return expired;
    }

    private void run() {
        try {
            for (int attempt = 0; !expired; attempt++) {
                try {
                    stayOn(members.get(attempt % members.size()));
                } catch (RawClient.SessionExpiredException refused) {
                    expired = true;
                } catch (IOException lost) {
                    // The next attempt follows.
                }
                connected = false;
                Thread.sleep(ThreadLocalRandom.current().nextInt(MAX_BACKOFF_MS));
            }
        } catch (InterruptedException closed) {
            Thread.currentThread().interrupt();
        }
    }

    private void stayOn(InetSocketAddress member) throws IOException {
        Socket socket =
                tls == null ? new Socket() : tls.context().getSocketFactory().createSocket();
        try (var connection = new RawClient(socket, member, TIMEOUT_MS / 3)) {
            session = connection.handshake(session, TIMEOUT_MS, 0);
            connected = true;
            while (connected) {
                try {
                    connected = connection.receive() != null;
                } catch (SocketTimeoutException idle) {
                    connection.ping();
                }
            }
        }
    }

    @Override
    public void close() {
        thread.interrupt();
    }
}
