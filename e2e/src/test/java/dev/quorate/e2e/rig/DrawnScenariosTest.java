package dev.quorate.e2e.rig;

import dev.quorate.e2e.Release;
import dev.quorate.testkit.Seeds;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Runs drawn scenarios, two for each test, with the seeds from {@code -Dquorate.firstSeed} on. */
@Tag("full")
class DrawnScenariosTest extends RigTestBase {
    @TestFactory
    Stream<DynamicTest> clientFaultsAreNoWorseThanOnZooKeeper() throws Exception {
        long seed = firstSeed();
        return play("clients-" + seed, "clients-" + (seed + 1));
    }

    @TestFactory
    Stream<DynamicTest> memberFaultsAreNoWorseThanOnZooKeeper() throws Exception {
        long seed = firstSeed();
        return play("members-" + seed, "members-" + (seed + 1));
    }

    /** The release may be well ahead of ZooKeeper, which would hide a regression. */
    @TestFactory
    @EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
    Stream<DynamicTest> faultsAreNoWorseThanOnTheLastRelease() throws Exception {
        long seed = firstSeed();
        return play("--against=" + Release.last().folder(), "members-" + seed, "clients-" + (seed + 1));
    }

    @TestFactory
    @EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
    Stream<DynamicTest> historyBesideTheLastReleaseIsLinearizable() throws Exception {
        long seed = firstSeed();
        return play("--mixed-with=" + Release.last().folder(), "members-" + seed, "members-" + (seed + 1));
    }

    /** It guards the expiry of a dead client's session. */
    @TestFactory
    Stream<DynamicTest> seedThatFoundAFaultPasses() throws Exception {
        return play("members-112");
    }

    private static long firstSeed() {
        long seed = Seeds.firstNew();
        System.out.println("New seeds: " + seed + ".." + (seed + 1));
        return seed;
    }
}
