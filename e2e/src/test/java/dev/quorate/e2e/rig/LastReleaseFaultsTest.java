package dev.quorate.e2e.rig;

import dev.quorate.e2e.Release;
import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** No client is worse off than on the last release, which may be well ahead of ZooKeeper. */
@Tag("full")
@EnabledIfSystemProperty(named = Release.PROPERTY, matches = ".+", disabledReason = "see .ci/build-releases")
class LastReleaseFaultsTest extends RigTestBase {
    @TestFactory
    Stream<DynamicTest> drawnScenariosAreNoWorse() throws Exception {
        return play("--against=" + Release.last().folder(), "members-101..120", "clients-101..110");
    }
}
