package dev.quorate.operator.reconcile;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests when another Lease in the status gives a warning. */
class RivalOperatorTest {
    private static final long EXPIRY_MS = RivalOperator.EXPIRY.toMillis();

    private final RivalOperator rival = new RivalOperator();

    private boolean overwrite(int version, long nowMs) {
        return rival.onOverwritten("other/lease", Integer.toString(version), nowMs);
    }

    @Test
    void leaseThatKeepsReturningIsNamedOnceUntilItStaysAway() {
        assertThat(overwrite(1, 0)).isFalse();
        assertThat(overwrite(2, 30_000)).isFalse();
        assertThat(overwrite(3, 60_000)).isTrue();
        assertThat(overwrite(4, 90_000)).isFalse();
        assertThat(overwrite(5, 90_000)).isFalse();
        assertThat(rival.warning(90_000 + EXPIRY_MS).orElseThrow().message()).contains("other/lease");
        assertThat(rival.warning(90_001 + EXPIRY_MS)).isEmpty();
    }

    @Test
    void staleCacheAfterAMoveToThisInstallationGivesNoWarning() {
        for (int nowMs = 0; nowMs < 10; nowMs++) {
            assertThat(overwrite(1, nowMs)).isFalse();
        }
        assertThat(rival.warning(10)).isEmpty();
    }

    @Test
    void movesThatAreFarApartGiveNoWarning() {
        for (int move = 1; move < 10; move++) {
            assertThat(overwrite(move, move * 2L * EXPIRY_MS)).isFalse();
        }
    }
}
