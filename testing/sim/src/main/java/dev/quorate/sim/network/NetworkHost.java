package dev.quorate.sim.network;

import org.jspecify.annotations.Nullable;

/** A running process as seen by the network. A restarted process is a new host. */
public interface NetworkHost {
    int id();

    /** False once it has crashed. */
    boolean isRunning();

    /** Whether it accepts new connections. A paused process does not. */
    boolean isAccepting();

    /** Queues an input for its loop. */
    void post(String what, long number, @Nullable Object detail, Runnable input);
}
