package dev.quorate.ensemble.net.peer;

import java.util.function.BooleanSupplier;

/**
 * The attempts to replace a link during one silence. A firewall may have forgotten its connection, or TCP may wait for
 * seconds before it retransmits after an outage.
 *
 * <p>Invariant: a link is replaced only if a new connection works while the old one stays silent. A slow network or a
 * paused peer delays both alike. A complete handshake replaces the link on any release, so the new connection withholds
 * its proof until then. Runs on the loop's thread.
 */
public final class LinkReplacement {
    private static final int ROUND_TRIPS = 3;

    private final BooleanSupplier isNeeded;
    private final long keepaliveMs;
    private boolean cancelled;
    private int attempts;
    private int openSteps;

    public LinkReplacement(BooleanSupplier isNeeded, long keepaliveMs) {
        this.isNeeded = isNeeded;
        this.keepaliveMs = keepaliveMs;
    }

    /** The old link has delivered something. */
    void cancel() {
        cancelled = true;
    }

    boolean isNeeded() {
        return !cancelled && isNeeded.getAsBoolean();
    }

    /** A paused peer's kernel accepts connections, and each would cost the peer a handshake when it resumes. */
    boolean needsAttempt() {
        return openSteps == 0 && isNeeded();
    }

    /** Returns the number of the attempt, from 0. */
    int beginAttempt() {
        return attempts++;
    }

    /** A step is an open connection, or the grace after a {@link Knock}. */
    void onStepStarted() {
        openSteps++;
    }

    void onStepEnded() {
        openSteps--;
    }

    /** Returns the time in which a working link would deliver something, if the peer's answer has taken this long. */
    long graceMs(long answerMs) {
        return keepaliveMs + ROUND_TRIPS * answerMs;
    }
}
