package dev.quorate.ensemble.admin;

import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs admin queries and commands on the member's loop, and delivers their results on another thread. Nothing is
 * cached, so each result also proves that the loop is responsive.
 */
public final class LoopGateway {
    /** The error text for a call that the loop did not complete. */
    static final String NO_RESPONSE = "The member's event loop is not responding";

    private static final Logger LOG = LoggerFactory.getLogger(LoopGateway.class);

    private final Executor loop;
    private final Supplier<MemberView> view;
    private final ScheduledExecutorService probeTimer;
    private final Executor worker;
    private final long timeoutMs;

    /**
     * @param view called on the loop
     * @param probeTimer the threads that receive probes, so that a timeout wakes no other
     * @param worker receives the results
     * @param timeoutMs how long to wait for the loop
     */
    public LoopGateway(
            Executor loop,
            Supplier<MemberView> view,
            ScheduledExecutorService probeTimer,
            Executor worker,
            long timeoutMs) {
        this.worker = worker;
        this.probeTimer = probeTimer;
        this.loop = loop;
        this.view = view;
        this.timeoutMs = timeoutMs;
    }

    /** Thrown when the loop does not respond in time. */
    static final class NoResponseException extends RuntimeException {
        private static final long serialVersionUID = 1;

        NoResponseException(Throwable cause) {
            super(NO_RESPONSE, cause);
        }
    }

    /** Runs {@code work} on the loop and waits for its result. Must not be called on the loop. */
    <T> T await(Supplier<T> work) {
        try {
            return CompletableFuture.supplyAsync(work, loop)
                    .orTimeout(timeoutMs, TimeUnit.MILLISECONDS)
                    .join();
        } catch (CompletionException failure) {
            throw failure.getCause() instanceof TimeoutException ? new NoResponseException(failure) : failure;
        }
    }

    Executor worker() {
        return worker;
    }

    MemberView awaitView() {
        return await(view);
    }

    /** Like {@link #observe}, but {@code onView} runs on the loop and must be quick. That saves several wake-ups. */
    void probe(Consumer<MemberView> onView, Runnable onTimeout) {
        var answered = new AtomicBoolean();
        var timeout = probeTimer.schedule(
                () -> {
                    if (!answered.getAndSet(true)) {
                        onTimeout.run();
                    }
                },
                timeoutMs,
                TimeUnit.MILLISECONDS);
        loop.execute(() -> {
            if (!answered.getAndSet(true)) {
                timeout.cancel(false);
                onView.accept(view.get());
            }
        });
    }

    /** Fetches the member's current state. See {@link #call}. */
    void observe(Consumer<MemberView> onView, Runnable onFailure) {
        call(Function.identity(), onView, onFailure);
    }

    /**
     * Runs {@code work} on the loop. Any thread may call this method.
     *
     * @param onResult runs off the loop, so it may be slow
     * @param onFailure runs if the loop does not respond in time, or if {@code onResult} throws
     */
    <T> void call(Function<MemberView, T> work, Consumer<T> onResult, Runnable onFailure) {
        var result = new CompletableFuture<T>();
        loop.execute(() -> result.complete(work.apply(view.get())));
        var delivered = result.orTimeout(timeoutMs, TimeUnit.MILLISECONDS).thenAcceptAsync(onResult, worker);
        var unused = delivered.exceptionallyAsync(
                failure -> {
                    if (!(failure.getCause() instanceof TimeoutException)) {
                        LOG.error("Failed to build an admin response", failure);
                    }
                    onFailure.run();
                    return null;
                },
                worker);
    }
}
