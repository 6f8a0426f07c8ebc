package dev.quorate.e2e.rig;

import dev.quorate.e2e.Release;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Members of the last release and of this build keep a correct history under the rig's faults. */
@Tag("full")
@EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
class MixedEnsembleFaultsTest extends RigTestBase {
    @TestFactory
    Stream<DynamicTest> historyIsLinearizable() throws Exception {
        return play(
                "--mixed-with=" + Release.last().folder(),
                "slow-leader",
                "lossy-large-write",
                "hiccups-dead-lock-holder",
                "short-outage",
                "members-1..8");
    }
}
