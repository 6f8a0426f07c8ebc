package dev.quorate.bench.client;

import java.io.Closeable;
import java.io.IOException;

/** Clients that watch the same znode or key, each on its own connection. */
interface Watchers extends Closeable {
    void connect(Target target) throws IOException;

    /** Returns when every client has a watch and no request is in flight. */
    void arm() throws IOException;

    /** Makes one client write, and returns when every client has been notified. */
    void writeAndAwaitNotifications(int writer) throws IOException;

    /** Releases what the members hold for the clients. */
    default void cleanUp() throws IOException {}
}
