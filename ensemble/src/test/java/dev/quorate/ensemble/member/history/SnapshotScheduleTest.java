package dev.quorate.ensemble.member.history;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Payload;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests after how many transactions a snapshot is due. */
class SnapshotScheduleTest {
    private static final List<Entry> SMALL = List.of(new Entry(1, 1, new Payload(new byte[100])));

    private static final List<Entry> MEBIBYTE = List.of(new Entry(1, 1, new Payload(new byte[1 << 20])));

    private final SnapshotSchedule schedule = new SnapshotSchedule(0, () -> 1000, 0);

    /** Returns the number of single-transaction batches until a snapshot is due. */
    private static int until(SnapshotSchedule schedule, int znodes) {
        int applied = 0;
        while (!schedule.isDue(znodes, 0)) {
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
        assertThat(until(new SnapshotSchedule(12_300, () -> 1000, 0), 10)).isEqualTo(700);
        assertThat(until(new SnapshotSchedule(-1, () -> 1000, 0), 10)).isEqualTo(1);
    }

    private static int mebibytesUntil(SnapshotSchedule schedule, long treeMebibytes) {
        int applied = 0;
        for (; !schedule.isDue(10, treeMebibytes << 20); applied++) {
            schedule.onApplied(MEBIBYTE);
        }
        schedule.onSnapshotStarted();
        return applied;
    }

    @ParameterizedTest
    @CsvSource({"4194304, 1, 4096", "16384, 1, 16", "16384, 500, 500", "1, 0, 4", "0, 1, 100000", "-1, 1, 100000"})
    void sizeLimitIsRaisedToTheSizeOfTheTree(long limitKb, long treeMebibytes, int expectedMebibytes) {
        assertThat(mebibytesUntil(new SnapshotSchedule(0, () -> 100_000, limitKb), treeMebibytes))
                .isEqualTo(expectedMebibytes);
    }

    @Test
    void smallWritesDoNotReachTheSizeLimitByTheirOverhead() {
        assertThat(until(new SnapshotSchedule(0, () -> 100_000, 16_384), 10)).isEqualTo(100_000);
    }

    @Test
    void membersReachTheSizeLimitAtDifferentTransactions() {
        var early = new SnapshotSchedule(512, () -> 100_000, 16_384);
        assertThat(mebibytesUntil(early, 1)).isEqualTo(12);
        assertThat(mebibytesUntil(early, 1)).isEqualTo(16);
    }
}
