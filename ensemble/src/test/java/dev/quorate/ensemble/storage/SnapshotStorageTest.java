package dev.quorate.ensemble.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Zxid;
import java.io.ByteArrayOutputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Writing, loading and purging snapshot files. */
class SnapshotStorageTest {
    private static List<String> files(FakeDisk disk, String prefix) {
        return disk.files().stream().filter(each -> each.contains("/" + prefix)).toList();
    }

    private static StorageRig reopen(StorageRig rig) {
        rig.disk.restart();
        return StorageRig.open(rig.disk).load();
    }

    @Test
    void loadsTheNewestSnapshotAndTheLogAfterIt() {
        StorageRig rig = StorageRig.open(new FakeDisk()).appendEach(StorageRig.entries(1, 1, 10));
        rig.takeSnapshot(Zxid.of(1, 4), "four").takeSnapshot(Zxid.of(1, 7), "seven");
        assertThat(rig.snapshotsTaken).containsExactly(Zxid.of(1, 4), Zxid.of(1, 7));
        StorageRig again = reopen(rig);
        assertThat(again.snapshot()).isEqualTo("seven");
        assertThat(again.loaded).isEqualTo(StorageRig.entries(1, 8, 10));
        assertThat(again.loadedZxid).isEqualTo(Zxid.of(1, 10));
    }

    @Test
    void largeSnapshotRoundTrips() {
        StorageRig rig = StorageRig.open(new FakeDisk()).append(StorageRig.entries(1, 1, 3));
        byte[] content = new byte[3_000_000];
        new Random(1).nextBytes(content);
        rig.storage.beginSnapshot(Zxid.of(1, 3), 1);
        for (int from = 0; from < content.length; from += 300_000) {
            rig.storage.writeSnapshot(new Payload(java.util.Arrays.copyOfRange(content, from, from + 300_000)));
        }
        rig.storage.endSnapshot();
        rig.run();
        String expected = new String(content, java.nio.charset.StandardCharsets.UTF_8);
        assertThat(rig.readSnapshot(9, 100_000)).isEqualTo(expected);
        assertThat(rig.readSnapshot(10, 1_000_000)).isEqualTo(expected);
        rig.snapshotsRead.put(11L, new ByteArrayOutputStream());
        rig.storage.readSnapshot(11, 0, 1_000_000);
        assertThat(Objects.requireNonNull(rig.run().snapshotsRead.get(11L)).size())
                .as("one read spans chunks")
                .isEqualTo(1_000_000);
        assertThat(reopen(rig).snapshot()).isEqualTo(expected);
    }

    @Test
    void emptyLearnerGetsTheLogOnlyIfThereIsNoIntactSnapshot() {
        StorageRig rig = StorageRig.open(new FakeDisk()).append(StorageRig.entries(1, 1, 5));
        long end = Zxid.of(1, 5);
        rig.takeSnapshot(Zxid.of(1, 4), "four");
        assertThat(rig.readHistory(1, Zxid.NONE, end, 10_000)).isEmpty();
        assertThat(rig.readHistory(2, Zxid.of(1, 1), end, 10_000)).isEqualTo(StorageRig.entries(1, 2, 5));

        rig.disk.damage(files(rig.disk, "snapshot-").getFirst(), new byte[100]);
        assertThat(rig.readSnapshot(3, 1000)).isEmpty();
        assertThat(rig.readHistory(4, Zxid.NONE, end, 10_000)).isEqualTo(StorageRig.entries(1, 1, 5));
    }

    @Test
    void oldSnapshotsAndSegmentsArePurged() {
        StorageRig rig = StorageRig.open(new FakeDisk());
        for (int i = 1; i <= 200; i += 20) {
            rig.appendEach(StorageRig.entries(1, i, i + 19)).takeSnapshot(Zxid.of(1, i + 19), "at " + (i + 19));
        }
        assertThat(files(rig.disk, "snapshot-")).hasSize(2);
        assertThat(files(rig.disk, "log-").size()).isBetween(3, 8);
        StorageRig again = reopen(rig);
        assertThat(again.snapshot()).isEqualTo("at 200");
        long floor = again.recovered().floorZxid();
        assertThat(floor).isBetween(Zxid.of(1, 150), Zxid.of(1, 180));
        assertThat(again.recovered().epochEnds()).containsExactly(Zxid.of(1, 200));
        assertThat(again.readHistory(1, floor - 1, Zxid.of(1, 200), 1000)).isEmpty();
        assertThat(again.readHistory(2, floor, Zxid.of(1, 200), 1000))
                .startsWith(StorageRig.entry(1, Zxid.counter(floor) + 1));
    }

    @Test
    void snapshotBeyondTheDurableLogIsRejected() {
        StorageRig rig = StorageRig.open(new FakeDisk()).append(StorageRig.entries(1, 1, 5));
        rig.takeSnapshot(Zxid.of(1, 6), "ahead");
        assertThat(rig.snapshotsTaken).isEmpty();
        assertThat(rig.failures).singleElement().asString().contains("beyond the durable");
    }

    @Test
    void purgeKeepsTheConfiguredAmountOfLog() {
        StorageSettings.Limits limits = new StorageSettings.Limits(4096, 2048, 512, 64 << 10, 1, 16 << 10, 0);
        StorageRig rig = new StorageRig(new FakeDisk(), StorageRig.settings("cluster", "", false, limits));
        rig.appendEach(StorageRig.entries(1, 1, 100)).takeSnapshot(Zxid.of(1, 100), "at 100");
        assertThat(rig.storage.identity().recovered().floorZxid()).isZero();
        assertThat(files(rig.disk, "log-").size()).isBetween(4, 8);
        assertThat(rig.readHistory(1, Zxid.of(1, 75), Zxid.of(1, 100), 1 << 20))
                .isEqualTo(StorageRig.entries(1, 76, 100));
    }

    @Test
    void appendsInterleaveWithALongPurge() {
        StorageRig rig = StorageRig.open(new FakeDisk()).appendEach(StorageRig.entries(1, 1, 200));
        List<Integer> left = new ArrayList<>();
        rig.onAppended = () -> left.add(files(rig.disk, "log-").size());
        rig.storage.beginSnapshot(Zxid.of(1, 200), 1);
        rig.storage.writeSnapshot(StorageRig.payload("two hundred"));
        rig.storage.endSnapshot();
        rig.append(StorageRig.entries(1, 201, 201));
        assertThat(left)
                .singleElement()
                .satisfies(files ->
                        assertThat(files).isGreaterThan(files(rig.disk, "log-").size()));
        assertThat(reopen(rig).snapshot()).isEqualTo("two hundred");
    }

    @Test
    void filesBeingReadAreNotPurged() {
        StorageRig rig = StorageRig.open(new FakeDisk()).appendEach(StorageRig.entries(1, 1, 20));
        rig.readHistory(1, Zxid.NONE, Zxid.of(1, 20), 100);
        rig.takeSnapshot(Zxid.of(1, 20), "twenty");
        rig.storage.readSnapshot(2, 0, 3);
        for (int i = 21; i <= 200; i += 20) {
            rig.appendEach(StorageRig.entries(1, i, i + 19)).takeSnapshot(Zxid.of(1, i + 19), "at " + (i + 19));
        }
        assertThat(rig.readHistory(1, Zxid.of(1, 5), Zxid.of(1, 20), 1 << 20)).isEqualTo(StorageRig.entries(1, 6, 20));
        assertThat(rig.readSnapshot(2, 100)).isEqualTo("twenty");
        assertThat(rig.snapshotReadZxid).isEqualTo(Zxid.of(1, 20));
        rig.storage.endRead(1);
        rig.storage.endRead(2);
        rig.run().append(StorageRig.entries(1, 201, 201)).takeSnapshot(Zxid.of(1, 201), "last");
        assertThat(rig.readHistory(3, Zxid.of(1, 5), Zxid.of(1, 20), 1 << 20)).isEmpty();
        assertThat(files(rig.disk, "snapshot-")).hasSize(2);
    }

    @Test
    void damagedSnapshotFallsBackToAnOlderOne() {
        StorageRig rig = StorageRig.open(new FakeDisk()).appendEach(StorageRig.entries(1, 1, 10));
        rig.takeSnapshot(Zxid.of(1, 4), "four").takeSnapshot(Zxid.of(1, 7), "seven");
        String path = files(rig.disk, "snapshot-").getLast();
        byte[] bytes = rig.disk.bytes(path);
        for (int at = 0; at < bytes.length; at++) {
            FakeDisk damaged = rig.disk.copy();
            byte[] flipped = bytes.clone();
            flipped[at] ^= 16;
            damaged.damage(path, flipped);
            StorageRig again = StorageRig.open(damaged).load();
            assertThat(again.lost()).isNull();
            assertThat(again.snapshot()).as("flipped at " + at).isEqualTo("four");
            assertThat(again.loaded).isEqualTo(StorageRig.entries(1, 5, 10));
        }
    }

    @Test
    void damagedSnapshotIsNeverSentToALearner() {
        StorageRig rig = StorageRig.open(new FakeDisk()).appendEach(StorageRig.entries(1, 1, 10));
        rig.takeSnapshot(Zxid.of(1, 4), "four").takeSnapshot(Zxid.of(1, 7), "seven");
        String path = files(rig.disk, "snapshot-").getLast();
        byte[] flipped = rig.disk.bytes(path).clone();
        flipped[30] ^= 1;
        rig.disk.damage(path, flipped);
        assertThat(rig.readSnapshot(1, 2)).isEqualTo("four");
        assertThat(rig.snapshotReadZxid).isEqualTo(Zxid.of(1, 4));
        assertThat(rig.failures).isEmpty();
    }

    @ParameterizedTest
    @CsvSource({"true, 7", "true, 8", "false, 7", "false, 8"})
    void damagedSnapshotOutlastsPurgesAndRestarts(boolean foundAtStart, int nextSnapshot) {
        StorageRig rig = StorageRig.open(new FakeDisk()).appendEach(StorageRig.entries(1, 1, 20));
        rig.takeSnapshot(Zxid.of(1, 4), "four").takeSnapshot(Zxid.of(1, 7), "seven");
        rig.disk.damage(files(rig.disk, "snapshot-").getLast(), new byte[100]);
        rig = foundAtStart ? reopen(rig) : rig;
        assertThat(rig.readSnapshot(1, 1000)).isEqualTo("four");
        for (int counter = nextSnapshot; counter < 12; counter++) {
            rig = reopen(rig.takeSnapshot(Zxid.of(1, counter), "at " + counter));
            assertThat(rig.snapshot()).isEqualTo("at " + counter);
        }
        assertThat(files(rig.disk, "snapshot.damaged")).map(rig.disk::bytes).containsExactly(new byte[100]);

        rig.disk.damage(files(rig.disk, "snapshot-").getLast(), new byte[200]);
        reopen(rig).takeSnapshot(Zxid.of(1, 20), "last");
        assertThat(files(rig.disk, "snapshot.damaged")).map(rig.disk::bytes).containsExactly(new byte[200]);
        assertThat(files(rig.disk, "snapshot-")).hasSize(2);
    }

    @Test
    void administratorMayMoveADamagedSnapshotAway() throws Exception {
        StorageRig rig = StorageRig.open(new FakeDisk()).appendEach(StorageRig.entries(1, 1, 10));
        String path =
                files(rig.takeSnapshot(Zxid.of(1, 4), "four").disk, "snapshot-").getLast();
        rig.disk.damage(path, new byte[100]);
        StorageRig again = reopen(rig);
        again.disk.delete(path);
        assertThat(again.takeSnapshot(Zxid.of(1, 7), "seven").failures).isEmpty();
        assertThat(reopen(again).snapshot()).isEqualTo("seven");
    }

    @Test
    void losingAllSnapshotsLeavesAHole() {
        StorageRig rig = StorageRig.open(new FakeDisk());
        for (int i = 1; i <= 200; i += 20) {
            rig.appendEach(StorageRig.entries(1, i, i + 19)).takeSnapshot(Zxid.of(1, i + 19), "at " + (i + 19));
        }
        for (String each : files(rig.disk, "snapshot-")) {
            rig.disk.lose(each);
        }
        StorageRig again = reopen(rig);
        assertThat(again.holes()).hasSize(1);
        assertThat(again.holes().getFirst().afterZxid()).isEqualTo(Zxid.NONE);
        assertThat(again.recovered().lastZxid()).isEqualTo(Zxid.of(1, 200));
        assertThat(again.loaded).isEmpty();
        assertThat(again.loadedZxid).isEqualTo(Zxid.NONE);
    }

    @Test
    void lostSegmentBeforeASnapshotIsHarmless() {
        StorageRig rig = StorageRig.open(new FakeDisk()).appendEach(StorageRig.entries(1, 1, 60));
        rig.readHistory(1, Zxid.NONE, Zxid.of(1, 60), 100);
        rig.takeSnapshot(Zxid.of(1, 50), "fifty");
        rig.disk.lose(files(rig.disk, "log-").get(1));
        StorageRig again = reopen(rig);
        assertThat(again.lost()).isNull();
        assertThat(again.snapshot()).isEqualTo("fifty");
        assertThat(again.loaded).isEqualTo(StorageRig.entries(1, 51, 60));
        assertThat(again.recovered().floorZxid()).isGreaterThan(Zxid.of(1, 1));
        assertThat(reopen(again).lost()).isNull();
    }

    @Test
    void logThatEndsBeforeASnapshotResetsTheDisk() {
        FakeDisk disk = new FakeDisk();
        StorageRig rig = StorageRig.open(disk).appendEach(StorageRig.entries(1, 1, 5));
        FakeDisk older = disk.copy();
        rig.append(StorageRig.entries(1, 6, 6)).takeSnapshot(Zxid.of(1, 6), "six");
        String log = files(disk, "log-").getLast();
        disk.damage(log, older.bytes(log));
        assertThat(reopen(rig).lost()).contains("how much");
    }

    @Test
    void crashDuringSnapshotAndPurgeLosesNothing() {
        Random random = new Random(8);
        boolean crashed = true;
        for (long crashAt = 0; crashed; crashAt++) {
            FakeDisk disk = new FakeDisk();
            StorageRig rig = StorageRig.open(disk);
            for (int i = 1; i <= 60; i += 20) {
                rig.appendEach(StorageRig.entries(1, i, i + 19)).takeSnapshot(Zxid.of(1, i + 19), "at " + (i + 19));
            }
            disk.crashAfter(crashAt);
            try {
                rig.append(StorageRig.entries(1, 61, 61)).takeSnapshot(Zxid.of(1, 61), "at 61");
                crashed = false;
            } catch (FakeDisk.Crash e) {
                crashed = true;
            }
            disk.loseVolatile(random);
            StorageRig again = StorageRig.open(disk).load();
            assertThat(again.lost()).as("crash at step " + crashAt).isNull();
            assertThat(again.snapshot()).isIn("at 60", "at 61");
            assertThat(again.loadedZxid).isGreaterThanOrEqualTo(rig.appendedZxid);
        }
    }

    @Test
    void abandonedSnapshotLeavesNoFile() {
        StorageRig rig = StorageRig.open(new FakeDisk()).append(StorageRig.entries(1, 1, 3));
        rig.storage.beginSnapshot(Zxid.of(1, 3), 1);
        rig.storage.writeSnapshot(StorageRig.payload("half"));
        rig.storage.abandonSnapshot();
        rig.run();
        assertThat(files(rig.disk, "snapshot")).isEmpty();
    }
}
