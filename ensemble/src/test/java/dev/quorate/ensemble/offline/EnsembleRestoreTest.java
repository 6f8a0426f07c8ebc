package dev.quorate.ensemble.offline;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.zab.Zxid;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the epoch in which a restored ensemble starts. */
class EnsembleRestoreTest {
    @Test
    void epochSkipsForcedRecoveriesAndKeepsZxidsPositiveOverManyRestores() throws DataConflictException {
        assertThat(RestoreEpoch.after(7, 0)).isEqualTo(4L << 24);
        for (long random : List.of(0L, -1L, Long.MAX_VALUE)) {
            long epoch = 1;
            for (int restores = 0; restores < 40; restores++) {
                long next = RestoreEpoch.after(epoch, random);
                assertThat(next).isGreaterThan(epoch + (restores < 25 ? 3L << 24 : 0));
                assertThat(Zxid.of(next, Zxid.MAX_COUNTER)).isPositive();
                epoch = next;
            }
        }
        assertThatThrownBy(() -> RestoreEpoch.after(Integer.MAX_VALUE, 0)).hasMessageContaining("No zxids");
    }
}
