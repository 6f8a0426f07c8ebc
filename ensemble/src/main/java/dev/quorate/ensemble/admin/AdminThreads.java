package dev.quorate.ensemble.admin;

import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledThreadPoolExecutor;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;

/**
 * The threads that build the admin port's responses. They start with the member, and stay. The JDK's shared pools end
 * their idle threads, and such a pool can stall for good if it then fails to start one.
 */
public final class AdminThreads implements Executor, AutoCloseable {
    /** With two, the status does not wait behind a large command. */
    private static final int THREADS = 2;

    /** The pool that runs virtual threads ends its last thread after 30 s without work. */
    private static final int KEEP_ALIVE_SECONDS = 20;

    private final ScheduledThreadPoolExecutor pool = new ScheduledThreadPoolExecutor(
            THREADS,
            Thread.ofPlatform().name("admin-", 1).daemon().factory(),
            new ThreadPoolExecutor.DiscardPolicy()); // only after close()

    public void start() {
        pool.prestartAllCoreThreads();
        // Four-letter words, backups and the checks of certificates run on virtual threads.
        var unused = pool.scheduleWithFixedDelay(
                () -> Thread.startVirtualThread(() -> {}), 0, KEEP_ALIVE_SECONDS, TimeUnit.SECONDS);
    }

    @Override
    public void execute(Runnable task) {
        pool.execute(task);
    }

    @Override
    public void close() {
        pool.shutdown();
    }
}
