package dev.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

class LinuxConditionTest {
    @Test
    void testRunsOnLinux() {
        assertThat(LinuxCondition.evaluate("Linux").isDisabled()).isFalse();
    }

    @Test
    void testIsSkippedElsewhereWithAReason() {
        var result = LinuxCondition.evaluate("Mac OS X");
        assertThat(result.isDisabled()).isTrue();
        assertThat(result.getReason().orElseThrow()).contains("Mac OS X", "needs Linux");
    }
}
