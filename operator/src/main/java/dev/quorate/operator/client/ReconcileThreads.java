package dev.quorate.operator.client;

import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Future;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.Semaphore;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;

/**
 * The threads that run reconciliations. The pool grows by one thread for each that waits for a member or for admission, so
 * members and webhooks that hang cannot delay the repair of other ensembles.
 */
public final class ReconcileThreads extends ThreadPoolExecutor {
    /** The pool that runs the current thread, if any. */
    private static final ThreadLocal<ReconcileThreads> POOL = new ThreadLocal<>();

    /** A creation that takes less time only shows a busy API server, which must not get more calls at once. */
    private static final long SLOW_ADMISSION_MS = 2_000;

    /** The creations share a connection with the Lease, and the API server allows about 100 calls on it at once. */
    private static final int MAX_SLOW_ADMISSIONS = 64;

    private final Semaphore slowAdmissions = new Semaphore(MAX_SLOW_ADMISSIONS);

    /** @param threads how many reconciliations work at once */
    public ReconcileThreads(int threads) {
        super(
                threads,
                threads,
                0,
                TimeUnit.SECONDS,
                new LinkedBlockingQueue<>(),
                Thread.ofPlatform().name("reconcile-", 1).factory());
    }

    @Override
    protected void beforeExecute(Thread thread, Runnable task) {
        POOL.set(this);
    }

    /** Waits for a member's response, and lets another reconciliation work meanwhile. */
    public static <T> T await(Future<T> response, long timeoutSeconds)
            throws ExecutionException, TimeoutException, InterruptedException {
        Optional<ReconcileThreads> pool = Optional.ofNullable(POOL.get());
        pool.ifPresent(ReconcileThreads::grow);
        try {
            return response.get(timeoutSeconds, TimeUnit.SECONDS);
        } finally {
            pool.ifPresent(ReconcileThreads::shrink);
        }
    }

    /** If this thread's creation turns out to be slow, lets another reconciliation work until it completes. */
    static void onCreationSent(CompletableFuture<?> response) {
        ReconcileThreads pool = POOL.get();
        if (pool != null) {
            CompletableFuture.delayedExecutor(SLOW_ADMISSION_MS, TimeUnit.MILLISECONDS, Runnable::run)
                    .execute(() -> pool.growUntil(response));
        }
    }

    private void growUntil(CompletableFuture<?> response) {
        if (!response.isDone() && slowAdmissions.tryAcquire()) {
            grow();
            var unused = response.whenComplete((result, failure) -> {
                shrink();
                slowAdmissions.release();
            });
        }
    }

    private synchronized void grow() {
        setMaximumPoolSize(getMaximumPoolSize() + 1);
        setCorePoolSize(getCorePoolSize() + 1);
    }

    private synchronized void shrink() {
        setCorePoolSize(getCorePoolSize() - 1);
        setMaximumPoolSize(getMaximumPoolSize() - 1);
    }
}
