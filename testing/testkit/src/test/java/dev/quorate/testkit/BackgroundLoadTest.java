package dev.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.time.Duration;
import org.junit.jupiter.api.Test;

/** A load that fails must fail its test. */
class BackgroundLoadTest {
    @Test
    void failureEndsTheWaitAndIsThrownOnClose() {
        var wrong = new AssertionError("wrong data");
        var load = new BackgroundLoad("reader").repeat(() -> {
            throw wrong;
        });

        assertThatThrownBy(() -> load.await(Duration.ofMinutes(1), () -> false)).hasCause(wrong);
        assertThatThrownBy(load::close).hasCause(wrong);
    }
}
