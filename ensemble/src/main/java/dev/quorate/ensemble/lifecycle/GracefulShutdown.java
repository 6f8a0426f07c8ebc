package dev.quorate.ensemble.lifecycle;

import dev.quorate.ensemble.admin.MemberView;
import dev.quorate.ensemble.member.Member;
import dev.quorate.ensemble.member.client.ShutdownOrder;
import dev.quorate.ensemble.net.client.ClientServer;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Prepares a member to exit without disturbing the ensemble. The member hands leadership over, and then keeps serving
 * its clients while load balancers notice that it is no longer ready. If many TLS clients remain, it disconnects them
 * gradually. It accepts and serves clients throughout, and every wait has a time limit.
 */
public final class GracefulShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(GracefulShutdown.class);
    private static final int HAND_OVER_LIMIT_MS = 700;
    private static final int LOOP_LIMIT_MS = 300;
    private static final int POLL_MS = 5;

    /** The other members can take this many TLS clients at once. Each further one adds {@link #MS_PER_CLIENT}. */
    private static final int FEW_CLIENTS = 50;

    private static final int MS_PER_CLIENT = 50;
    private static final int ROUND_MS = 100;

    /** Counts from the signal. Docker kills the process after 10 s. */
    private static final int LAST_DISCONNECT_MS = 7_400;

    private final Executor loop;
    private final Supplier<MemberView> observe;
    private final Member member;
    private final ClientServer clients;
    private final long startNs = System.nanoTime();

    /**
     * @param loop runs tasks on the thread that owns the member
     * @param observe called on the loop
     */
    public GracefulShutdown(Executor loop, Supplier<MemberView> observe, Member member, ClientServer clients) {
        this.loop = loop;
        this.observe = observe;
        this.member = member;
        this.clients = clients;
    }

    /**
     * Blocks until the member has given up leadership and its clients have left or {@code drainMs} have passed. Must
     * not be called on the loop.
     *
     * @param mayPace whether to disconnect a crowd of TLS clients gradually after that
     */
    public void run(int drainMs, boolean mayPace) throws InterruptedException {
        handOver();
        await(observed -> observed.traffic().connections() == 0, drainMs);
        if (mayPace && clients.traffic().tlsSessions() > FEW_CLIENTS && othersKeepQuorum()) {
            disconnectGradually();
            if (othersKeepQuorum()) {
                handOver(); // it may have been elected meanwhile
            }
        }
        await(observed -> observed.traffic().outstanding() == 0, Math.min(drainMs, LOOP_LIMIT_MS));
    }

    private void handOver() throws InterruptedException {
        loop.execute(member::handOverForShutdown);
        await(GracefulShutdown::isHandOverDone, HAND_OVER_LIMIT_MS);
        // If the successor shuts down too, it could hand leadership back. A follower that is asked to hand over
        // declines to become leader.
        loop.execute(() -> member.handOver("about to exit"));
    }

    /** All at once, the clients would queue for TLS handshakes on the other members, time out, and try again. */
    private void disconnectGradually() throws InterruptedException {
        int crowd = clients.traffic().tlsSessions();
        long durationMs = Math.min((long) (crowd - FEW_CLIENTS) * MS_PER_CLIENT, LAST_DISCONNECT_MS - elapsedMs());
        long endMs = elapsedMs() + durationMs;
        ShutdownOrder order = ask(member::shutdownOrder, durationMs).orElse(null);
        if (order == null) {
            return;
        }
        LOG.info("Disconnecting {} TLS clients over {} ms", crowd, durationMs);
        for (long leftMs = endMs - elapsedMs(); leftMs > 0; leftMs = endMs - elapsedMs()) {
            int roundsLeft = (int) Math.ceilDiv(leftMs, ROUND_MS);
            if (!ask(() -> member.othersKeepQuorum() && order.disconnectDue(roundsLeft), leftMs)
                    .orElse(false)) {
                return;
            }
            Thread.sleep(Math.min(leftMs, ROUND_MS));
        }
    }

    /** Without such a quorum the clients have nowhere to go, and are back soonest if this member restarts at once. */
    private boolean othersKeepQuorum() throws InterruptedException {
        return ask(member::othersKeepQuorum, Math.max(LOOP_LIMIT_MS, LAST_DISCONNECT_MS - elapsedMs()))
                .orElse(false);
    }

    private long elapsedMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs);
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

    /** A stalled loop uses up the limit, and does not shorten it. */
    private void await(Predicate<MemberView> condition, int limitMs) throws InterruptedException {
        long endMs = elapsedMs() + limitMs;
        for (long leftMs = limitMs; leftMs > 0; leftMs = endMs - elapsedMs()) {
            if (ask(observe, leftMs).filter(condition).isPresent()) {
                return;
            }
            Thread.sleep(POLL_MS);
        }
    }

    /** Runs the task on the loop. Returns empty if it has not finished within the limit. */
    private <T> Optional<T> ask(Supplier<T> task, long limitMs) throws InterruptedException {
        var answer = new CompletableFuture<T>();
        loop.execute(() -> answer.complete(task.get()));
        try {
            return Optional.of(answer.get(limitMs, TimeUnit.MILLISECONDS));
        } catch (ExecutionException | TimeoutException unresponsive) {
            return Optional.empty();
        }
    }
}
