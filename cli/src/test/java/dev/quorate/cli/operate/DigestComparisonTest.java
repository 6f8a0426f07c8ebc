package dev.quorate.cli.operate;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.LinkedHashMap;
import java.util.Map;
import org.junit.jupiter.api.Test;

/** Tests that the members' trees are compared at their newest common zxid. */
class DigestComparisonTest {
    @Test
    void membersAreComparedAtTheirNewestCommonZxid() {
        var digests = new LinkedHashMap<Integer, Map<Long, Long>>();
        digests.put(3, Map.of(128L, 1L, 256L, 2L, 300L, 3L));
        digests.put(1, Map.of(128L, 1L, 256L, 2L, 290L, 9L));
        digests.put(2, Map.of(128L, 1L, 256L, 7L));
        digests.put(4, Map.of(100L, 1L));

        assertThat(DigestComparison.compare(digests))
                .isEqualTo(Map.of(
                        3, DigestComparison.Result.MATCH,
                        1, DigestComparison.Result.MATCH,
                        2, DigestComparison.Result.MISMATCH,
                        4, DigestComparison.Result.UNKNOWN));
    }
}
