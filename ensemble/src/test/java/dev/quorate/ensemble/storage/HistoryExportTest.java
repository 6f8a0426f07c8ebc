package dev.quorate.ensemble.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.storage.io.LogExecutor;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.wire.history.HistoryPiece;
import dev.quorate.ensemble.wire.history.HistoryRange;
import dev.quorate.ensemble.wire.history.HistorySource;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Tests that purging keeps the snapshots and log that an open export or the retention period needs, and that low disk
 * space overrides the retention period. Log entry N has the timestamp 1000 + N.
 */
class HistoryExportTest {
    private static final int ENTRIES_PER_SNAPSHOT = 10;

    private final FakeDisk disk = new FakeDisk();

    private FileStorage open(long retentionMs) throws IOException {
        var limits = new StorageSettings.Limits(4096, 2048, 512, 64 << 10, 2, 0, 1 << 20, retentionMs);
        var storage = FileStorage.open(
                disk, new Immediately(), result -> {}, StorageRig.settings("cluster", "", false, limits));
        storage.setListener(StorageRig.open(new FakeDisk()));
        return storage;
    }

    /** Runs disk work on the calling thread, because an export waits for it. */
    private static final class Immediately implements LogExecutor {
        @Override
        public void execute(Runnable task) {
            task.run();
        }

        @Override
        public void close() {
            // No task is ever pending.
        }
    }

    private static void write(FileStorage storage, int from, int to) {
        write(storage, from, to, 0);
    }

    private static void write(FileStorage storage, int from, int to, long clockErrorMs) {
        for (Entry right : StorageRig.entries(1, from, to)) {
            var entry = new Entry(right.zxid(), right.timeMs() + clockErrorMs, right.payload());
            storage.append(1, List.of(entry));
            if (Zxid.counter(entry.zxid()) % ENTRIES_PER_SNAPSHOT == 0) {
                storage.beginSnapshot(entry.zxid(), entry.timeMs());
                storage.writeSnapshot(StorageRig.payload("snapshot"));
                storage.endSnapshot();
            }
        }
    }

    private static HistoryRange upToTimeOf(int counter) {
        return new HistoryRange(HistoryRange.NO_LIMIT, 1000 + counter, HistoryRange.NO_LIMIT);
    }

    private static List<Entry> readLog(HistorySource source, int lastCounter) throws IOException {
        var entries = new ArrayList<Entry>();
        try (source) {
            while (true) {
                HistoryPiece piece = source.next();
                if (piece instanceof HistoryPiece.Log log) {
                    entries.addAll(log.entries());
                } else if (piece instanceof HistoryPiece.End end) {
                    assertThat(end.zxid()).isEqualTo(Zxid.of(1, lastCounter));
                    return entries;
                }
            }
        }
    }

    @Test
    void openExportKeepsItsLogUntilItIsClosed() throws IOException {
        FileStorage storage = open(0);
        write(storage, 1, 105);
        HistorySource source = storage.exports().open(upToTimeOf(97));
        write(storage, 106, 200);

        assertThat(readLog(source, 97)).isEqualTo(StorageRig.entries(1, 91, 97));
        write(storage, 201, 210);
        assertThat(disk.files()).filteredOn(name -> name.contains("/log-")).hasSizeLessThan(6);
        assertThatThrownBy(() -> storage.exports().open(upToTimeOf(97)))
                .hasMessageContaining("The oldest retained state is zxid 0x1000000c8");
    }

    @Test
    void retentionCoversItsWholePeriodWithFewSnapshots() throws IOException {
        int periodMs = 200;
        FileStorage storage = open(periodMs);
        for (int last = 50; last <= 600; last += 50) {
            write(storage, last - 49, last);
            int oldest = Math.max(1, last - periodMs);
            readLog(storage.exports().open(upToTimeOf(oldest)), oldest);
            assertThat(disk.files())
                    .filteredOn(name -> name.contains("/snapshot-"))
                    .hasSizeLessThanOrEqualTo(2 + 6);
        }
        assertThatThrownBy(() -> storage.exports().open(upToTimeOf(300))).hasMessageContaining("oldest retained state");
    }

    @Test
    void lowDiskSpaceOverridesRetention() throws IOException {
        FileStorage storage = open(1_000_000);
        write(storage, 1, 100);
        readLog(storage.exports().open(upToTimeOf(5)), 5);

        disk.usableBytes(1 << 19);
        write(storage, 101, 110);

        assertThatThrownBy(() -> storage.exports().open(upToTimeOf(5))).hasMessageContaining("oldest retained state");
    }

    /** The wrong clock lasts for one entry, or for several snapshots and segments. */
    @ParameterizedTest
    @CsvSource({"86400000, 41", "86400000, 75", "-900, 41", "-900, 75"})
    void timesBeforeAndAfterAWrongClockSelectTheirOwnEntries(long clockErrorMs, int lastWrong) throws IOException {
        FileStorage storage = open(1_000_000_000);
        write(storage, 1, 40);
        write(storage, 41, lastWrong, clockErrorMs);
        write(storage, lastWrong + 1, 120);

        for (int counter = 1; counter <= 120; counter++) {
            if (counter < 40 || counter > lastWrong) {
                readLog(storage.exports().open(upToTimeOf(counter)), counter);
            }
        }
    }

    @Test
    void historySinceATimeDoesNotStartAtASnapshotOfAClockThatWasBehind() throws IOException {
        FileStorage storage = open(1_000_000);
        write(storage, 1, 40);
        write(storage, 41, 50, -900);
        var since = new HistoryRange(HistoryRange.NO_LIMIT, HistoryRange.NO_LIMIT, 1035);

        assertThat(readLog(storage.exports().open(since), 50)).containsAll(StorageRig.entries(1, 35, 40));
    }

    @Test
    void retentionResumesAfterAClockThatWasAhead() throws IOException {
        FileStorage storage = open(200);
        write(storage, 1, 40);
        write(storage, 41, 50, 86_400_000);
        write(storage, 51, 600);

        readLog(storage.exports().open(upToTimeOf(400)), 400);
        assertThatThrownBy(() -> storage.exports().open(upToTimeOf(300))).hasMessageContaining("oldest retained state");
    }
}
