package dev.quorate.ensemble.storage;

import static dev.quorate.ensemble.storage.StorageRig.entries;
import static org.assertj.core.api.Assertions.assertThat;

import ch.qos.logback.classic.Level;
import dev.quorate.ensemble.CapturedLog;
import dev.quorate.ensemble.zab.Zxid;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.parallel.Isolated;

/** Tests the lines that storage logs for purges and for the problems that recovery finds. */
@Isolated
class StorageLoggingTest {
    @AutoClose
    private final CapturedLog log = new CapturedLog(FileStorage.class.getPackageName(), Level.INFO);

    private final FakeDisk disk = new FakeDisk();

    @Test
    void cleanRestartLogsNothing() {
        StorageRig.open(disk).appendEach(entries(1, 1, 3)).takeSnapshot(Zxid.of(1, 2), "two");
        restart();
        assertThat(log.messages()).isEmpty();
    }

    @Test
    void purgeThatSpansSeveralTasksLogsOneLine() {
        StorageRig rig = StorageRig.open(disk).appendEach(entries(1, 1, 200));
        rig.takeSnapshot(Zxid.of(1, 1), "first").takeSnapshot(Zxid.of(1, 190), "second");
        int segmentsBefore = DamageTest.segments(disk).size();
        rig.takeSnapshot(Zxid.of(1, 200), "third");
        int purged = segmentsBefore - DamageTest.segments(disk).size();
        assertThat(purged).as("more than one task deletes").isGreaterThan(8);
        String floor = Zxid.text(restart().recovered().floorZxid());
        assertThat(log.messages())
                .singleElement()
                .asString()
                .matches("INFO Purged 1 snapshot\\(s\\) and " + purged
                        + " log segment\\(s\\) in \\d+ ms; the log now starts after zxid " + floor);
    }

    @Test
    void tornTailIsLoggedOnce() {
        StorageRig.open(disk).appendEach(entries(1, 1, 3));
        DamageTest.flip(disk, StorageRig.entry(1, 3));
        restart();
        restart();
        assertThat(log.messages())
                .containsExactly(
                        "INFO Discarding a torn write at the end of the log in log/history-1, after zxid 0x100000002");
    }

    @Test
    void holeIsLoggedWithItsZxids() {
        StorageRig.open(disk).appendEach(entries(1, 1, 3)).idle();
        DamageTest.flip(disk, StorageRig.entry(1, 2));
        restart();
        assertThat(log.messages())
                .singleElement()
                .asString()
                .startsWith("WARN The log in log/history-1 is damaged;")
                .contains("0x100000002");
    }

    @Test
    void damageCoveredByASnapshotIsLogged() {
        StorageRig.open(disk).appendEach(entries(1, 1, 5)).idle().takeSnapshot(Zxid.of(1, 4), "four");
        DamageTest.flip(disk, StorageRig.entry(1, 2));
        restart();
        assertThat(log.messages())
                .containsExactly("WARN The log in log/history-1 is damaged at or before zxid 0x100000002;"
                        + " a snapshot covers the missing transactions");
    }

    @Test
    void skippedSnapshotIsLoggedOnce() {
        StorageRig.open(disk).appendEach(entries(1, 1, 3)).takeSnapshot(Zxid.of(1, 2), "two");
        String path = "data/history-1/snapshot-0000000100000002";
        disk.damage(path, new byte[disk.bytes(path).length]);
        restart();
        assertThat(log.messages())
                .containsExactly(
                        "WARN Skipping the snapshot at zxid 0x100000002: Snapshot " + path + " is damaged at byte 0");
    }

    @Test
    void restoredCopyOfTheEpochFileIsLogged() {
        StorageRig.open(disk);
        disk.damage("data/epoch.1", new byte[0]);
        restart();
        assertThat(log.messages())
                .singleElement()
                .asString()
                .startsWith("INFO Restoring data/epoch.1 from the other copy");
    }

    private StorageRig restart() {
        disk.restart();
        return StorageRig.open(disk).load();
    }
}
