package dev.quorate.ensemble.lifecycle;

import dev.quorate.ensemble.admin.MemberView;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares a member to exit without disturbing the ensemble. The member hands leadership over, and then keeps serving
 * its clients while load balancers notice that it is no longer ready. Every wait has a time limit.
 */
public final class GracefulShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(GracefulShutdown.class);
    private static final int HAND_OVER_LIMIT_MS = 700;
    private static final int LOOP_LIMIT_MS = 300;
    private static final int POLL_MS = 5;

    private final Executor loop;
    private final Supplier<MemberView> observe;
    private final Consumer<String> handOver;

    /**
     * @param loop runs tasks on the thread that owns the member
     * @param observe called on the loop
     * @param handOver called on the loop, with the reason for the log
     */
    public GracefulShutdown(Executor loop, Supplier<MemberView> observe, Consumer<String> handOver) {
        this.loop = loop;
        this.observe = observe;
        this.handOver = handOver;
    }

    /**
     * Blocks until the member has given up leadership and its clients have left or {@code drainMs} have passed. Must
     * not be called on the loop.
     */
    public void run(int drainMs) throws InterruptedException {
        loop.execute(() -> handOver.accept("shutting down"));
        await(GracefulShutdown::isHandOverDone, HAND_OVER_LIMIT_MS);
        // If the successor shuts down too, it could hand leadership back. A follower that is asked to hand over
        // declines to become leader.
        loop.execute(() -> handOver.accept("about to exit"));
        await(observed -> observed.traffic().connections() == 0, drainMs);
        await(observed -> observed.traffic().outstanding() == 0, Math.min(drainMs, LOOP_LIMIT_MS));
    }

    /** Returns whether the member is in sync with another leader, or has no voter to hand over to. */
    private static boolean isHandOverDone(MemberView observed) {
        var peer = observed.status().peer();
        return switch (peer.role()) {
            case LEADING -> peer.learners().stream().noneMatch(learner -> learner.voter() && learner.inSync());
            case FOLLOWING, OBSERVING -> peer.inSync();
            case LOOKING -> false;
            case BOOTSTRAPPING, STOPPED -> true;
        };
    }

    private void await(Predicate<MemberView> condition, int limitMs) throws InterruptedException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(limitMs);
        while (System.nanoTime() < deadlineNs) {
            var observed = new CompletableFuture<MemberView>();
            loop.execute(() -> observed.complete(observe.get()));
            try {
                if (condition.test(observed.get(LOOP_LIMIT_MS, TimeUnit.MILLISECONDS))) {
                    return;
                }
            } catch (ExecutionException | TimeoutException unresponsive) {
                LOG.warn("The loop did not respond within {} ms; continuing the shutdown", LOOP_LIMIT_MS);
                return;
            }
            Thread.sleep(POLL_MS);
        }
    }
}
