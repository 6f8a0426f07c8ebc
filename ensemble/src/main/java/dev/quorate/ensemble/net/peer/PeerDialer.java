package dev.quorate.ensemble.net.peer;

import dev.quorate.ensemble.member.port.Transport.PeerAddress;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.ThreadLocalRandom;
import org.jspecify.annotations.Nullable;

/**
 * Dials one peer, with backoff, until a link to it is up. It tries the peer's addresses in turn.
 *
 * <p>A new peer is dialed at once. After a link breaks, the member with the larger id dials first. The other member
 * dials after the timeout, because the network may allow connections in one direction only. Runs on the loop.
 */
final class PeerDialer {
    private static final int MIN_BACKOFF_MS = 20;
    private static final int MAX_BACKOFF_MS = 500;

    /** Opens connections and runs timers for a dialer. */
    interface Connector {
        /** Starts a connection attempt. Runs {@code onFailure} on the loop if no TCP connection results. */
        void dial(PeerAddress peer, Runnable onFailure);

        /** Starts an attempt to replace a silent link. */
        void dialBeside(PeerAddress peer, LinkReplacement replacement);

        /** Runs the task on the loop after the delay. */
        Future<?> schedule(Runnable task, int delayMs);
    }

    private final Connector connector;
    private final int redialDelayMs;
    /** The first address is dialed next. An address that fails moves to the back. */
    private final List<PeerAddress> addresses;

    private int backoffMs = MIN_BACKOFF_MS;
    private boolean dialing;
    private boolean up;
    private boolean stopped;
    private @Nullable Future<?> timer;

    /**
     * @param redialDelayMs the wait after a link breaks, in addition to the backoff
     * @param up whether a link is up already
     */
    PeerDialer(Connector connector, List<PeerAddress> addresses, int redialDelayMs, boolean up) {
        this.connector = connector;
        this.addresses = new ArrayList<>(addresses);
        this.up = up;
        this.redialDelayMs = redialDelayMs;
    }

    void start() {
        dial();
    }

    void stop() {
        stopped = true;
        cancelTimer();
    }

    /**
     * Replaces the addresses and leaves an existing link up. Without a link, a new address is dialed at once, because
     * an attempt at the old address may fail only at its timeout.
     */
    void setAddresses(List<PeerAddress> updated) {
        var added = new ArrayList<>(updated);
        added.removeAll(addresses);
        addresses.retainAll(updated);
        addresses.addAll(0, added);
        if (!added.isEmpty()) {
            backoffMs = MIN_BACKOFF_MS;
            cancelTimer();
            dialing = false;
            dial();
        }
    }

    void onLinkUp() {
        up = true;
        dialing = false;
        cancelTimer();
    }

    /** @param uptimeMs how long the link was up; a long-lived link resets the backoff */
    void onLinkDown(long uptimeMs) {
        up = false;
        if (uptimeMs > MAX_BACKOFF_MS) {
            backoffMs = MIN_BACKOFF_MS;
        }
        schedule(redialDelayMs);
    }

    void dialBeside(LinkReplacement replacement) {
        connector.dialBeside(addresses.get(replacement.beginAttempt() % addresses.size()), replacement);
    }

    void onDialFailed() {
        dialing = false;
        if (!up) {
            Collections.rotate(addresses, -1);
            schedule(0);
        }
    }

    private void schedule(int extraMs) {
        cancelTimer();
        if (stopped) {
            return;
        }
        int delayMs = extraMs + ThreadLocalRandom.current().nextInt(backoffMs / 2, backoffMs + 1);
        backoffMs = Math.min(MAX_BACKOFF_MS, backoffMs * 2);
        timer = connector.schedule(this::dial, delayMs);
    }

    private void dial() {
        if (!up && !dialing && !stopped) {
            dialing = true;
            connector.dial(addresses.getFirst(), this::onDialFailed);
        }
    }

    private void cancelTimer() {
        if (timer != null) {
            timer.cancel(false);
        }
    }
}
