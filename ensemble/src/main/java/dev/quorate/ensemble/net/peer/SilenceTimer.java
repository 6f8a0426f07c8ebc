package dev.quorate.ensemble.net.peer;

import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs a task after each period without activity. Unlike Netty's {@code IdleStateHandler}, it moves its timer before
 * that fires, so a link with heartbeats causes no wake-up of its own. All methods run on the executor's thread.
 */
final class SilenceTimer {
    private final ScheduledExecutorService thread;
    private final LongSupplier clockNs;
    private final long periodNs;
    private final Runnable onSilence;
    private long activeNs;
    private long timerNs;
    /** Null unless it is started. */
    private @Nullable Future<?> timer;

    SilenceTimer(ScheduledExecutorService thread, LongSupplier clockNs, long periodMs, Runnable onSilence) {
        this.thread = thread;
        this.clockNs = clockNs;
        this.periodNs = TimeUnit.MILLISECONDS.toNanos(periodMs);
        this.onSilence = onSilence;
    }

    void start() {
        activeNs = clockNs.getAsLong();
        schedule(activeNs);
    }

    void stop() {
        if (timer != null) {
            timer.cancel(false);
            timer = null;
        }
    }

    /** Moves the timer at most four times in a period. */
    void onActivity() {
        activeNs = clockNs.getAsLong();
        if (timer != null && timerNs - activeNs < periodNs * 3 / 4) {
            schedule(activeNs);
        }
    }

    private void schedule(long nowNs) {
        stop();
        timerNs = activeNs + periodNs;
        timer = thread.schedule(this::onTimer, timerNs - nowNs, TimeUnit.NANOSECONDS);
    }

    private void onTimer() {
        long nowNs = clockNs.getAsLong();
        if (nowNs - activeNs < periodNs) {
            schedule(nowNs);
        } else {
            start();
            onSilence.run();
        }
    }
}
