package dev.quorate.ensemble.member;

import dev.quorate.ensemble.member.port.Clock;
import dev.quorate.ensemble.zab.Deadline;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.ScheduledFuture;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The event loop that runs a member in production. It uses one thread, which it may share with the sockets so that
 * network I/O needs no thread switch. Any thread may post inputs, and they run in order. A batch ends when the queue is
 * empty or after {@code MAX_BATCH} inputs, and takes no new inputs once a tick is due. The loop never blocks.
 */
public final class Loop {
    private static final int MAX_BATCH = 1024;
    private static final long TICK_MS = 10;

    private final Queue<Runnable> inputs = new ConcurrentLinkedQueue<>();
    private final AtomicBoolean scheduled = new AtomicBoolean();
    private final Handler member;
    private final ScheduledExecutorService thread;
    private final Consumer<Throwable> onError;
    private final Clock clock;
    private final TickSchedule ticks;
    /** Runs a batch at {@link #timerMs}. Only the loop's thread uses the two. */
    private @Nullable ScheduledFuture<?> timer;

    private long timerMs;
    private volatile boolean stopped;
    /** The thread that is running a batch, or null. {@link #stop} reads it to detect a call from the loop itself. */
    private volatile @Nullable Thread batchThread;

    /**
     * @param member called only on the loop; it receives ticks by a {@link TickSchedule}
     * @param thread a single-threaded executor
     * @param onError receives any exception that escapes a batch; the loop has stopped by then
     */
    public Loop(Handler member, Clock clock, ScheduledExecutorService thread, Consumer<Throwable> onError) {
        this.member = member;
        this.clock = clock;
        this.ticks = new TickSchedule(member, clock, TICK_MS);
        this.thread = thread;
        this.onError = onError;
    }

    /** Receives the ticks and batch ends of the loop. */
    public interface Handler {
        void tick();

        /** Returns the {@link Deadline} for the next tick. Only a tick or an input may bring it forward. */
        long nextTickMs();

        /** Called after all inputs of a batch, to submit pending writes and flush output. */
        void endBatch();

        /** Whether another batch must follow soon, even without an input. */
        default boolean hasBacklog() {
            return false;
        }
    }

    /** Runs the first batch, which starts the ticks. */
    public void start() {
        post(() -> {});
    }

    /** Queues an input. Any thread may call this, and it never blocks. Inputs are dropped after {@link #stop}. */
    public void post(Runnable input) {
        inputs.add(input);
        if (!stopped && scheduled.compareAndSet(false, true)) {
            thread.execute(this::step);
        }
    }

    /** Stops the loop and waits for the current batch to finish. A call from the loop itself does not wait. */
    public void stop() throws InterruptedException {
        stopped = true;
        if (Thread.currentThread().equals(batchThread)) {
            return;
        }
        var stoppedLatch = new CountDownLatch(1);
        thread.execute(stoppedLatch::countDown);
        stoppedLatch.await();
    }

    private void onTimer() {
        timer = null;
        batch(() -> {});
        scheduleRemainingWork();
    }

    private void step() {
        batch(this::drain);
        scheduled.set(false);
        scheduleRemainingWork();
    }

    @SuppressWarnings("FutureReturnValueIgnored") // batch() catches every exception
    private void scheduleRemainingWork() {
        // schedule() instead of execute(), so that the thread's other work runs before the next batch.
        if (!stopped && (!inputs.isEmpty() || member.hasBacklog()) && scheduled.compareAndSet(false, true)) {
            thread.schedule(this::step, 0, TimeUnit.MILLISECONDS);
        }
    }

    private void batch(Runnable work) {
        if (stopped) {
            return;
        }
        batchThread = Thread.currentThread();
        try {
            ticks.tickIfDue();
            work.run();
            wakeAt(ticks.endBatch());
        } catch (Throwable error) {
            stopped = true;
            onError.accept(error);
        } finally {
            batchThread = null;
        }
    }

    private void wakeAt(long atMs) {
        if (timer != null) {
            if (atMs == timerMs) {
                return;
            }
            timer.cancel(false);
        }
        timerMs = atMs;
        timer = stopped ? null : thread.schedule(this::onTimer, atMs - clock.monotonicMs(), TimeUnit.MILLISECONDS);
    }

    private void drain() {
        boolean tickIsDue = false;
        for (int left = MAX_BATCH; left > 0; left--) {
            Runnable input = inputs.poll();
            if (input == null) {
                return;
            }
            input.run();
            // Slow inputs can follow each other without a gap, as the pieces of a load do. The sockets must not wait.
            if (!tickIsDue && ticks.isTickDue()) {
                tickIsDue = true;
                left = Math.min(left, inputs.size() + 1);
            }
        }
    }
}
