package dev.quorate.bench.client;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests which pairs of members each share of stale reads covers. */
class StaleReadsTest {
    @Test
    void leaderShareCoversOnlyWritesThroughFollowers() {
        int[][] staleOfHundred = {{0, 10, 50}, {4, 2, 4}, {0, 20, 0}};
        var counts = new StaleReads.Counts(3);
        for (int writer = 0; writer < 3; writer++) {
            for (int reader = 0; reader < 3; reader++) {
                for (int i = 0; i < 100; i++) {
                    counts.add(writer, reader, i < staleOfHundred[writer][reader]);
                }
            }
        }
        assertThat(counts.percentages(1)).isEqualTo(new StaleReads(10, 15, 50));
    }
}
