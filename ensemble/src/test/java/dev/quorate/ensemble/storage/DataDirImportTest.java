package dev.quorate.ensemble.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/**
 * Tests the import of a snapshot into an empty data directory. After a power loss or a disk failure at any step, the
 * directory is either complete or can be imported again. An import never deletes another member's log.
 */
class DataDirImportTest {
    private static final long ZXID = Zxid.of(1 << 26, 3);

    private static void importInto(FakeDisk disk) throws IOException {
        try (var directory = DataDirImport.begin(disk, StorageRig.settings("cluster", "", false, StorageRig.SMALL))) {
            directory.complete(
                    ZXID,
                    5,
                    9,
                    List.of(new InitialMember(1, 9)),
                    sink -> sink.write(StorageRig.payload("tree").bytes()));
        }
    }

    private static long stepsOfAnImport() throws IOException {
        var disk = new FakeDisk();
        importInto(disk);
        return disk.steps();
    }

    private static void assertComplete(FakeDisk disk) {
        StorageRig rig = StorageRig.open(disk).load();
        assertThat(rig.snapshot()).isEqualTo("tree");
        assertThat(rig.loadedZxid).isEqualTo(ZXID);
        assertThat(rig.lost()).isNull();
        assertThat(rig.storage.identity().incarnation()).isEqualTo(9);
        assertThat(rig.recovered().currentEpoch()).isEqualTo(Zxid.epoch(ZXID));
    }

    /** Checks that the directory is complete, or else that it is not usable and that a second import completes it. */
    private static void assertCompleteOrRepeatable(FakeDisk disk) throws IOException {
        if (disk.files().contains("data/" + DataDirImport.MARKER)) {
            assertThatThrownBy(() -> StorageRig.open(disk.copy())).hasMessageContaining("was interrupted");
            importInto(disk);
        } else if (disk.files().isEmpty()) {
            importInto(disk);
        }
        assertComplete(disk);
    }

    @Test
    void powerLossAtAnyStepLeavesNothingHalfUsable() throws IOException {
        long steps = stepsOfAnImport();
        for (int step = 0; step < steps; step++) {
            var disk = new FakeDisk();
            disk.crashAfter(step);
            assertThatThrownBy(() -> importInto(disk)).isInstanceOf(FakeDisk.Crash.class);
            disk.loseVolatile(new Random(step));
            assertCompleteOrRepeatable(disk);
        }
    }

    @Test
    void failingDiskAtAnyStepLeavesNothingHalfUsable() throws IOException {
        long steps = stepsOfAnImport();
        for (int step = 0; step < steps; step++) {
            var disk = new FakeDisk();
            disk.failAfter(step);
            assertThatThrownBy(() -> importInto(disk)).hasMessage("the disk fails");
            disk.restart();
            assertCompleteOrRepeatable(disk);
        }
    }

    @Test
    void markerDoesNotAuthorizeDeletingAnotherMembersLog() throws IOException {
        var disk = new FakeDisk();
        disk.create("log/history-1/log-0000000000000001").close();
        disk.create("data/" + DataDirImport.MARKER).close();

        assertThatThrownBy(() -> importInto(disk)).hasMessageContaining("log already holds data");
        assertThat(disk.files()).contains("log/history-1/log-0000000000000001");
    }
}
