package dev.quorate.e2e.conformance;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the published tests of ZooKeeper's Java client. */
@Tag("full")
class ZooKeeperSuiteTest {
    @Test
    void resultsAreAsExpected() {
        ConformanceRun.assertAsExpected("zookeeper");
    }
}
