package dev.quorate.ensemble.storage;

import static dev.quorate.ensemble.storage.StorageRig.entries;
import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.zab.Zxid;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests storage on a disk that is low on free space. */
class FreeSpaceTest {
    private static final long RESERVE_BYTES = 64 << 10;
    private static final StorageSettings.Limits LIMITS =
            new StorageSettings.Limits(4096, 2048, 512, 64 << 10, 2, 1 << 20, RESERVE_BYTES);

    private final FakeDisk disk = new FakeDisk();
    private final StorageRig rig = new StorageRig(disk, StorageRig.settings("cluster", "", false, LIMITS));

    private String checkFreeSpace(long usableBytes) {
        disk.usableBytes(usableBytes);
        rig.storage.checkFreeSpace();
        rig.run();
        return rig.callbacks.getLast();
    }

    @Test
    void spaceIsLowBelowTheReserveUntilItIsWellAboveIt() {
        assertThat(checkFreeSpace(RESERVE_BYTES)).isEqualTo("free: " + RESERVE_BYTES);
        assertThat(checkFreeSpace(RESERVE_BYTES - 1)).startsWith("low: ");
        assertThat(checkFreeSpace(RESERVE_BYTES * 5 / 4 - 1)).startsWith("low: ");
        assertThat(checkFreeSpace(RESERVE_BYTES * 5 / 4)).startsWith("free: ");
    }

    @Test
    void freeSpaceIsReportedAfterLargeWrites() {
        disk.usableBytes(RESERVE_BYTES - 1);
        rig.append(entries(1, 1, 5));
        assertThat(rig.callbacks).noneMatch(answer -> answer.startsWith("low"));
        rig.append(entries(1, 6, 60));
        assertThat(rig.callbacks).anyMatch(answer -> answer.startsWith("low"));
    }

    @Test
    void checksThatQueueUpBehindASlowDiskDoNotSplitItsBatches() {
        for (int counter = 1; counter <= 5; counter++) {
            rig.storage.checkFreeSpace();
            rig.storage.append(1, entries(1, counter, counter));
        }
        rig.run();
        assertThat(rig.callbacks).containsOnlyOnce("appended 1");
        assertThat(checkFreeSpace(RESERVE_BYTES - 1)).as("the next check").startsWith("low: ");
    }

    @Test
    void snapshotThatDoesNotFitIsDroppedAndOldFilesArePurged() {
        rig.appendEach(entries(1, 1, 30)).takeSnapshot(Zxid.of(1, 10), "first").takeSnapshot(Zxid.of(1, 25), "second");
        long kept = snapshots();
        long segments = segments();
        checkFreeSpace(RESERVE_BYTES / 4);
        rig.takeSnapshot(Zxid.of(1, 30), "third");
        assertThat(rig.failures).isEmpty();
        assertThat(rig.snapshotsTaken).containsExactly(Zxid.of(1, 10), Zxid.of(1, 25), Zxid.NONE);
        assertThat(kept).isEqualTo(2);
        assertThat(snapshots()).isOne();
        assertThat(segments()).isLessThan(segments);
        StorageRig again = new StorageRig(disk.copy(), StorageRig.settings("cluster", "", false, LIMITS)).load();
        assertThat(again.snapshot()).isEqualTo("second");
        assertThat(again.loadedZxid).isEqualTo(Zxid.of(1, 30));
    }

    @Test
    void lowSpacePurgesOldFilesWithoutASnapshot() {
        rig.appendEach(entries(1, 1, 30)).takeSnapshot(Zxid.of(1, 10), "first").takeSnapshot(Zxid.of(1, 25), "second");
        long segments = segments();
        checkFreeSpace(RESERVE_BYTES - 1);
        assertThat(snapshots()).isOne();
        assertThat(segments()).isLessThan(segments);
        disk.restart();
        StorageRig again = new StorageRig(disk, StorageRig.settings("cluster", "", false, LIMITS)).load();
        assertThat(again.snapshot()).isEqualTo("second");
        assertThat(again.loadedZxid).isEqualTo(Zxid.of(1, 30));
    }

    @Test
    void stagingASnapshotPurgesOlderOnes() {
        rig.appendEach(entries(1, 1, 30)).takeSnapshot(Zxid.of(1, 10), "first").takeSnapshot(Zxid.of(1, 25), "second");
        rig.storage.beginStaging(Zxid.of(3, 1), StorageRig.LEADER);
        rig.run();
        assertThat(snapshots()).as("one, and the one that is being written").isEqualTo(2);
    }

    @Test
    void startupOnAFullDiskPurgesOlderSnapshots() {
        rig.appendEach(entries(1, 1, 30)).takeSnapshot(Zxid.of(1, 10), "first").takeSnapshot(Zxid.of(1, 25), "second");
        disk.restart();
        disk.usableBytes(0);
        StorageRig again = new StorageRig(disk, StorageRig.settings("cluster", "", false, LIMITS));
        assertThat(snapshots()).isOne();
        assertThat(again.load().snapshot()).isEqualTo("second");
    }

    @Test
    void purgeDoesNotKeepADamagedSnapshotInsteadOfAnIntactOne() {
        rig.appendEach(entries(1, 1, 30)).takeSnapshot(Zxid.of(1, 10), "first").takeSnapshot(Zxid.of(1, 25), "second");
        rig.idle();
        disk.restart();
        String newest = disk.files().stream()
                .filter(name -> name.contains("/snapshot"))
                .toList()
                .getLast();
        byte[] bytes = disk.bytes(newest).clone();
        bytes[bytes.length / 2] ^= 1;
        disk.damage(newest, bytes);
        StorageRig again = new StorageRig(disk, StorageRig.settings("cluster", "", false, LIMITS)).load();
        assertThat(again.snapshot()).isEqualTo("first");
        disk.usableBytes(RESERVE_BYTES / 4);
        again.takeSnapshot(Zxid.of(1, 30), "third");
        assertThat(again.snapshotsTaken).containsExactly(Zxid.NONE);
        disk.restart();
        StorageRig last = new StorageRig(disk, StorageRig.settings("cluster", "", false, LIMITS)).load();
        assertThat(last.snapshot()).isEqualTo("first");
        assertThat(last.loadedZxid).isEqualTo(Zxid.of(1, 30));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void damagedSnapshotIsDeletedWhenSpaceIsLow(boolean atStart) {
        rig.appendEach(entries(1, 1, 5)).takeSnapshot(Zxid.of(1, 2), "first");
        disk.damage("data/history-1/snapshot-0000000100000002", new byte[100]);
        assertThat(rig.readSnapshot(1, 1000)).isEmpty();
        rig.takeSnapshot(Zxid.of(1, 4), "second");
        assertThat(disk.files()).contains("data/history-1/snapshot.damaged");
        if (atStart) {
            disk.restart();
            disk.usableBytes(0);
            new StorageRig(disk, StorageRig.settings("cluster", "", false, LIMITS)).load();
        } else {
            checkFreeSpace(RESERVE_BYTES - 1);
        }
        assertThat(disk.files()).doesNotContain("data/history-1/snapshot.damaged");
    }

    @Test
    void fullLogDiskDoesNotPreventTheSnapshotThatFreesIt() {
        rig.appendEach(entries(1, 1, 30));
        disk.fill("log");
        long segments = segments();
        rig.takeSnapshot(Zxid.of(1, 30), "all");
        assertThat(rig.snapshotsTaken).containsExactly(Zxid.of(1, 30));
        assertThat(segments()).isLessThan(segments);
    }

    @Test
    void snapshotsResumeWhenSpaceIsAvailableAgain() {
        rig.appendEach(entries(1, 1, 30));
        checkFreeSpace(RESERVE_BYTES / 4);
        rig.takeSnapshot(Zxid.of(1, 10), "first");
        checkFreeSpace(RESERVE_BYTES * 2);
        rig.takeSnapshot(Zxid.of(1, 20), "second").takeSnapshot(Zxid.of(1, 30), "third");
        assertThat(rig.snapshotsTaken).containsExactly(Zxid.NONE, Zxid.of(1, 20), Zxid.of(1, 30));
        assertThat(snapshots()).isEqualTo(2);
    }

    private long snapshots() {
        return disk.files().stream().filter(name -> name.contains("/snapshot")).count();
    }

    private long segments() {
        return disk.files().stream().filter(name -> name.contains("/log-")).count();
    }
}
