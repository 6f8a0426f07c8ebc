package dev.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class SeedsTest {
    @Test
    void withoutTimeEachFixedSeedRunsOnce() {
        var seen = new ConcurrentLinkedQueue<Long>();

        new Seeds("test", 5, 3, 100, Duration.ZERO).runInParallel(seen::add);

        assertThat(seen).containsExactlyInAnyOrder(5L, 6L, 7L);
    }

    @Test
    void newSeedsFollowUntilOneFails() {
        var seen = new ArrayList<Long>();
        var seeds = new Seeds("test", 5, 2, 100, Duration.ofDays(1));

        assertThatThrownBy(() -> seeds.run(seed -> {
                    seen.add(seed);
                    if (seed == 102) {
                        throw new IOException("wrong");
                    }
                }))
                .hasMessage("-Dquorate.seed=102: wrong");
        assertThat(seen).containsExactly(5L, 6L, 100L, 101L, 102L);
    }

    @Test
    void failureOnOneThreadEndsTheOthers() {
        var seeds = new Seeds("test", 0, 2, 100, Duration.ofDays(1));

        assertThatThrownBy(() -> seeds.runInParallel(seed -> assertThat(seed).isNotEqualTo(150)))
                .hasMessageStartingWith("-Dquorate.seed=150: ");
    }
}
