package dev.quorate.e2e.conformance;

import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Runs the published tests of kazoo. */
@Tag("full")
class KazooSuiteTest {
    @Test
    void resultsAreAsExpected() {
        ConformanceRun.assertAsExpected("kazoo");
    }
}
