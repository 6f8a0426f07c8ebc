package dev.quorate.ensemble.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.storage.log.Segment;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests that the epoch file, which is kept in two copies, survives crashes and damage. Also tests startup on a data
 * directory that is foreign, locked, empty or copied, or whose log directory is missing or stale.
 */
class EpochFileTest {
    private static final List<String> COPIES = List.of("data/epoch.0", "data/epoch.1");
    private static final List<InitialMember> INITIAL_MEMBERS =
            List.of(new InitialMember(1, 11), new InitialMember(2, 22));

    private static FakeDisk written() {
        FakeDisk disk = new FakeDisk();
        StorageRig rig = StorageRig.open(disk);
        rig.storage.saveInitialMembers("cluster", INITIAL_MEMBERS);
        rig.append(StorageRig.entries(1, 1, 2));
        rig.storage.saveEpochs(1, 6, 5);
        rig.run();
        assertThat(rig.callbacks).containsExactly("initialMembersSaved", "appended 1", "epochsSaved 1");
        disk.restart();
        return disk;
    }

    private static void assertIntact(StorageRig rig, String what) {
        assertThat(rig.lost()).as(what).isNull();
        assertThat(rig.recovered().acceptedEpoch()).as(what).isEqualTo(6);
        assertThat(rig.recovered().currentEpoch()).as(what).isEqualTo(5);
        assertThat(rig.recovered().initialMembers()).as(what).isEqualTo(INITIAL_MEMBERS);
        assertThat(rig.storage.identity().clusterId()).isEqualTo("cluster");
    }

    @Test
    void stateSurvivesARestart() {
        FakeDisk disk = written();
        long incarnation = StorageRig.open(disk.copy()).storage.identity().incarnation();
        StorageRig rig = StorageRig.open(disk);
        assertIntact(rig, "reopened");
        assertThat(rig.storage.identity().incarnation()).isEqualTo(incarnation).isNotZero();
        assertThat(rig.storage.identity().boot()).isEqualTo(2);
    }

    @Test
    void eitherCopyAloneIsSufficient() {
        FakeDisk disk = written();
        for (String path : COPIES) {
            byte[] bytes = disk.bytes(path);
            for (int at = 0; at < bytes.length; at++) {
                FakeDisk flipped = disk.copy();
                byte[] changed = bytes.clone();
                changed[at] ^= 4;
                flipped.damage(path, changed);
                assertIntact(StorageRig.open(flipped), path + " flipped at " + at);
                // The copy has been repaired, so losing the other one is now harmless.
                flipped.restart();
                flipped.damage(COPIES.get(1 - COPIES.indexOf(path)), new byte[0]);
                assertIntact(StorageRig.open(flipped), path + " flipped at " + at + ", then the other one lost");
            }
            FakeDisk zeroed = disk.copy();
            zeroed.damage(path, new byte[bytes.length]);
            assertIntact(StorageRig.open(zeroed), path + " zeroed");
            FakeDisk lost = disk.copy();
            lost.lose(path);
            assertIntact(StorageRig.open(lost), path + " lost");
        }
    }

    @Test
    void losingBothCopiesResetsTheDiskAndKeepsTheOldFiles() {
        FakeDisk disk = written();
        long incarnation = StorageRig.open(disk.copy()).storage.identity().incarnation();
        FakeDisk zeroed = disk.copy();
        FakeDisk lost = disk.copy();
        for (String path : COPIES) {
            zeroed.damage(path, new byte[disk.bytes(path).length]);
            lost.lose(path);
        }
        for (FakeDisk each : List.of(zeroed, lost)) {
            assertIsReset(each, otherRandom(""), incarnation, "epoch file");
        }
    }

    private static StorageSettings otherRandom(String pvcUid) {
        return new StorageSettings(
                "data", "log", 1, "cluster", pvcUid, false, StorageRig.SMALL, new Random(99)::nextLong);
    }

    /** Asserts a new incarnation with an empty history. The old files must stay until a leader's history arrives. */
    private static void assertIsReset(FakeDisk disk, StorageSettings settings, long incarnation, String reason) {
        List<String> old = disk.files().stream()
                .filter(each -> each.contains("/history-1/"))
                .toList();
        assertThat(old).isNotEmpty();
        long another = 0;
        for (int start = 1; start <= 2; start++) {
            StorageRig rig = new StorageRig(disk, settings).load();
            assertThat(rig.lost()).contains(reason);
            assertThat(rig.recovered().initialMembers()).isEmpty();
            assertThat(rig.recovered().lastZxid()).isZero();
            assertThat(rig.loaded).isEmpty();
            another = start == 1 ? rig.storage.identity().incarnation() : another;
            assertThat(rig.storage.identity().incarnation()).isEqualTo(another).isNotEqualTo(incarnation);
            assertThat(rig.storage.identity().boot()).isEqualTo(start);
            disk.restart();
            assertThat(disk.files()).containsAll(old);
        }
        StorageRig rig = new StorageRig(disk, settings);
        rig.append(StorageRig.entries(7, 1, 3));
        rig.storage.saveEpochs(1, 7, 7);
        assertThat(rig.run().failures).isEmpty();
        assertThat(disk.files()).noneMatch(each -> each.contains("/history-1/"));
        disk.restart();
        assertThat(new StorageRig(disk, settings).load().loaded).isEqualTo(StorageRig.entries(7, 1, 3));
    }

    @Test
    void crashWhileSavingEpochsLeavesTheOldOrNewValues() {
        Random random = new Random(5);
        boolean crashed = true;
        for (long crashAt = 0; crashed; crashAt++) {
            FakeDisk disk = written();
            StorageRig rig = StorageRig.open(disk);
            disk.crashAfter(crashAt);
            try {
                rig.storage.saveEpochs(1, 9, 8);
                rig.run();
                crashed = false;
            } catch (FakeDisk.Crash e) {
                crashed = true;
            }
            disk.loseVolatile(random);
            long accepted = StorageRig.open(disk).recovered().acceptedEpoch();
            assertThat(accepted).as("crash at step " + crashAt).isIn(crashed ? List.of(6L, 9L) : List.of(9L));
        }
    }

    /** The next process reads the killed one's writes from the page cache, although they may not be durable. */
    @SeededTest(fixed = 20)
    void killFollowedByPowerLossLeavesTheOldOrNewValues(Seeds seeds) {
        seeds.run(seed -> {
            for (long killAt = 0; killAt < 4; killAt++) {
                for (long powerLostAt = 0; powerLostAt < 6; powerLostAt++) {
                    FakeDisk disk = written();
                    StorageRig rig = StorageRig.open(disk);
                    disk.crashAfter(killAt);
                    assertThatThrownBy(() -> {
                                rig.storage.saveEpochs(1, 9, 8);
                                rig.run();
                            })
                            .isInstanceOf(FakeDisk.Crash.class);
                    disk.restart();
                    disk.crashAfter(powerLostAt);
                    try {
                        StorageRig.open(disk);
                    } catch (FakeDisk.Crash e) {
                        // The injected crash happened during startup.
                    }
                    disk.loseVolatile(new Random(seed));
                    StorageRig after = StorageRig.open(disk);
                    assertThat(after.lost())
                            .as("killed at %d, power lost at %d", killAt, powerLostAt)
                            .isNull();
                    assertThat(after.recovered().acceptedEpoch()).isIn(6L, 9L);
                }
            }
        });
    }

    /** The process that repairs a torn copy is killed, so the next one may read a copy that is not durable. */
    @Test
    void killDuringCopyRepairFollowedByPowerLossLosesNothing() {
        FakeDisk whole = written();
        for (String torn : COPIES) {
            for (long killAt = 0; killAt < 8; killAt++) {
                for (int round = 0; round < 8 * 20; round++) {
                    FakeDisk disk = whole.copy();
                    disk.damage(torn, new byte[disk.bytes(torn).length]);
                    startUntil(disk, killAt);
                    disk.crashAfter(round % 8);
                    try {
                        StorageRig.open(disk);
                    } catch (FakeDisk.Crash e) {
                        // The injected crash happened during startup.
                    }
                    disk.loseVolatile(new Random(round));
                    assertIntact(StorageRig.open(disk), torn + ", killed at " + killAt + ", round " + round);
                }
            }
        }
    }

    @Test
    void crashDuringTheFirstStartIsNotADataLoss() {
        Random random = new Random(6);
        boolean crashed = true;
        for (long crashAt = 0; crashed; crashAt++) {
            FakeDisk disk = new FakeDisk();
            disk.crashAfter(crashAt);
            try {
                StorageRig.open(disk);
                crashed = false;
            } catch (FakeDisk.Crash e) {
                crashed = true;
            }
            disk.loseVolatile(random);
            StorageRig rig = StorageRig.open(disk);
            assertThat(rig.lost()).as("crash at step " + crashAt).isNull();
            assertThat(rig.append(StorageRig.entries(1, 1, 1)).failures).isEmpty();
        }
    }

    @Test
    @Tag("integration")
    void killedFirstStartsFollowedByPowerLossAreNotADataLoss() {
        Random random = new Random(7);
        for (long first = 0; first < 12; first++) {
            for (long second = 0; second < 12; second++) {
                for (long powerLostAt = 0; powerLostAt < 20; powerLostAt++) {
                    FakeDisk disk = new FakeDisk();
                    startUntil(disk, first);
                    startUntil(disk, second);
                    startUntil(disk, powerLostAt);
                    for (int i = 0; i < 8; i++) {
                        FakeDisk after = disk.copy();
                        after.loseVolatile(random);
                        assertThat(StorageRig.open(after).lost())
                                .as("killed at %d and %d, power lost at %d", first, second, powerLostAt)
                                .isNull();
                    }
                }
            }
        }
    }

    /** Starts a process and kills it at the given step, or after startup if that takes fewer steps. */
    private static void startUntil(FakeDisk disk, long step) {
        disk.crashAfter(step);
        try {
            StorageRig.open(disk);
        } catch (FakeDisk.Crash e) {
            // The injected crash happened during startup.
        }
        disk.restart();
    }

    @Test
    void directoryOfAnotherEnsembleOrMemberIsRejected() {
        FakeDisk disk = written();
        assertThatThrownBy(() -> new StorageRig(disk, StorageRig.settings("other", "", false, StorageRig.SMALL)))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContaining("cluster")
                .hasMessageContaining("other");
        StorageSettings second = new StorageSettings("data", "log", 2, "cluster", "", false, StorageRig.SMALL, () -> 1);
        assertThatThrownBy(() -> new StorageRig(disk, second))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContaining("member 1");
        assertIntact(StorageRig.open(disk), "reopened by its owner");
    }

    @Test
    void unmountedLogDiskIsRejectedWithoutChangingData() {
        FakeDisk disk = written();
        FakeDisk unmounted = disk.copy();
        unmounted.files().stream().filter(path -> path.startsWith("log")).forEach(unmounted::lose);
        assertThatThrownBy(() -> StorageRig.open(unmounted))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContaining("log/history-1 does not exist")
                .hasMessageContaining("Mount the disk of log");
        for (String path : disk.files()) {
            if (path.startsWith("data")) {
                assertThat(unmounted.bytes(path)).as(path).isEqualTo(disk.bytes(path));
            }
        }
    }

    @Test
    void addedDataLogDirSettingIsRejectedUntilTheLogHasMoved() throws IOException {
        FakeDisk disk = new FakeDisk();
        StorageSettings without =
                new StorageSettings("data", "data", 1, "cluster", "", false, StorageRig.SMALL, () -> 1);
        new StorageRig(disk, without).append(StorageRig.entries(1, 1, 2));
        disk.restart();
        assertThatThrownBy(() -> StorageRig.open(disk))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContainingAll(
                        "still in data/history-1", "create log/history-1 and move the \"log-*\" files");

        disk.createDirs("log/history-1");
        for (String name : disk.list("data/history-1")) {
            disk.create("log/history-1/" + name).close();
            disk.damage("log/history-1/" + name, disk.bytes("data/history-1/" + name));
            disk.delete("data/history-1/" + name);
        }
        assertThat(StorageRig.open(disk).load().loaded).isEqualTo(StorageRig.entries(1, 1, 2));
    }

    @Test
    void removedDataLogDirSettingIsRejectedWithoutChangingData() {
        FakeDisk disk = written();
        StorageSettings without =
                new StorageSettings("data", "data", 1, "cluster", "", false, StorageRig.SMALL, () -> 1);
        assertThatThrownBy(() -> new StorageRig(disk, without))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContaining("in the former dataLogDir");
        assertIntact(StorageRig.open(disk), "configured again");
    }

    /** The log was once moved into dataDir, and a stale copy remained in dataLogDir. */
    @Test
    void staleLogIsNotMistakenForOneThatLostItsTail() throws IOException {
        FakeDisk disk = new FakeDisk();
        StorageSettings beside =
                new StorageSettings("data", "data", 1, "cluster", "", false, StorageRig.SMALL, () -> 1);
        new StorageRig(disk, beside).append(StorageRig.entries(1, 1, 2));
        disk.restart();
        disk.createDirs("log/history-1");
        disk.create("log/history-1/" + Segment.name(999)).close();
        disk.restart();
        assertThatThrownBy(() -> StorageRig.open(disk))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContaining("log/history-1 is stale: the current log is in data/history-1");
        assertThat(new StorageRig(disk, beside).load().loaded).isEqualTo(StorageRig.entries(1, 1, 2));
    }

    @Test
    void directoryInUseIsRejected() {
        FakeDisk disk = written();
        StorageRig rig = StorageRig.open(disk);
        assertThatThrownBy(() -> StorageRig.open(disk))
                .isInstanceOf(UnusableDataDirException.class)
                .hasMessageContaining("Another process");
        rig.close();
        assertIntact(StorageRig.open(disk), "after the first process exited");
    }

    @Test
    void dataOnAnotherPvcResetsTheDisk() {
        FakeDisk disk = new FakeDisk();
        StorageSettings first = StorageRig.settings("cluster", "pvc-1", false, StorageRig.SMALL);
        StorageRig rig = new StorageRig(disk, first).append(StorageRig.entries(1, 1, 2));
        disk.restart();
        FakeDisk copy = disk.copy();
        assertIsReset(copy, otherRandom("pvc-2"), rig.storage.identity().incarnation(), "pvc-1");
        assertThat(new StorageRig(disk, first).lost()).isNull();
    }

    @Test
    void emptyDiskOfABootstrappedEnsembleReportsDataLossAtEveryStart() {
        FakeDisk disk = new FakeDisk();
        for (int start = 0; start < 2; start++) {
            StorageRig rig = new StorageRig(disk, StorageRig.settings("cluster", "", true, StorageRig.SMALL));
            assertThat(rig.lost()).contains("empty");
            disk.restart();
        }
        assertThat(StorageRig.open(disk).lost())
                .as("the loss is remembered without the setting")
                .contains("empty");
        FakeDisk unused = new FakeDisk();
        StorageRig.open(unused);
        unused.restart();
        assertThat(new StorageRig(unused, StorageRig.settings("cluster", "", true, StorageRig.SMALL)).lost())
                .contains("empty");
        FakeDisk bootstrapped = written();
        assertIntact(
                new StorageRig(bootstrapped, StorageRig.settings("cluster", "", true, StorageRig.SMALL)),
                "bootstrapped");
    }
}
