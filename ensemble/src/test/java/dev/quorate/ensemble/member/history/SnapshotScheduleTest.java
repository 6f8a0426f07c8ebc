package dev.quorate.ensemble.member.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests after how many transactions a snapshot is due. */
class SnapshotScheduleTest {
    private static final List<Entry> SMALL = List.of(new Entry(1, 1, new Payload(new byte[100])));

    private final SnapshotSchedule schedule = new SnapshotSchedule(0, () -> 1000);

    /** Returns the number of single-transaction batches until a snapshot is due. */
    private static int until(SnapshotSchedule schedule, int znodes) {
        int applied = 0;
        while (!schedule.isDue(znodes)) {
            schedule.onApplied(SMALL);
            applied++;
        }
        schedule.onSnapshotStarted();
        return applied;
    }

    @Test
    void smallTreeIsWrittenAfterSnapCountTransactions() {
        assertThat(until(schedule, 10)).isEqualTo(1000);
        assertThat(until(schedule, 2000)).as("the next one").isEqualTo(1000);
    }

    @Test
    void largeTreeIsNotWrittenForAFewTransactions() {
        assertThat(until(schedule, 100_000)).isEqualTo(50_000);
    }

    @Test
    void logUsesOnlyAFractionOfTheFreeSpace() {
        schedule.onFreeSpace(1 << 30, false);
        assertThat(until(schedule, 100_000)).as("each takes 8 KiB of 64 MiB").isBetween(8000, 8192);
        schedule.onFreeSpace(8 << 20, false);
        assertThat(until(schedule, 10)).as("however small the tree is").isBetween(62, 64);
        schedule.onFreeSpace(6 << 20, false);
        assertThat(until(schedule, 100_000)).isEqualTo(1000 / 16);
        schedule.onFreeSpace(1 << 20, false);
        assertThat(until(schedule, 100_000))
                .as("before the kept logs fill the disk")
                .isEqualTo(16);
    }

    @Test
    void requestedSnapshotIsDueImmediately() {
        schedule.request();
        assertThat(until(schedule, 100_000)).isZero();
        assertThat(until(schedule, 10)).isEqualTo(1000);
    }

    @Test
    void snapshotsAreMoreFrequentWhenSpaceIsLow() {
        assertThat(schedule.onFreeSpace(1 << 30, true)).isTrue();
        assertThat(schedule.onFreeSpace(1 << 30, true)).as("already low").isFalse();
        assertThat(until(schedule, 100_000)).isEqualTo(1000 / 16);
    }

    @Test
    void membersTakeSnapshotsAtDifferentTransactions() {
        assertThat(until(new SnapshotSchedule(12_300, () -> 1000), 10)).isEqualTo(700);
        assertThat(until(new SnapshotSchedule(-1, () -> 1000), 10)).isEqualTo(1);
    }
}
