package dev.quorate.ensemble.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.member.port.QuarantinedData;
import dev.quorate.ensemble.member.rollback.DiskWatermark;
import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.meta.PeerWatermarkFile;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Tests that data from another PVC is quarantined at startup, and that an administrator can restore it. */
class QuarantineTest {
    private static final List<InitialMember> INITIAL_MEMBERS =
            List.of(new InitialMember(1, 11), new InitialMember(2, 22));
    private static final long LAST = Zxid.of(3, 4);

    @Test
    void quarantinedDataIsReportedAndRestoredWithoutItsVote() {
        FakeDisk disk = written();
        long voted = open(disk, "pvc-1").storage.identity().incarnation();
        disk.restart();
        for (int start = 0; start < 2; start++) {
            StorageRig afterReset = open(disk, "pvc-2");
            assertThat(afterReset.recovered().lastZxid()).isZero();
            QuarantinedData reported = quarantined(afterReset);
            assertThat(reported.reason()).contains("pvc-1", "pvc-2");
            assertThat(reported).isEqualTo(new QuarantinedData(reported.reason(), 3, LAST, null));
            disk.restart();
        }
        restore(disk);
        StorageRig restored = open(disk, "pvc-2");
        assertComplete(restored);
        assertThat(restored.storage.identity().incarnation()).isNotEqualTo(voted);
        assertThat(restored.lost()).contains("pvc-1");
        assertThat(quarantined(restored).lastZxid())
                .as("still reported after the restore")
                .isEqualTo(LAST);
        restored.append(StorageRig.entries(4, 1, 1)).storage.saveEpochs(1, 4, 4);
        assertThat(restored.run().storage.quarantinedData()).isNull();
        disk.restart();
        StorageRig later = open(disk, "pvc-2");
        assertThat(later.storage.quarantinedData()).isNull();
        assertThat(later.recovered().lastZxid()).isEqualTo(Zxid.of(4, 1));
    }

    @Test
    void crashAtAnyStepLeavesTheDataRestorableOrRestored() {
        Random random = new Random(8);
        boolean crashed = true;
        for (long crashAt = 0; crashed; crashAt++) {
            FakeDisk disk = written();
            disk.crashAfter(crashAt);
            try {
                open(disk, "pvc-2").close();
                restore(disk);
                crashed = false;
            } catch (FakeDisk.Crash e) {
                crashed = true;
            }
            disk.loseVolatile(random);
            StorageRig next = open(disk, "pvc-2");
            assertThat(quarantined(next))
                    .as("crash at step " + crashAt)
                    .isEqualTo(new QuarantinedData(quarantined(next).reason(), 3, LAST, null));
            disk.restart();
            restore(disk);
            assertComplete(open(disk, "pvc-2"));
        }
    }

    @Test
    void quarantineOfOutdatedDataIsAtomic() throws IOException {
        Random random = new Random(9);
        var samePvc = new StorageSettings("data", "log", 1, "cluster", "pvc-1", true, StorageRig.SMALL, () -> 77);
        boolean crashed = true;
        for (long crashAt = 0; crashed; crashAt++) {
            FakeDisk disk = written();
            disk.crashAfter(crashAt);
            try {
                FileStorage.quarantineOutdated(disk, samePvc, "it is old");
                crashed = false;
            } catch (FakeDisk.Crash e) {
                crashed = true;
            }
            disk.loseVolatile(random);
            StorageRig next = open(disk, "pvc-1");
            if (next.storage.identity().incarnation() == 77) {
                assertThat(next.recovered().lastZxid()).isZero();
                assertThat(quarantined(next)).isEqualTo(new QuarantinedData("it is old", 3, LAST, null));
            } else {
                assertThat(crashed).isTrue();
                assertComplete(next);
            }
        }
    }

    @Test
    void yieldingToAnotherEnsembleIsAtomic() throws IOException {
        Random random = new Random(10);
        var settings = new StorageSettings("data", "log", 1, "", "", false, StorageRig.SMALL, () -> 77);
        boolean crashed = true;
        for (long crashAt = 0; crashed; crashAt++) {
            FakeDisk disk = written();
            disk.crashAfter(crashAt);
            try {
                FileStorage.yieldTo(disk, settings, "other");
                crashed = false;
            } catch (FakeDisk.Crash e) {
                crashed = true;
            }
            disk.loseVolatile(random);
            var next = new StorageRig(disk, settings);
            if (next.storage.identity().clusterId().equals("other")) {
                assertThat(next.storage.identity().incarnation()).isEqualTo(77);
                assertThat(next.recovered().lastZxid()).isZero();
                assertThat(next.recovered().initialMembers()).isEmpty();
                assertThat(next.recovered().dataLoss()).isNull();
            } else {
                assertThat(crashed).isTrue();
                assertComplete(next);
            }
        }
    }

    @Test
    void resetDeletesThePeerWatermarks() throws IOException {
        FakeDisk disk = written();
        PeerWatermarkFile watermarks = new PeerWatermarkFile(disk, "data");
        watermarks.write(List.of(new DiskWatermark(2, 22, 1, 1, LAST)));
        open(disk, "pvc-1").close();
        assertThat(watermarks.read()).hasSize(1);
        open(disk, "pvc-2");
        assertThat(watermarks.read()).isEmpty();
    }

    @Test
    void restoreDoesNotReplaceALeadersHistory() {
        FakeDisk disk = written();
        StorageRig afterReset = open(disk, "pvc-2").append(StorageRig.entries(5, 1, 2));
        afterReset.storage.saveEpochs(1, 5, 5);
        assertThat(afterReset.run().storage.quarantinedData()).isNull();
        disk.restart();
        restore(disk);
        StorageRig next = open(disk, "pvc-2");
        assertThat(next.recovered().lastZxid()).isEqualTo(Zxid.of(5, 2));
        assertThat(next.storage.quarantinedData()).isNull();
    }

    /** This happens when a backup is taken of a member that already has quarantined data. */
    @Test
    void dataSurvivesASecondQuarantine() {
        FakeDisk disk = written();
        open(disk, "pvc-2");
        disk.restart();
        assertThat(quarantined(open(disk, "pvc-3")).lastZxid()).isEqualTo(LAST);
        disk.restart();
        restore(disk);
        assertComplete(open(disk, "pvc-3"));
    }

    @Test
    void restoreKeepsAHigherAcceptedEpoch() {
        FakeDisk disk = written();
        StorageRig afterReset = open(disk, "pvc-2");
        afterReset.storage.saveEpochs(1, 9, 0);
        afterReset.run();
        disk.restart();
        restore(disk);
        assertThat(open(disk, "pvc-2").recovered().acceptedEpoch()).isEqualTo(9);
    }

    @Test
    void damagedQuarantinedDataIsReportedAsDamaged() throws IOException {
        FakeDisk disk = written();
        for (String name : disk.list("log/history-1")) {
            disk.delete("log/history-1/" + name);
        }
        disk.syncDir("log/history-1");
        assertThat(quarantined(open(disk, "pvc-2")).damage()).contains("damaged");
    }

    @Test
    void restoreIsRejectedWhileTheDirectoryIsOpen() {
        FakeDisk disk = written();
        open(disk, "pvc-2");
        assertThatThrownBy(() -> FileStorage.restoreQuarantined(disk, settings("pvc-2")))
                .isInstanceOf(UnusableDataDirException.class);
    }

    /** Writes three entries of one epoch and four of the next, on the first PVC. */
    private static FakeDisk written() {
        FakeDisk disk = new FakeDisk();
        StorageRig rig = open(disk, "pvc-1");
        rig.storage.saveInitialMembers("cluster", INITIAL_MEMBERS);
        rig.appendEach(StorageRig.entries(2, 1, 3)).appendEach(StorageRig.entries(3, 1, 4));
        rig.storage.saveEpochs(1, 3, 3);
        rig.idle();
        disk.restart();
        return disk;
    }

    private static StorageRig open(FakeDisk disk, String pvcUid) {
        return new StorageRig(disk, settings(pvcUid));
    }

    /** Each PVC gets its own random seed. Only the first PVC bootstraps the ensemble. */
    private static StorageSettings settings(String pvcUid) {
        return new StorageSettings(
                "data",
                "log",
                1,
                "cluster",
                pvcUid,
                !pvcUid.equals("pvc-1"),
                StorageRig.SMALL,
                new Random(pvcUid.hashCode())::nextLong);
    }

    private static void restore(FakeDisk disk) {
        try {
            FileStorage.restoreQuarantined(disk, settings("pvc-2"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static QuarantinedData quarantined(StorageRig rig) {
        @Nullable QuarantinedData reported = rig.storage.quarantinedData();
        assertThat(reported).isNotNull();
        return reported;
    }

    private static void assertComplete(StorageRig rig) {
        assertThat(rig.recovered().lastZxid()).isEqualTo(LAST);
        assertThat(rig.recovered().currentEpoch()).isEqualTo(3);
        assertThat(rig.recovered().initialMembers()).isEqualTo(INITIAL_MEMBERS);
        assertThat(rig.holes()).isEmpty();
        assertThat(rig.load().loaded).hasSize(7);
    }
}
