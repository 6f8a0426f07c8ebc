package dev.quorate.sim;

import dev.quorate.sim.member.SimBuilds;
import org.junit.jupiter.api.BeforeEach;

/** Starts three simulated members before each test. */
public abstract class ThreeMembersTestBase extends TestEnsemble {
    protected ThreeMembersTestBase(int peerTimeoutMs) {
        super(1, 3, 0, peerTimeoutMs, 50_000);
    }

    @BeforeEach
    void start() {
        startAll(initialBuild());
    }

    protected int initialBuild() {
        return SimBuilds.NEWEST;
    }
}
