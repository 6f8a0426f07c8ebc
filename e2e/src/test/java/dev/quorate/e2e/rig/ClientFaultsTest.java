package dev.quorate.e2e.rig;

import java.util.stream.Stream;
import org.junit.jupiter.api.DynamicTest;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestFactory;
import org.junit.jupiter.api.condition.EnabledIfSystemProperty;

/** Beside slow, idle and dead clients, a healthy one is no worse off than on ZooKeeper. */
class ClientFaultsTest extends RigTestBase {
    /** They mostly wait, so they run at once. */
    @TestFactory
    Stream<DynamicTest> fixedScenariosAreNoWorse() throws Exception {
        return play("--parallel=4", "dead-readers", "idle-crowd", "slow-fsync", "dead-lock-holder");
    }

    @TestFactory
    @Tag("full")
    @EnabledIfSystemProperty(named = "quorate.full", matches = "true")
    Stream<DynamicTest> drawnScenariosAreNoWorse() throws Exception {
        return play("clients-101..140");
    }
}
