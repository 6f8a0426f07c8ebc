package dev.quorate.ensemble.lifecycle;

import dev.quorate.ensemble.admin.MemberView;
import dev.quorate.ensemble.member.Member;
import dev.quorate.ensemble.net.client.ClientServer;
import dev.quorate.ensemble.zab.PeerView;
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
 * its clients while load balancers notice that it is no longer ready. If many remain, it disconnects them gradually.
 * Every wait has a time limit.
 */
public final class GracefulShutdown {
    private static final Logger LOG = LoggerFactory.getLogger(GracefulShutdown.class);
    private static final int HAND_OVER_LIMIT_MS = 700;
    private static final int LOOP_LIMIT_MS = 300;
    private static final int POLL_MS = 5;

    /** The other members can take this many clients at once. Each further one adds {@link #MS_PER_CLIENT}. */
    private static final int FEW_CLIENTS = 50;

    private static final int MS_PER_CLIENT = 50;
    private static final int ROUND_MS = 100;

    /** Counts from the signal. Docker kills the process after 10 s. */
    private static final int LAST_DISCONNECT_MS = 7_400;

    /** Under a CPU limit, the hand-over can outlast the drain. A longer time without a quorum ends the pacing. */
    private static final int ELECTION_LIMIT_MS = 2_000;

    private final Executor loop;
    private final Supplier<MemberView> observe;
    private final Member member;
    private final ClientServer clients;
    private final long startNs = System.nanoTime();

    /** Until when the member counts as part of an ensemble that can take its clients. The loop writes this. */
    private volatile long hasPeersUntilMs;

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
     * @param mayPace whether to disconnect a crowd of clients gradually after that
     */
    public void run(int drainMs, boolean mayPace) throws InterruptedException {
        handOver();
        await(observed -> observed.traffic().connections() == 0, drainMs);
        if (mayPace && clients.traffic().connections() > FEW_CLIENTS && hasPeers()) {
            disconnectGradually();
            if (hasPeers()) {
                handOver(); // it may have been elected meanwhile
            }
        }
        await(observed -> observed.traffic().outstanding() == 0, Math.min(drainMs, LOOP_LIMIT_MS));
    }

    private void handOver() throws InterruptedException {
        loop.execute(() -> {
            checkPeers();
            member.handOverForShutdown();
        });
        await(GracefulShutdown::isHandOverDone, HAND_OVER_LIMIT_MS);
        // If the successor shuts down too, it could hand leadership back. A follower that is asked to hand over
        // declines to become leader.
        loop.execute(() -> {
            checkPeers();
            member.handOver("about to exit");
        });
    }

    /** All at once, the clients would queue for TLS handshakes on the other members, time out, and try again. */
    private void disconnectGradually() throws InterruptedException {
        clients.stopAccepting();
        int crowd = clients.traffic().connections();
        long durationMs = Math.min((long) (crowd - FEW_CLIENTS) * MS_PER_CLIENT, LAST_DISCONNECT_MS - elapsedMs());
        long endMs = elapsedMs() + durationMs;
        LOG.info("Disconnecting {} clients over {} ms", crowd, durationMs);
        for (long leftMs = durationMs; leftMs > 0; leftMs = endMs - elapsedMs()) {
            if (!hasPeers() || clients.traffic().connections() == 0) {
                return;
            }
            int roundsLeft = (int) Math.ceilDiv(leftMs, ROUND_MS);
            loop.execute(() -> {
                checkPeers();
                member.disconnectForShutdown(roundsLeft);
            });
            Thread.sleep(Math.min(leftMs, ROUND_MS));
        }
    }

    private void checkPeers() {
        PeerView peer = member.view();
        if (peer.inSync()
                && (peer.isSyncedLearner() || peer.configuration().voters().size() > 1)) {
            hasPeersUntilMs = elapsedMs() + HAND_OVER_LIMIT_MS + ELECTION_LIMIT_MS;
        }
    }

    private boolean hasPeers() {
        return elapsedMs() < hasPeersUntilMs;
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
