package dev.quorate.e2e.rig;

import java.util.concurrent.CompletableFuture;

/** One session of a client library. */
public interface Client extends AutoCloseable {
    /** Starts a request, whose result fails if the library reports an error. */
    CompletableFuture<?> send(Operation operation, String path, int bytes);

    /** Learns what the library reports about its session. */
    interface Listener {
        void disconnected();

        void expired();
    }
}
