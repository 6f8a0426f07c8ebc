package dev.quorate.ensemble.net.client;

import java.util.ArrayDeque;
import java.util.concurrent.Executor;

/**
 * Limits how long one thread encrypts or assembles large output before it reads its sockets again. A JVM that has just started
 * encrypts a few megabytes a second, so a few large replies would hold up all other clients, and the peers too.
 *
 * <p>Only that thread may use it. Invariant: while a connection waits, the next turn is scheduled.
 */
final class OutputTurns {
    static final long TURN_NS = 2_000_000;

    private final Executor afterSocketReads;
    private final ArrayDeque<Runnable> waiting = new ArrayDeque<>();
    private long spentNs;

    OutputTurns(Executor afterSocketReads) {
        this.afterSocketReads = afterSocketReads;
    }

    boolean hasTime() {
        return spentNs < TURN_NS;
    }

    void spend(long durationNs) {
        boolean hadTime = hasTime();
        spentNs += durationNs;
        if (hadTime && !hasTime()) {
            afterSocketReads.execute(this::nextTurn);
        }
    }

    /** Call this only if there is no time. Connections resume in the order of these calls. */
    void await(Runnable resume) {
        waiting.add(resume);
    }

    private void nextTurn() {
        spentNs = 0;
        while (hasTime() && !waiting.isEmpty()) {
            waiting.remove().run();
        }
    }
}
