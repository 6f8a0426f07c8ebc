package dev.quorate.ensemble.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.meta.DiskState;
import dev.quorate.ensemble.storage.meta.EpochFile;
import dev.quorate.ensemble.zab.Deadline;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/** Tests that appends do not wait for a mark, and that a late mark never undoes a later write of the epoch file. */
class MarkTest {
    private static final StorageSettings SETTINGS =
            StorageRig.settings("cluster", "", false, new StorageSettings.Limits(1 << 20, 1 << 20, 512, 4096, 2, 0, 0));

    private final FakeDisk disk = new FakeDisk();
    private final StorageRig rig = new StorageRig(disk, SETTINGS);

    private void appendWithMarkPending() {
        rig.holdsTasksAside = true;
        rig.appendEach(StorageRig.entries(1, 1, 3)).idle();
        assertThat(rig.heldTasks).hasSize(1);
    }

    private DiskState stored() throws IOException {
        return Objects.requireNonNull(new EpochFile(disk, "data").peek());
    }

    @Test
    void writesInTurnWaitForOneFsyncEach() throws IOException {
        rig.holdsTasksAside = true;
        rig.append(StorageRig.entries(1, 1, 1));
        for (int i = 2; i <= 120; i++) {
            long before = disk.steps();
            rig.idle().append(StorageRig.entries(1, i, i));
            assertThat(disk.steps() - before).as("one write and one fsync").isEqualTo(2);
            assertThat(rig.appendedZxid).isEqualTo(Zxid.of(1, i));
        }
        long before = disk.steps();
        rig.idle().heldTasks.forEach(Runnable::run);
        assertThat(disk.steps() - before)
                .as("only the latest mark, to both copies")
                .isEqualTo(4);
        assertThat(stored().mark().zxid()).isEqualTo(Zxid.of(1, 120));
    }

    @Test
    void sparseWritesCostOneFsyncEachAndOneMarkASecond() {
        rig.append(StorageRig.entries(1, 1, 1)).idle();
        long before = disk.forces();
        for (int i = 2; i <= 101; i++) {
            rig.append(StorageRig.entries(1, i, i));
            for (int tick = 0; tick < 3; tick++) {
                rig.tickAfter(10);
                rig.run();
            }
        }
        assertThat(disk.forces() - before)
                .as("100 writes in 3 s, and two fsyncs for each mark")
                .isEqualTo(100 + 3 * 2);
    }

    @Test
    void lastWriteIsMarkedWithinASecondWithoutFurtherTicks() throws IOException {
        assertThat(rig.storage.nextTickMs()).isEqualTo(Deadline.NEVER);
        rig.append(StorageRig.entries(1, 1, 1)).tickAfter(10);
        rig.run();
        assertThat(stored().mark().zxid()).as("the first write after a pause").isEqualTo(Zxid.of(1, 1));

        rig.append(StorageRig.entries(1, 2, 2));
        assertThat(rig.storage.nextTickMs()).isEqualTo(rig.nowMs + 1_000);
        rig.tickAfter(1_000);
        rig.run();
        assertThat(stored().mark().zxid()).isEqualTo(Zxid.of(1, 2));
        assertThat(rig.storage.nextTickMs()).isEqualTo(Deadline.NEVER);
    }

    @Test
    void lateMarkDoesNotUndoAPromise() throws IOException {
        appendWithMarkPending();
        rig.storage.saveEpochs(1, 7, 1);
        rig.run().heldTasks.forEach(Runnable::run);

        assertThat(stored().acceptedEpoch()).isEqualTo(7);
        assertThat(stored().mark().zxid()).isEqualTo(Zxid.of(1, 3));
    }

    @Test
    void lateMarkDoesNotUndoATruncation() throws IOException {
        appendWithMarkPending();
        rig.storage.truncate(1, Zxid.of(1, 2));
        rig.run().heldTasks.forEach(Runnable::run);

        assertThat(stored().mark().zxid()).isEqualTo(Zxid.of(1, 2));
    }

    @Test
    void closeWritesThePendingMark() throws IOException {
        appendWithMarkPending();
        rig.storage.close();

        assertThat(stored().mark().zxid()).isEqualTo(Zxid.of(1, 3));
    }

    @Test
    void failedMarkStopsTheStorage() {
        appendWithMarkPending();
        disk.failAfter(1);
        rig.heldTasks.forEach(Runnable::run);
        disk.failAfter(Long.MAX_VALUE);
        rig.append(StorageRig.entries(1, 4, 4));

        assertThat(rig.failures).singleElement().asString().contains("record the end of the log");
        assertThat(rig.appendedZxid).isEqualTo(Zxid.of(1, 3));
    }

    /** A save may already be waiting for the lock when the mark fails. */
    @Test
    void validCopyIsNotOverwrittenAfterTheOtherHasFailed() throws IOException {
        DiskState state = stored();
        var file = new EpochFile(disk, "data");
        file.read();
        disk.failAfter(3);
        assertThatThrownBy(() -> file.complete(file.request(state))).isInstanceOf(IOException.class);
        disk.failAfter(Long.MAX_VALUE);
        long before = disk.steps();

        assertThatThrownBy(() -> file.write(state)).isInstanceOf(IOException.class);
        assertThat(disk.steps()).isEqualTo(before);
    }
}
