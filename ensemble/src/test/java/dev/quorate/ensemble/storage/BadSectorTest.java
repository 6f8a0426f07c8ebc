package dev.quorate.ensemble.storage;

import static dev.quorate.ensemble.storage.StorageRig.entries;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Zxid;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests that unreadable sectors are handled like any other damage: the member starts and can be repaired. */
class BadSectorTest {
    private static final List<Entry> WRITTEN = entries(1, 1, 60);
    private static final String LARGE = "x".repeat(10_000);

    /** Settings with segments that span several pages. */
    private static final StorageSettings SETTINGS =
            StorageRig.settings("cluster", "", false, new StorageSettings.Limits(16_384, 2048, 512, 64 << 10, 2, 0, 0));

    private final FakeDisk disk = new FakeDisk();

    private static StorageRig open(FakeDisk disk) {
        return new StorageRig(disk, SETTINGS);
    }

    private List<String> files(String part) {
        disk.restart();
        return disk.files().stream().filter(name -> name.contains(part)).toList();
    }

    @Test
    void badSectorInTheLogIsARepairableHole() {
        open(disk).appendEach(WRITTEN).idle();
        List<String> segments = files("/log-0");
        assertThat(segments).hasSizeGreaterThan(1);
        for (String path : segments.subList(0, segments.size() - 1)) {
            FakeDisk bad = disk.copy();
            bad.makeUnreadable(path, 5000);
            StorageRig rig = open(bad);
            assertThat(rig.lost()).isNull();
            assertThat(rig.holes()).as(path).isNotEmpty();
            while (!rig.holes.isEmpty() || rig.whole == null) {
                var hole = (rig.holes.isEmpty() ? rig.holes() : rig.holes).getFirst();
                assertThat(rig.fill(DamageTest.between(WRITTEN, hole)).failures).isEmpty();
            }
            assertThat(rig.load().loaded).isEqualTo(WRITTEN);
        }
    }

    /** The disk as a whole counts as failed only if no part of a file is readable. */
    @Test
    void badFirstAndLastPageAreNotADiskFailure() {
        open(disk).appendEach(WRITTEN).idle();
        String path = files("/log-0").getFirst();
        disk.makeUnreadable(path, 0);
        disk.makeUnreadable(path, 12_288);
        StorageRig rig = open(disk);
        assertThat(rig.lost()).isNull();
        assertThat(rig.holes()).isNotEmpty();
    }

    @Test
    void badSectorAtTheEndOfTheLogFailsRecovery() {
        open(disk).appendEach(WRITTEN).idle();
        disk.makeUnreadable(files("/log-0").getLast(), 600);
        assertThatThrownBy(() -> open(disk)).hasMessageContaining("Input/output error");
    }

    @Test
    void badSectorInPreallocatedSpaceIsIgnored() {
        var largeSegments = StorageRig.settings(
                "cluster", "", false, new StorageSettings.Limits(1 << 20, 1 << 18, 4096, 64 << 10, 3, 0, 0));
        new StorageRig(disk, largeSegments).appendEach(WRITTEN).idle();
        disk.makeUnreadable(files("/log-0").getLast(), (1 << 18) - 1);
        StorageRig again = new StorageRig(disk, largeSegments).load();
        assertThat(again.holes()).isEmpty();
        assertThat(again.loaded).isEqualTo(WRITTEN);
    }

    @Test
    void olderSnapshotReplacesACompletelyUnreadableOne() {
        open(disk)
                .appendEach(WRITTEN)
                .takeSnapshot(Zxid.of(1, 10), "first")
                .takeSnapshot(Zxid.of(1, 30), "second")
                .idle();
        List<String> snapshots = files("/snapshot-");
        disk.makeUnreadable(snapshots.getLast(), 0);
        StorageRig again = open(disk).load();
        assertThat(again.snapshot()).startsWith("first");
        assertThat(again.loadedZxid).isEqualTo(Zxid.of(1, 60));
        disk.restart();
        disk.makeUnreadable(snapshots.getFirst(), 0);
        assertThatThrownBy(() -> open(disk))
                .as("the disk failure may be temporary")
                .hasMessageContaining("Input/output error");
    }

    @Test
    void olderSnapshotReplacesOneWithABadSector() {
        open(disk)
                .appendEach(WRITTEN)
                .takeSnapshot(Zxid.of(1, 10), "first" + LARGE)
                .takeSnapshot(Zxid.of(1, 30), "second" + LARGE)
                .idle();
        disk.makeUnreadable(files("/snapshot-").getLast(), 5000);
        StorageRig again = open(disk).load();
        assertThat(again.snapshot()).startsWith("first");
        assertThat(again.loadedZxid).isEqualTo(Zxid.of(1, 60));
        assertThat(again.holes()).isEmpty();
    }

    @Test
    void unreadableEpochFileCopyIsRewrittenFromTheOther() {
        open(disk).appendEach(WRITTEN).idle();
        for (String path : files("data/epoch")) {
            FakeDisk bad = disk.copy();
            bad.makeUnreadable(path, 0);
            for (int start = 0; start < 2; start++) {
                assertThat(open(bad).load().loaded).isEqualTo(WRITTEN);
                bad.restart();
            }
            files("data/epoch").forEach(each -> bad.makeUnreadable(each, 0));
            assertThatThrownBy(() -> open(bad))
                    .as("the disk failure may be temporary")
                    .hasMessageContaining("Input/output error");
        }
    }
}
