package dev.quorate.sim.disk;

import dev.quorate.ensemble.storage.io.LogExecutor;
import dev.quorate.sim.kernel.Scheduler;
import java.util.ArrayDeque;
import java.util.Deque;

/** The log thread of one process. It runs tasks in order, and each takes as long as its disk operations. */
public final class SimLogThread implements LogExecutor {
    private final Scheduler scheduler;
    private final SimDisk disk;
    private final Deque<Runnable> tasks = new ArrayDeque<>();
    private boolean busy;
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

    /** Stops the thread and discards its tasks. */
    public void stop() {
        stopped = true;
        tasks.clear();
    }

    @Override
    public void execute(Runnable task) {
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
        if (scheduler.nowNs() < stalledUntilNs) {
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

    /** Runs the queued tasks immediately. Only an orderly shutdown calls this. */
    @Override
    public void close() {
        for (Runnable task = tasks.poll(); task != null; task = tasks.poll()) {
            task.run();
        }
        disk.takeBusyNs();
        stopped = true;
    }
}
