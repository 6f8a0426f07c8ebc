package dev.quorate.testkit;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.junit.jupiter.api.Test;

class SeedsTest {
    private final List<String> ranges = new ArrayList<>();

    @Test
    void withoutTimeEachFixedSeedRunsOnce() {
        var seen = new ConcurrentLinkedQueue<Long>();

        new Seeds(5, 3, 100, Duration.ZERO, ranges::add).runInParallel(seen::add);

        assertThat(seen).containsExactlyInAnyOrder(5L, 6L, 7L);
        assertThat(ranges).isEmpty();
    }

    @Test
    void newSeedsFollowUntilOneFails() {
        var seen = new ArrayList<Long>();
        var seeds = new Seeds(5, 2, 100, Duration.ofDays(1), ranges::add);

        assertThatThrownBy(() -> seeds.run(seed -> {
                    seen.add(seed);
                    if (seed == 102) {
                        throw new IOException("wrong");
                    }
                }))
                .hasMessage("-Dquorate.seed=102: wrong");
        assertThat(seen).containsExactly(5L, 6L, 100L, 101L, 102L);
        assertThat(ranges).containsExactly("100..102");
    }

    @Test
    void failureOnOneThreadEndsTheOthers() {
        var seeds = new Seeds(0, 2, 100, Duration.ofDays(1), ranges::add);

        assertThatThrownBy(() -> seeds.runInParallel(seed -> assertThat(seed).isNotEqualTo(150)))
                .hasMessageStartingWith("-Dquorate.seed=150: ");
    }
}
