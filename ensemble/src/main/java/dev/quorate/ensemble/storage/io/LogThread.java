package dev.quorate.ensemble.storage.io;

import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.LinkedBlockingQueue;

/** The production {@link LogExecutor}: a dedicated thread, and one for the tasks aside. Queues are unbounded. */
public final class LogThread implements LogExecutor {
    private final BlockingQueue<Runnable> tasks = new LinkedBlockingQueue<>();
    private final Thread thread;
    private final ExecutorService aside;
    private volatile boolean closing;

    /** Starts the thread. */
    public LogThread(String name) {
        aside = Executors.newSingleThreadExecutor(
                Thread.ofPlatform().name(name + "-mark").daemon().factory());
        thread = Thread.ofPlatform().name(name).daemon().start(this::run);
    }

    @Override
    public void execute(Runnable task) {
        tasks.add(task);
    }

    @Override
    public void executeAside(Runnable task) {
        aside.execute(task);
    }

    private void run() {
        try {
            while (!closing) {
                tasks.take().run();
            }
            for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
                task.run();
            }
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Override
    public void close() {
        closing = true;
        tasks.add(() -> {});
        boolean interrupted = false;
        while (thread.isAlive()) {
            try {
                thread.join();
            } catch (InterruptedException e) {
                interrupted = true;
            }
        }
        aside.close();
        if (interrupted) {
            Thread.currentThread().interrupt();
        }
    }
}
