package dev.quorate.e2e.conformance;

import org.junit.jupiter.api.Test;

/** Runs a few of the published tests of ZooKeeper's Java client and Curator. */
class ShortPartTest {
    @Test
    void resultsAreAsExpected() {
        ConformanceRun.assertAsExpected(TestClass.SHORT_PART);
    }
}
