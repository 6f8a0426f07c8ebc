package dev.quorate.e2e.rig;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** With a slow network or a sick member, a client is no worse off than on ZooKeeper. */
@Tag("full")
class MemberFaultsTest extends RigTestBase {
    @ParameterizedTest
    @ValueSource(
            strings = {
                "slow-leader",
                "lossy-large-write",
                "hiccups-dead-lock-holder",
                "hiccups-catch-up",
                "short-outage",
                "cut-off-leader",
                "cut-off-follower",
                "large-packets-dropped"
            })
    void fixedScenarioPasses(String name) throws Throwable {
        for (DynamicTest verdict : play(name).toList()) {
            verdict.getExecutable().execute();
        }
    }

    @TestFactory
    Stream<DynamicTest> drawnScenariosAreNoWorse() throws Exception {
        return play("members-101..140");
    }
}
