package dev.quorate.e2e.rig.net;

import java.io.IOException;

/** Carries the packets between hosts. */
interface Fabric {
    /** Gives the host a device named {@code line}. Deleting that device detaches the host. */
    void attach(Host host) throws IOException, InterruptedException;

    void shape(Host from, Host to, Link link) throws IOException, InterruptedException;

    /** Drops all further packets between these ports, in this direction. */
    void drop(Host from, int fromPort, Host to, int toPort) throws IOException, InterruptedException;

    /** Follows the detaching of all hosts. */
    void close() throws InterruptedException;
}
