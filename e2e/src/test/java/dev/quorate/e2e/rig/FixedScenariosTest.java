package dev.quorate.e2e.rig;

import dev.quorate.e2e.Release;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** In the {@link FixedScenarios}, a healthy client is no worse off than on ZooKeeper. */
@Tag("full")
class FixedScenariosTest extends RigTestBase {
    /** Each scenario shows its fault in every run, so one run without a finding suffices. */
    private static final String RUNS = "--runs=2";

    /** They mostly wait, so they run at once. */
    @TestFactory
    Stream<DynamicTest> clientFaultsAreNoWorse() throws Exception {
        return play(RUNS, "--parallel=4", "dead-readers", "idle-crowd", "slow-fsync", "dead-lock-holder");
    }

    @TestFactory
    Stream<DynamicTest> memberFaultsAreNoWorse() throws Exception {
        return play(
                RUNS,
                "slow-leader",
                "lossy-large-write",
                "hiccups-dead-lock-holder",
                "hiccups-catch-up",
                "short-outage",
                "cut-off-leader",
                "cut-off-follower",
                "large-packets-dropped");
    }

    @TestFactory
    @EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
    Stream<DynamicTest> historyBesideTheLastReleaseIsLinearizable() throws Exception {
        return play("--mixed-with=" + Release.last().folder(), "short-outage");
    }
}
