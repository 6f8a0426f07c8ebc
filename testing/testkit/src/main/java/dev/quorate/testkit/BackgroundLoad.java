package dev.quorate.testkit;

import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.function.BooleanSupplier;

/** The threads of a test's load. An exception ends its thread, and {@link #check} or {@link #close} throws it. */
public final class BackgroundLoad implements AutoCloseable {
    private static final int POLL_MS = 100;
    private static final Duration STOP_LIMIT = Duration.ofMinutes(10);

    private final String name;
    private final List<Thread> threads = new CopyOnWriteArrayList<>();
    private final List<Throwable> failures = new CopyOnWriteArrayList<>();
    private volatile boolean stopped;

    public interface Work {
        void run() throws Exception;
    }

    public BackgroundLoad(String name) {
        this.name = name;
    }

    /** Starts a thread that repeats a step until the load is stopped. */
    public BackgroundLoad repeat(Work step) {
        return start(() -> {
            while (!stopped) {
                step.run();
            }
        });
    }

    /** Starts a thread for work that returns by itself, or once {@link #isStopped}. */
    public BackgroundLoad start(Work work) {
        threads.add(Thread.ofPlatform().daemon().name(name).start(() -> {
            try {
                work.run();
            } catch (Throwable failure) {
                if (!(stopped && failure instanceof InterruptedException)) {
                    failures.add(failure);
                }
            }
        }));
        return this;
    }

    public boolean isStopped() {
        return stopped;
    }

    /** Throws if a thread has failed. */
    public void check() {
        if (!failures.isEmpty()) {
            throw new IllegalStateException("The load '" + name + "' failed", failures.getFirst());
        }
    }

    /** Waits until the load has made some progress, and throws as soon as it fails. */
    public void await(Duration limit, BooleanSupplier progress) throws InterruptedException {
        long endNs = System.nanoTime() + limit.toNanos();
        do {
            check();
            if (System.nanoTime() - endNs > 0) {
                throw new AssertionError("The load '" + name + "' made too little progress in " + limit);
            }
            Thread.sleep(POLL_MS);
        } while (!progress.getAsBoolean());
    }

    /** Interrupts the requests in flight, and does not wait for the threads. */
    public void interrupt() {
        stopped = true;
        threads.forEach(Thread::interrupt);
    }

    /** Lets each thread finish its step, and waits for that. */
    public void stop() throws InterruptedException {
        stop(STOP_LIMIT);
    }

    public void stop(Duration limit) throws InterruptedException {
        stopped = true;
        for (Thread thread : threads) {
            if (!thread.join(limit)) {
                throw new AssertionError("The load '" + name + "' did not stop within " + limit);
            }
        }
    }

    @Override
    public void close() throws InterruptedException {
        stop();
        check();
    }
}
