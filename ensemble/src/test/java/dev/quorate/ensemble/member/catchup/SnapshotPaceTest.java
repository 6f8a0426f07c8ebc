package dev.quorate.ensemble.member.catchup;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;

/** After how many entries a snapshot is due. */
class SnapshotPaceTest {
    private static final List<Entry> SMALL = List.of(new Entry(1, 1, new Payload(new byte[100])));

    private final SnapshotSchedule pace = new SnapshotSchedule(0, () -> 1000);

    /** How many entries it takes until one is due, each in a batch of its own. */
    private static int until(SnapshotSchedule pace, int znodes) {
        int applied = 0;
        while (!pace.isDue(znodes)) {
            pace.onApplied(SMALL);
            applied++;
        }
        pace.onSnapshotStarted();
        return applied;
    }

    @Test
    void aSmallTreeIsWrittenAfterSnapCountEntries() {
        assertThat(until(pace, 10)).isEqualTo(1000);
        assertThat(until(pace, 2000)).as("the next one").isEqualTo(1000);
    }

    @Test
    void aLargeTreeIsNotWrittenForAFewEntries() {
        assertThat(until(pace, 100_000)).isEqualTo(50_000);
    }

    @Test
    void theLogTakesLittleOfTheRoomThatIsLeft() {
        pace.onFreeSpace(1 << 30, false);
        assertThat(until(pace, 100_000)).as("each takes 8 KiB of 64 MiB").isBetween(8000, 8192);
        pace.onFreeSpace(8 << 20, false);
        assertThat(until(pace, 10)).as("however small the tree is").isBetween(62, 64);
        pace.onFreeSpace(1 << 20, false);
        assertThat(until(pace, 100_000)).isEqualTo(1000 / 16);
    }

    @Test
    void whoWaitsForOneGetsItAtOnce() {
        pace.request();
        assertThat(until(pace, 100_000)).isZero();
        assertThat(until(pace, 10)).isEqualTo(1000);
    }

    @Test
    void withLittleRoomLeftTheyComeMoreOften() {
        assertThat(pace.onFreeSpace(1 << 30, true)).isTrue();
        assertThat(pace.onFreeSpace(1 << 30, true)).as("not new").isFalse();
        assertThat(until(pace, 100_000)).isEqualTo(1000 / 16);
    }

    @Test
    void membersTakeThemAtDifferentEntries() {
        assertThat(until(new SnapshotSchedule(12_300, () -> 1000), 10)).isEqualTo(700);
        assertThat(until(new SnapshotSchedule(-1, () -> 1000), 10)).isEqualTo(1);
    }
}
