package dev.quorate.ensemble.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.storage.log.BatchEncoder;
import dev.quorate.ensemble.storage.log.LogFormat;
import dev.quorate.ensemble.storage.log.LogPoint;
import dev.quorate.ensemble.storage.log.Segment;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.Payload;
import dev.quorate.ensemble.zab.Zxid;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that recovery salvages the valid records of a damaged batch. */
class SalvageTest {
    /** Writes all entries in one batch, then another batch that proves the first one durable. */
    private static FakeDisk writtenAtOnce() {
        FakeDisk disk = new FakeDisk();
        StorageRig.open(disk)
                .append(DamageTest.WRITTEN)
                .append(StorageRig.entries(1, DamageTest.ENTRIES + 1, DamageTest.ENTRIES + 1))
                .idle();
        disk.restart();
        return disk;
    }

    private static Hole hole(int first, int last) {
        return new Hole(first == 1 ? Zxid.NONE : Zxid.of(1, first - 1), Zxid.of(1, last));
    }

    @Test
    void onlyTheDamagedRecordsOfABatchAreMissing() {
        FakeDisk one = writtenAtOnce();
        FakeDisk two = one.copy();
        for (int each : new int[] {1, 9, 20}) {
            DamageTest.flip(one, DamageTest.WRITTEN.get(each - 1));
        }
        for (int each : new int[] {2, 8, 10}) {
            DamageTest.flip(two, DamageTest.WRITTEN.get(each - 1));
        }
        StorageRig first = StorageRig.open(one);
        StorageRig second = StorageRig.open(two);
        assertThat(first.holes()).containsExactly(hole(1, 1), hole(9, 9), hole(20, 20));
        assertThat(second.holes()).containsExactly(hole(2, 2), hole(8, 8), hole(10, 10));
        // So two damaged members can repair each other.
        long token = 1;
        for (Hole hole : first.holes()) {
            first.fill(second.readRecords(token++, hole.afterZxid(), hole.toZxid()));
        }
        assertThat(first.holes).isEmpty();
        assertThat(first.load().loaded.subList(0, DamageTest.ENTRIES)).isEqualTo(DamageTest.WRITTEN);
        one.restart();
        assertThat(StorageRig.open(one).load().loaded.subList(0, DamageTest.ENTRIES))
                .isEqualTo(DamageTest.WRITTEN);
    }

    @Test
    void batchWithADamagedHeaderIsStillRead() {
        FakeDisk disk = writtenAtOnce();
        String path = DamageTest.segments(disk).getFirst();
        byte[] bytes = disk.bytes(path).clone();
        bytes[512 + 20] ^= 1;
        disk.damage(path, bytes);
        for (int start = 0; start < 2; start++) {
            StorageRig rig = StorageRig.open(disk).load();
            assertThat(rig.holes()).isEmpty();
            assertThat(rig.loaded.subList(0, DamageTest.ENTRIES)).isEqualTo(DamageTest.WRITTEN);
            disk.restart();
        }
    }

    @Test
    void readingResumesAfterAnOverwrittenSector() {
        FakeDisk disk = writtenAtOnce();
        String path = DamageTest.segments(disk).getFirst();
        byte[] bytes = disk.bytes(path).clone();
        Arrays.fill(bytes, 3 * 512, 4 * 512, (byte) 7);
        disk.damage(path, bytes);
        StorageRig rig = StorageRig.open(disk);
        assertThat(rig.holes()).hasSize(1);
        Hole hole = rig.holes().getFirst();
        assertThat(Zxid.counter(hole.afterZxid())).isBetween(5L, 12L);
        assertThat(hole.toZxid() - hole.afterZxid()).isBetween(3L, 8L);
        assertThat(rig.fill(DamageTest.between(hole.afterZxid(), hole.toZxid())).holes)
                .isEmpty();
        assertThat(rig.load().loaded.subList(0, DamageTest.ENTRIES)).isEqualTo(DamageTest.WRITTEN);
    }

    /** Every valid record matters, because the other members may lack exactly that one. */
    @Test
    void recordsBetweenDamagedHeadersAndPayloadsAreRead() {
        FakeDisk disk = writtenAtOnce();
        for (int each : new int[] {3, 4, 7, 9, 10, 11, 15}) {
            DamageTest.flip(disk, DamageTest.WRITTEN.get(each - 1));
        }
        for (int each : new int[] {5, 13, 20}) {
            DamageTest.flip(disk, DamageTest.WRITTEN.get(each - 1), -LogFormat.RECORD_HEADER_BYTES + 7);
        }
        StorageRig rig = StorageRig.open(disk);
        assertThat(rig.holes())
                .containsExactly(hole(3, 5), hole(7, 7), hole(9, 11), hole(13, 13), hole(15, 15), hole(20, 20));
        for (Hole hole : rig.holes()) {
            rig.fill(DamageTest.between(hole.afterZxid(), hole.toZxid()));
        }
        assertThat(rig.holes).isEmpty();
        assertThat(rig.load().loaded.subList(0, DamageTest.ENTRIES)).isEqualTo(DamageTest.WRITTEN);
    }

    @Test
    void firstRecordOfAnEpochIsReadAfterADamagedRecord() {
        FakeDisk disk = new FakeDisk();
        List<Entry> entries = new ArrayList<>(StorageRig.entries(1, 1, 3));
        entries.addAll(StorageRig.entries(2, 1, 3));
        StorageRig.open(disk).append(entries).idle();
        disk.restart();
        DamageTest.flip(disk, entries.get(2));
        DamageTest.flip(disk, entries.get(4));
        StorageRig rig = StorageRig.open(disk);
        assertThat(rig.holes()).containsExactly(hole(3, 3), new Hole(Zxid.of(2, 1), Zxid.of(2, 2)));
    }

    @Test
    void clientDataIsNotMistakenForRecords() {
        FakeDisk disk = new FakeDisk();
        BatchEncoder encoder = new BatchEncoder(4096);
        LogPoint point = new LogPoint(Zxid.of(1, 2), 1, 7);
        encoder.begin(point, new Segment("log", new LogFormat.SegmentHeader(512, 1, 0, point, 5)));
        StorageRig.entries(1, 3, 5).forEach(encoder::add);
        int recordsBytes = encoder.bytes() - LogFormat.BATCH_HEADER_BYTES;
        byte[] forged = new byte[recordsBytes];
        encoder.finish().position(LogFormat.BATCH_HEADER_BYTES).get(forged);
        List<Entry> entries = new ArrayList<>(StorageRig.entries(1, 1, 5));
        entries.set(1, new Entry(Zxid.of(1, 2), 1002, new Payload(forged)));
        StorageRig.open(disk)
                .append(entries)
                .append(StorageRig.entries(1, 6, 6))
                .idle();
        disk.restart();
        String path = DamageTest.segments(disk).getFirst();
        byte[] bytes = disk.bytes(path).clone();
        // Damage the second record's header, so that the position of the third is unknown.
        int second = 512
                + LogFormat.BATCH_HEADER_BYTES
                + LogFormat.RECORD_HEADER_BYTES
                + entries.getFirst().payload().size();
        bytes[second] ^= 1;
        disk.damage(path, bytes);
        StorageRig rig = StorageRig.open(disk);
        assertThat(rig.holes()).containsExactly(hole(2, 2));
        assertThat(rig.fill(entries.subList(1, 2)).load().loaded.subList(0, 5)).isEqualTo(entries);
    }

    @Test
    void runBeforeASnapshotIsServedForRepairsUntilTheNextSnapshot() {
        FakeDisk disk = new FakeDisk();
        StorageRig rig = StorageRig.open(disk).appendEach(DamageTest.WRITTEN).idle();
        rig.takeSnapshot(Zxid.of(1, 5), "five");
        disk.restart();
        DamageTest.flip(disk, DamageTest.WRITTEN.get(2));
        for (int start = 0; start < 2; start++) {
            StorageRig again = StorageRig.open(disk).load();
            assertThat(again.holes()).isEmpty();
            assertThat(again.readRecords(1, Zxid.of(1, 1), Zxid.of(1, 2))).isEqualTo(DamageTest.WRITTEN.subList(1, 2));
            assertThat(again.readRecords(2, Zxid.of(1, 2), Zxid.of(1, 3))).isEmpty();
            assertThat(again.readRecords(3, Zxid.of(1, 3), Zxid.of(1, 20)))
                    .isEqualTo(DamageTest.WRITTEN.subList(3, 20));
            if (start == 1) {
                again.takeSnapshot(Zxid.of(1, 18), "eighteen");
                assertThat(again.failures).isEmpty();
                assertThat(again.readRecords(4, Zxid.of(1, 1), Zxid.of(1, 2))).isEmpty();
            }
            disk.restart();
        }
    }

    @Test
    void runBeforeASnapshotIsNotServedAfterATruncation() {
        FakeDisk disk = new FakeDisk();
        StorageRig rig = StorageRig.open(disk)
                .appendEach(DamageTest.WRITTEN.subList(0, 6))
                .idle();
        rig.takeSnapshot(Zxid.of(1, 5), "five");
        disk.restart();
        DamageTest.flip(disk, DamageTest.WRITTEN.get(4));
        StorageRig again = StorageRig.open(disk).load();
        assertThat(again.readRecords(1, Zxid.of(1, 1), Zxid.of(1, 2))).isEqualTo(DamageTest.WRITTEN.subList(1, 2));
        again.storage.truncate(1, Zxid.of(1, 5));
        assertThat(again.readRecords(2, Zxid.of(1, 1), Zxid.of(1, 2))).isEmpty();
        assertThat(again.failures).isEmpty();
    }
}
