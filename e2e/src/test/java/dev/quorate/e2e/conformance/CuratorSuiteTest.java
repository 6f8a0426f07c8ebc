package dev.quorate.e2e.conformance;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the published tests of Curator. */
@Tag("full")
class CuratorSuiteTest {
    @Test
    void resultsAreAsExpected() {
        ConformanceRun.assertAsExpected("curator");
    }
}
