package dev.quorate.cli.migrate.live;

import java.util.concurrent.CompletableFuture;

/** Until it is closed, Ctrl-C or SIGTERM interrupts the current thread, and the process waits for it to clean up. */
final class InterruptOnSignal implements AutoCloseable {
    private final CompletableFuture<Boolean> closed = new CompletableFuture<>();
    private final Thread hook;

    InterruptOnSignal() {
        Thread worker = Thread.currentThread();
        hook = new Thread(
                () -> {
                    worker.interrupt();
                    closed.join();
                },
                "abort");
        Runtime.getRuntime().addShutdownHook(hook);
    }

    @Override
    public void close() {
        closed.complete(true);
        try {
            Runtime.getRuntime().removeShutdownHook(hook);
        } catch (IllegalStateException shuttingDown) {
            // The hook is running, and has just been released.
        }
    }
}
