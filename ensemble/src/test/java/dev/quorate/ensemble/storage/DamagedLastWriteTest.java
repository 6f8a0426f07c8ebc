package dev.quorate.ensemble.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.offline.OfflineDataDir;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how recovery tells a damaged last batch that no mark covers from a torn one, and how it is repaired. */
class DamagedLastWriteTest {
    private static final int SECTOR = 512;
    /** The last batch follows the segment's header and one batch. */
    private static final int LAST_BATCH = 2 * SECTOR;

    private static final List<Entry> FIRST = StorageRig.entries(1, 1, 1);
    /** Spans two sectors. */
    private static final List<Entry> LAST = StorageRig.entries(1, 2, 5);

    private static final int LAST_BYTES =
            32 + LAST.stream().mapToInt(entry -> 32 + entry.payload().size()).sum();

    private static FakeDisk written(long currentEpoch, List<Entry> last) {
        return written(currentEpoch, last, SECTOR);
    }

    private static FakeDisk written(long currentEpoch, List<Entry> last, int sector) {
        FakeDisk disk = new FakeDisk();
        var limits = new StorageSettings.Limits(8L * sector, 4 * sector, sector, 64 << 10, 2, 0, 0);
        StorageRig rig = new StorageRig(disk, StorageRig.settings("cluster", "", false, limits)).append(FIRST);
        rig.storage.saveEpochs(1, currentEpoch, currentEpoch);
        assertThat(rig.run().append(last).failures).isEmpty();
        disk.restart();
        return disk;
    }

    private static FakeDisk damaged(FakeDisk disk, Consumer<byte[]> damage) {
        FakeDisk copy = disk.copy();
        String path = DamageTest.segments(copy).getLast();
        byte[] bytes = copy.bytes(path).clone();
        damage.accept(bytes);
        copy.damage(path, bytes);
        return copy;
    }

    private static FakeDisk flipped(FakeDisk disk, int inBatch) {
        return damaged(disk, bytes -> bytes[LAST_BATCH + inBatch] ^= 1);
    }

    private static void assertWhole(FakeDisk disk, long lastZxid) {
        disk.restart();
        StorageRig rig = StorageRig.open(disk).load();
        assertThat(rig.holes()).isEmpty();
        assertThat(rig.loadedZxid).isEqualTo(lastZxid);
        assertThat(rig.append(StorageRig.entries(9, 1, 1)).failures).isEmpty();
    }

    @Test
    void bitFlipAnywhereLeavesAHoleThatTheLostEntriesFill() {
        FakeDisk written = written(1, LAST);
        for (int at = 0; at < LAST_BYTES; at += 3) {
            FakeDisk disk = flipped(written, at);
            StorageRig rig = StorageRig.open(disk);
            assertThat(rig.holes()).as("byte %d", at).singleElement().matches(Hole::isLastWrite);
            assertThat(rig.recovered().lastZxid()).isGreaterThanOrEqualTo(Zxid.of(1, 5));

            for (Entry entry : DamageTest.between(LAST, rig.holes().getFirst())) {
                assertThat(rig.whole).as("byte %d", at).isNull();
                rig.fill(List.of(entry));
            }
            assertThat(rig.whole).as("byte %d", at).isNotNull();
            assertWhole(disk, Zxid.of(1, 5));
        }
    }

    @Test
    void holeSurvivesARestartUntilItIsDropped() {
        FakeDisk disk = flipped(written(1, LAST), LAST_BYTES - 1);
        StorageRig.open(disk).idle().close();
        StorageRig rig = StorageRig.open(disk);
        assertThat(rig.holes()).containsExactly(new Hole(Zxid.of(1, 4), Zxid.of(1, 5), true));

        assertThat(rig.fill(List.of()).failures).isEmpty();
        assertWhole(disk, Zxid.of(1, 4));
    }

    @Test
    void garbageLeavesAHoleThatCoversAllThatTheBatchCouldHold() {
        FakeDisk disk =
                damaged(written(1, LAST), bytes -> Arrays.fill(bytes, LAST_BATCH, LAST_BATCH + 2 * SECTOR, (byte) 7));
        StorageRig rig = StorageRig.open(disk);
        assertThat(rig.holes()).containsExactly(new Hole(Zxid.of(1, 1), Zxid.of(1, 32), true));

        assertThat(rig.fill(LAST).holes).containsExactly(new Hole(Zxid.of(1, 5), Zxid.of(1, 32), true));
        rig.fill(List.of());
        assertWhole(disk, Zxid.of(1, 5));
    }

    @Test
    void offlineReaderReportsTheDamage(@TempDir Path folder) throws IOException {
        FakeDisk disk = flipped(written(1, LAST), LAST_BYTES - 1);
        for (String path : List.of(
                "data/epoch.0", "data/epoch.1", DamageTest.segments(disk).getLast())) {
            Files.createDirectories(folder.resolve(path).getParent());
            Files.write(folder.resolve(path), disk.bytes(path));
        }
        var files = new OfflineDataDir(folder.resolve("data"), folder.resolve("log"));

        assertThat(files.log()).isEqualTo(new OfflineDataDir.Log(Zxid.NONE, Zxid.of(1, 4), 1, false, false));
        assertThat(files.damage()).singleElement().asString().contains("last write, after zxid 0x100000004");
    }

    @Test
    void tornBatchIsDroppedWithoutAPeer() {
        FakeDisk written = written(1, LAST);
        for (int at : List.of(LAST_BATCH, LAST_BATCH + SECTOR)) {
            assertWhole(damaged(written, bytes -> Arrays.fill(bytes, at, at + SECTOR, (byte) 0)), Zxid.of(1, 1));
        }
        String path = DamageTest.segments(written).getLast();
        written.damage(path, Arrays.copyOf(written.bytes(path), LAST_BATCH + SECTOR));
        assertWhole(written, Zxid.of(1, 1));
    }

    @Test
    void zerosInAValidRecordDoNotMakeABatchTorn() {
        var zeros = new Entry(Zxid.of(1, 2), 1002, new Payload(new byte[3 * SECTOR]));
        FakeDisk disk = flipped(written(1, List.of(zeros, StorageRig.entry(1, 3))), 3 * SECTOR + 100);
        assertThat(StorageRig.open(disk).holes()).containsExactly(new Hole(Zxid.of(1, 2), Zxid.of(1, 3), true));
    }

    /** One write of zeros. Its last byte is 1, so that a flip can clear the only bit of its last sector. */
    private static List<Entry> zeros(int batchBytes) {
        byte[] payload = new byte[batchBytes - 64];
        payload[payload.length - 1] = 1;
        return List.of(new Entry(Zxid.of(1, 2), 1002, new Payload(payload)));
    }

    @ParameterizedTest
    @ValueSource(ints = {512, 4096})
    void damagedWriteOfZerosIsRepairedWhateverItsLength(int sector) {
        for (int bytes = 3 * sector - 12; bytes <= 3 * sector + 12; bytes++) {
            FakeDisk written = written(1, zeros(bytes), sector);
            for (int at : List.of(0, 30, 32, 50, 64, SECTOR + 7, bytes - 1)) {
                FakeDisk disk = damaged(written, file -> file[2 * sector + at] ^= 1);
                StorageRig rig = StorageRig.open(disk);
                // Before a mark, a valid record is read without its batch's header.
                if (at >= 32 || !rig.holes().isEmpty()) {
                    assertThat(rig.holes()).as("byte %d of %d", at, bytes).hasSize(1);
                    assertThat(rig.fill(zeros(bytes)).whole).isNotNull();
                }
                assertWhole(disk, Zxid.of(1, 2));
            }
        }
    }

    @Test
    void garbageInAnySectorOfAWriteOfZerosLeavesAHole() {
        FakeDisk written = written(1, zeros(3 * SECTOR + 100));
        for (int sector = 0; sector < 4; sector++) {
            int at = LAST_BATCH + sector * SECTOR;
            FakeDisk disk = damaged(written, bytes -> Arrays.fill(bytes, at, at + SECTOR, (byte) 7));
            assertThat(StorageRig.open(disk).holes()).as("sector %d", sector).hasSize(1);
        }
    }

    @ParameterizedTest
    @ValueSource(ints = {512, 4096})
    void tornWriteWithZerosIsDroppedWithoutAPeer(int sector) {
        for (int bytes = 4 * SECTOR - 12; bytes <= 4 * SECTOR + 12; bytes++) {
            List<Entry> last = zeros(bytes);
            Arrays.fill(last.getFirst().payload().bytes(), 2 * SECTOR, 2 * SECTOR + 9, (byte) 7);
            // The power fails before a mark can follow the batch.
            FakeDisk unmarked = written(1, List.of(), sector);
            String path = DamageTest.segments(unmarked).getLast();
            byte[] whole = Arrays.copyOf(written(1, last, sector).bytes(path), 8 * sector);
            for (int unwritten = 1; unwritten < 1 << 5; unwritten++) {
                byte[] torn = whole.clone();
                for (int i = 0; i < 5; i++) {
                    if ((unwritten >> i & 1) == 1) {
                        Arrays.fill(torn, 2 * sector + i * SECTOR, 2 * sector + (i + 1) * SECTOR, (byte) 0);
                    }
                }
                FakeDisk disk = unmarked.copy();
                disk.damage(path, torn);
                int end = 2 * sector + bytes;
                assertWhole(disk, Zxid.of(1, Arrays.equals(torn, 0, end, whole, 0, end) ? 2 : 1));
            }
        }
    }

    @Test
    void onlyAWriteOfZerosWithoutSpaceForATrailerWaitsForAMark() {
        byte[] epochFile = written(1, List.of()).bytes("data/epoch.0");
        for (int bytes = 3 * SECTOR - 12; bytes <= 3 * SECTOR + 12; bytes++) {
            boolean isFull = bytes > 3 * SECTOR - 8 && bytes <= 3 * SECTOR;
            List<Entry> last = zeros(bytes);
            assertThat(Arrays.equals(written(1, last).bytes("data/epoch.0"), epochFile))
                    .as("%d bytes", bytes)
                    .isEqualTo(!isFull);
            Arrays.fill(last.getFirst().payload().bytes(), (byte) 7);
            assertThat(written(1, last).bytes("data/epoch.0")).isEqualTo(epochFile);
        }
    }

    @Test
    void markPrecedesTheAcknowledgment() {
        FakeDisk disk = new FakeDisk();
        StorageRig rig = StorageRig.open(disk).append(FIRST);
        rig.storage.saveEpochs(1, 1, 1);
        rig.run().holdsTasksAside = true;
        rig.append(zeros(3 * SECTOR));
        assertThat(rig.appendedZxid).isEqualTo(Zxid.of(1, 2));
        disk.restart();
        assertThat(StorageRig.open(flipped(disk, 64)).holes())
                .containsExactly(new Hole(Zxid.of(1, 1), Zxid.of(1, 2), false));
    }

    @Test
    void onlyABatchOfTheCurrentEpochCanHaveBeenAcknowledged() {
        List<Entry> next = StorageRig.entries(2, 1, 1);
        assertThat(StorageRig.open(flipped(written(2, next), 70)).holes())
                .containsExactly(new Hole(Zxid.of(1, 1), Zxid.of(2, 1), true));
        assertWhole(flipped(written(1, next), 70), Zxid.of(1, 1));
    }

    @Test
    void snapshotWithinTheBatchDoesNotHideItsEnd() {
        FakeDisk disk = new FakeDisk();
        StorageRig rig = StorageRig.open(disk).append(FIRST);
        rig.storage.saveEpochs(1, 1, 1);
        rig.run().append(LAST).takeSnapshot(Zxid.of(1, 3), "three");
        disk.restart();
        assertThat(StorageRig.open(flipped(disk, LAST_BYTES - 1)).holes())
                .containsExactly(new Hole(Zxid.of(1, 4), Zxid.of(1, 5), true));
    }
}
