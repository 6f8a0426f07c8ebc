package dev.quorate.e2e.rig;

import java.io.IOException;
import java.util.List;

/** The client libraries. */
enum Library {
    JAVA,
    KAZOO,
    GO,
    AIOZK,
    RUST;

    /**
     * aiozk and the Rust client pick a member at random, so each is given only one, and both runs stay comparable. They
     * also use no TLS: aiozk has none, and the Rust client would have to compile AWS-LC.
     */
    boolean usesOnePlainPort() {
        return this == AIOZK || this == RUST;
    }

    /** The calling thread must be on the client's host. */
    Client connect(Run run, List<Member> members, int timeoutSeconds, Client.Listener listener) throws IOException {
        return this == JAVA
                ? new JavaClient(run.ensemble(), members, timeoutSeconds, listener)
                : new ProgramClient(run, this, members, timeoutSeconds, listener);
    }
}
