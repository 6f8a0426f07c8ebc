package dev.quorate.bench.client;

import dev.quorate.testkit.Credential;
import dev.quorate.testkit.RawClient;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import javax.net.SocketFactory;

/** Opens sessions with full mutual TLS handshakes, as the clients of a stopped member do on another. */
public final class TlsSessions {
    /** Enough to keep the member busy while this process computes its own part. */
    private static final int AT_ONCE = 4;

    private static final int TIMEOUT_MS = 60_000;

    private TlsSessions() {}

    public static double perSecond(int count, InetSocketAddress member, Credential credential)
            throws IOException, InterruptedException {
        Queue<RawClient> open = new ConcurrentLinkedQueue<>();
        List<Callable<RawClient.Session>> sessions = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            SocketFactory sockets =
                    credential.context().getSocketFactory(); // a shared context would resume TLS sessions
            sessions.add(() -> {
                var client = new RawClient(sockets.createSocket(), member, TIMEOUT_MS);
                open.add(client);
                return client.handshake(RawClient.Session.NONE, TIMEOUT_MS, 0);
            });
        }
        try (var threads = Executors.newFixedThreadPool(AT_ONCE)) {
            long startNanos = System.nanoTime();
            for (Future<RawClient.Session> session : threads.invokeAll(sessions)) {
                session.get();
            }
            return count * 1e9 / (System.nanoTime() - startNanos);
        } catch (ExecutionException e) {
            throw new IOException("A TLS session was not opened: " + e.getCause(), e);
        } finally {
            for (RawClient client : open) {
                client.close();
            }
        }
    }
}
