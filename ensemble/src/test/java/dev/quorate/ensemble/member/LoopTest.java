package dev.quorate.ensemble.member;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.system.SystemClock;
import dev.quorate.ensemble.zab.Deadline;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** Tests batching, ticks and shutdown of the event loop. */
class LoopTest {
    private static final int SLOW_INPUTS = 100;

    private final ScheduledExecutorService thread = Executors.newSingleThreadScheduledExecutor();
    private final List<Integer> handled = new ArrayList<>();
    private final CompletableFuture<Throwable> error = new CompletableFuture<>();
    private final CountDownLatch ticked = new CountDownLatch(3);
    private int batches;
    private int backlog;
    /** Far away, so that only the tests of ticks get batches from the timer. */
    private long nextTickMs = new SystemClock().monotonicMs() + TimeUnit.DAYS.toMillis(1);

    private final CountDownLatch backlogDone = new CountDownLatch(1);
    private int handledAtFirstTick = -1;

    private final Loop loop = new Loop(
            new Loop.Handler() {
                @Override
                public void tick() {
                    handledAtFirstTick = handledAtFirstTick < 0 ? handled.size() : handledAtFirstTick;
                    ticked.countDown();
                }

                @Override
                public long nextTickMs() {
                    return nextTickMs;
                }

                @Override
                public void endBatch() {
                    batches++;
                    if (--backlog == 0) {
                        backlogDone.countDown();
                    }
                }

                @Override
                public boolean hasBacklog() {
                    return backlog > 0;
                }
            },
            new SystemClock(),
            thread,
            error::complete);

    @AfterEach
    void shutDown() {
        thread.shutdownNow();
    }

    private <T> T onThread(Callable<T> what) throws Exception {
        return thread.submit(what).get(10, TimeUnit.SECONDS);
    }

    @Test
    void backlogGetsBatchesWithoutInputsOrTicks() throws Exception {
        loop.post(() -> backlog = 100);
        assertThat(backlogDone.await(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void ticksWithoutInputs() throws Exception {
        nextTickMs = Deadline.NOW;
        loop.start();
        assertThat(ticked.await(10, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void inputBringsTheNextTickForward() throws Exception {
        loop.start();
        assertThat(onThread(ticked::getCount)).isEqualTo(2);
        loop.post(() -> nextTickMs = Deadline.NOW);
        assertThat(ticked.await(60, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void inputsPostedTogetherRunInOrderAsOneBatch() throws Exception {
        onThread(() -> {
            IntStream.range(0, 100).forEach(i -> loop.post(() -> handled.add(i)));
            return 0;
        });
        assertThat(onThread(() -> List.copyOf(handled)))
                .isEqualTo(IntStream.range(0, 100).boxed().toList());
        assertThat(onThread(() -> batches)).isEqualTo(1);
    }

    @Test
    void otherTasksRunBetweenBatches() throws Exception {
        var handledBefore = onThread(() -> {
            IntStream.range(0, 5000).forEach(i -> loop.post(() -> handled.add(i)));
            return thread.submit(handled::size);
        });
        assertThat(handledBefore.get(10, TimeUnit.SECONDS)).isLessThan(5000);
        var all = new CompletableFuture<Integer>();
        loop.post(() -> all.complete(handled.size()));
        assertThat(all.get(10, TimeUnit.SECONDS)).isEqualTo(5000);
    }

    @Test
    void otherTasksRunBetweenSlowInputsThatPostEachOther() throws Exception {
        var handledBefore = onThread(() -> {
            loop.post(this::slowInput);
            return thread.submit(handled::size);
        });
        assertThat(handledBefore.get(10, TimeUnit.SECONDS)).isLessThan(SLOW_INPUTS);
    }

    /** Occupies the loop for a millisecond, as a piece of a load does. */
    private void slowInput() {
        handled.add(handled.size());
        if (handled.size() < SLOW_INPUTS) {
            loop.post(this::slowInput);
        }
        long untilNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(1);
        while (System.nanoTime() - untilNs < 0) {
            Thread.onSpinWait();
        }
    }

    @Test
    void dueTickRunsBeforeInputs() throws Exception {
        onThread(() -> {
            IntStream.range(0, 10).forEach(i -> loop.post(() -> handled.add(i)));
            return 0;
        });
        assertThat(onThread(() -> handledAtFirstTick)).isZero();
    }

    @Test
    void inputPostedByAnInputRuns() throws Exception {
        var last = new CompletableFuture<Integer>();
        loop.post(() -> loop.post(() -> loop.post(() -> last.complete(1))));
        assertThat(last.get(10, TimeUnit.SECONDS)).isEqualTo(1);
    }

    @Test
    void exceptionInAnInputStopsTheLoopAndIsReported() throws Exception {
        var bad = new IllegalStateException("bad input");
        loop.start();
        loop.post(() -> {
            throw bad;
        });
        loop.post(() -> handled.add(1));
        assertThat(error.get(10, TimeUnit.SECONDS)).isSameAs(bad);
        loop.post(() -> handled.add(2));
        assertThat(onThread(() -> List.copyOf(handled))).isEmpty();
    }

    @Test
    void nothingRunsAfterStop() throws Exception {
        nextTickMs = Deadline.NOW;
        loop.start();
        loop.stop();
        loop.post(() -> handled.add(1));
        int before = onThread(() -> batches);
        assertThat(onThread(() -> List.copyOf(handled))).isEmpty();
        assertThat(onThread(() -> batches)).isEqualTo(before);
    }

    @Test
    void inputCanStopTheLoop() throws Exception {
        var stopped = new CompletableFuture<Boolean>();
        loop.post(() -> {
            try {
                loop.stop();
                stopped.complete(true);
            } catch (InterruptedException unexpected) {
                stopped.completeExceptionally(unexpected);
            }
        });
        assertThat(stopped.get(10, TimeUnit.SECONDS)).isTrue();
    }
}
