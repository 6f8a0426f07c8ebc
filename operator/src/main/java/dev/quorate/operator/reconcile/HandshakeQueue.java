package dev.quorate.operator.reconcile;

import java.util.ArrayDeque;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;

/**
 * Starts the polls that need a TLS handshake a few at a time. The handshakes of a whole fleet would share the CPU until
 * all time out, and so would each repetition.
 */
final class HandshakeQueue {
    static final int PLACES = 24;

    private final long maxHoldMs;
    private final Executor starter;
    private final ArrayDeque<Supplier<CompletableFuture<?>>> waiting = new ArrayDeque<>();
    private int running;

    /** @param maxHoldMs a poll gives up its place after this time, so that unreachable members delay others little */
    HandshakeQueue(long maxHoldMs, Executor starter) {
        this.maxHoldMs = maxHoldMs;
        this.starter = starter;
    }

    /** @param isRetry whether the member has failed before. Others go first. */
    synchronized void add(Supplier<CompletableFuture<?>> poll, boolean isRetry) {
        if (running < PLACES) {
            running++;
            start(poll);
        } else if (isRetry) {
            waiting.addLast(poll);
        } else {
            waiting.addFirst(poll);
        }
    }

    private void start(Supplier<CompletableFuture<?>> poll) {
        var unused = CompletableFuture.completedFuture(poll)
                .thenComposeAsync(due -> due.get().copy().orTimeout(maxHoldMs, TimeUnit.MILLISECONDS), starter)
                .whenComplete((_, _) -> onPlaceFree());
    }

    private synchronized void onPlaceFree() {
        if (waiting.isEmpty()) {
            running--;
        } else {
            start(waiting.removeFirst());
        }
    }
}
