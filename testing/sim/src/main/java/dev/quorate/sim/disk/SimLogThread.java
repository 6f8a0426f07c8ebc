package dev.quorate.sim.disk;

import dev.quorate.ensemble.storage.io.LogExecutor;
import dev.quorate.sim.kernel.Scheduler;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * The log thread of one process, and the thread for its tasks aside. Each runs its tasks in order, and a task takes as
 * long as its disk operations.
 */
public final class SimLogThread implements LogExecutor {
    private final Scheduler scheduler;
    private final SimDisk disk;
    private final Worker log = new Worker();
    private final Worker aside = new Worker();
    private boolean stopped;
    private long stalledUntilNs;

    public SimLogThread(Scheduler scheduler, SimDisk disk) {
        this.scheduler = scheduler;
        this.disk = disk;
    }

    public void stallUntil(long timeNs) {
        stalledUntilNs = timeNs;
    }

    public boolean isStalled() {
        return scheduler.nowNs() < stalledUntilNs;
    }

    /** Stops the threads and discards their tasks. */
    public void stop() {
        stopped = true;
        log.tasks.clear();
        aside.tasks.clear();
    }

    @Override
    public void execute(Runnable task) {
        log.add(task);
    }

    /** The task must not start before the submitting task has reached this call in virtual time. */
    @Override
    public void executeAside(Runnable task) {
        scheduler.at(disk.taskNowNs(), () -> aside.add(task));
    }

    /** Runs the queued tasks of the log thread immediately. Only an orderly shutdown calls this. */
    @Override
    public void close() {
        for (Runnable task = log.tasks.poll(); task != null; task = log.tasks.poll()) {
            task.run();
        }
        disk.takeBusyNs();
        stop();
    }

    private final class Worker {
        final Deque<Runnable> tasks = new ArrayDeque<>();
        private boolean busy;

        void add(Runnable task) {
            if (!stopped) {
                tasks.add(task);
                if (!busy) {
                    busy = true;
                    schedule(disk.taskNowNs());
                }
            }
        }

        private void schedule(long timeNs) {
            scheduler.at(Math.max(timeNs, stalledUntilNs), this::runNext);
        }

        private void runNext() {
            if (stopped) {
                return;
            }
            if (isStalled()) {
                schedule(stalledUntilNs);
                return;
            }
            Runnable task = tasks.poll();
            if (task == null) {
                busy = false;
                return;
            }
            task.run();
            schedule(scheduler.nowNs() + disk.takeBusyNs());
        }
    }
}
