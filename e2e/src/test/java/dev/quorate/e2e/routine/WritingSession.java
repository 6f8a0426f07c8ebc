package dev.quorate.e2e.routine;

import dev.quorate.e2e.rig.Client;
import dev.quorate.e2e.rig.Operation;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.atomic.AtomicInteger;

/** A session of a real library that writes its own znode again and again, one write at a time. */
final class WritingSession implements Client.Listener {
    private static final int PAUSE_MS = 200;

    private final String path;
    private final AtomicInteger sent = new AtomicInteger();
    private final AtomicInteger acknowledged = new AtomicInteger();
    private volatile boolean expired;

    /** @param path also names the session in a failure */
    WritingSession(String path) {
        this.path = path;
    }

    /** Returns when the thread is interrupted. */
    void writeThrough(Client client) {
        try {
            while (!expired) {
                sent.incrementAndGet();
                try {
                    client.send(Operation.WRITE, path, 10).get();
                    acknowledged.incrementAndGet();
                } catch (ExecutionException disconnected) {
                    // The write may or may not have been committed.
                }
                Thread.sleep(PAUSE_MS);
            }
        } catch (InterruptedException ended) {
            Thread.currentThread().interrupt();
        }
    }

    String path() {
        return path;
    }

    int sent() {
        return sent.get();
    }

    int acknowledged() {
        return acknowledged.get();
    }

    boolean hasExpired() {
        return expired;
    }

    @Override
    public void disconnected() {}

    @Override
    public void expired() {
        expired = true;
    }
}
