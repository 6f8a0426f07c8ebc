package dev.quorate.sim.check;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Zxid;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** The simulator detects logs that disagree at the same zxid. */
class LogMatchingCheckTest {
    private static final Entry LAST_OF_ONE = entry(1, 2, 7);
    private static final Entry FIRST_OF_TWO = entry(2, 1, 8);

    private final LogMatchingCheck proposals = new LogMatchingCheck();

    @BeforeEach
    void propose() {
        proposals.appended(1, List.of(entry(1, 1, 6)), List.of(LAST_OF_ONE, FIRST_OF_TWO));
    }

    @Test
    void identicalEntriesAreAccepted() {
        assertThat(proposals.isNew(FIRST_OF_TWO)).isFalse();
        assertThat(proposals.isNew(entry(2, 2, 8))).isTrue();
        proposals.appended(2, List.of(LAST_OF_ONE), List.of(entry(2, 1, 8)));
        proposals.appended(3, List.of(), List.of(FIRST_OF_TWO));
    }

    @Test
    void differentEntryAtTheSameZxidIsRejected() {
        assertThatThrownBy(() -> proposals.appended(2, List.of(LAST_OF_ONE), List.of(entry(2, 1, 9))))
                .hasMessageContaining("Member 2 has a different log entry at");
    }

    @Test
    void differentHistoryBeforeAnEpochIsRejected() {
        assertThatThrownBy(() -> proposals.appended(2, List.of(entry(1, 1, 6)), List.of(FIRST_OF_TWO)))
                .hasMessageContaining("before");
    }

    private static Entry entry(long epoch, long counter, int content) {
        return new Entry(Zxid.of(epoch, counter), 0, new Payload(new byte[] {(byte) content}));
    }
}
