package dev.quorate.ensemble.storage;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.storage.io.StorageSettings;
import dev.quorate.ensemble.zab.MemberMessage.DigestVerdict;
import dev.quorate.ensemble.zab.MemberMessage.Standing;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.io.IOException;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests what a member stores about comparisons, and that it keeps a disputed history. The member has id 1. */
class DisputedHistoryTest {
    private static DigestVerdict naming(int member) {
        return new DigestVerdict(Zxid.of(1, 1), Zxid.of(1, 20), List.of(member), List.of(member));
    }

    private static StorageRig withOldHistory(DigestVerdict verdict) {
        StorageRig rig = StorageRig.open(new FakeDisk()).appendEach(StorageRig.entries(1, 1, 20));
        rig.storage.saveEpochs(1, 1, 1);
        rig.storage.saveVerdict(verdict);
        return rig.run().takeSnapshot(Zxid.of(1, 10), "old");
    }

    private static StorageRig install(StorageRig rig, int epoch) {
        rig.stage(Zxid.of(epoch, 40), "new").storage.saveEpochs(1, epoch, epoch);
        return rig.run();
    }

    private static StorageRig restart(StorageRig rig) {
        rig.disk.restart();
        return StorageRig.open(rig.disk);
    }

    private static void assertOldHistoryIsKept(FakeDisk disk) {
        FakeDisk copy = disk.copy();
        copy.restart();
        var settings =
                new StorageSettings("data/disputed", "log/disputed", 1, "", "", false, StorageRig.SMALL, () -> 1);
        StorageRig kept = new StorageRig(copy, settings).load();
        assertThat(kept.snapshot()).isEqualTo("old");
        assertThat(kept.loaded).isEqualTo(StorageRig.entries(1, 11, 20));
    }

    @Test
    void verdictAndCopySurviveARestartUntilTheyEnd() {
        StorageRig rig = restart(install(withOldHistory(naming(3)), 3));
        assertThat(rig.storage.identity().verdict()).isEqualTo(naming(3));
        assertThat(rig.storage.standing()).isEqualTo(Standing.COPY);
        assertThat(rig.disk.files()).noneMatch(file -> file.contains("history-1"));

        rig.storage.confirmCopy();
        rig.storage.saveVerdict(DigestVerdict.NONE);
        rig = restart(rig.run());
        assertThat(rig.storage.identity().verdict()).isEqualTo(DigestVerdict.NONE);
        assertThat(rig.storage.standing()).isEqualTo(Standing.WITNESS);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, StorageRig.LEADER})
    void firstHistoryIsKeptIfTheVerdictNamesTheMemberOrTheSender(int named) {
        StorageRig rig = restart(install(install(withOldHistory(naming(named)), 3), 4));

        assertThat(rig.storage.standing()).isEqualTo(Standing.QUARANTINE);
        assertOldHistoryIsKept(rig.disk);
        assertThat(rig.disk.files()).noneMatch(file -> file.contains("history-2"));
    }

    @SeededTest(fixed = 10)
    void crashAtAnyStepOfTheSwitchLeavesTheOldHistoryInPlaceOrInQuarantine(Seeds seeds) {
        seeds.run(seed -> {
            boolean crashed = true;
            for (int steps = 0; crashed; steps++) {
                StorageRig rig = withOldHistory(naming(1)).stage(Zxid.of(3, 40), "new");
                rig.disk.crashAfter(steps);
                rig.storage.saveEpochs(1, 3, 3);
                try {
                    rig.run();
                    crashed = false;
                } catch (FakeDisk.Crash expected) {
                    crashed = true;
                }
                rig.disk.loseVolatile(new Random(seed));
                StorageRig again = StorageRig.open(rig.disk).load();
                if (again.snapshot().equals("old")) {
                    assertThat(again.storage.standing()).isEqualTo(Standing.WITNESS);
                    install(again, 3);
                }
                assertThat(again.storage.standing()).isEqualTo(Standing.QUARANTINE);
                assertOldHistoryIsKept(again.disk);
            }
        });
    }

    @Test
    void historyOfARolledBackDiskIsKept() throws IOException {
        StorageRig rig = withOldHistory(naming(1));
        rig.disk.restart();
        FileStorage.quarantineOutdated(rig.disk, StorageRig.settings("cluster", "", false, StorageRig.SMALL), "old");

        assertOldHistoryIsKept(install(restart(rig), 3).disk);
    }

    @Test
    void filesOfADiskWithoutItsEpochFileAreKept() throws IOException {
        StorageRig rig = withOldHistory(naming(1));
        rig.disk.delete("data/epoch.0");
        rig.disk.delete("data/epoch.1");
        rig = restart(rig);
        rig.storage.saveVerdict(naming(1));

        assertThat(install(rig, 3).disk.files()).anyMatch(file -> file.startsWith("data/disputed/history-1/snapshot"));
    }

    @Test
    void emptyDiskHasNothingToKeep() {
        StorageRig rig = StorageRig.open(new FakeDisk());
        rig.storage.saveVerdict(naming(1));

        assertThat(install(rig, 3).storage.standing()).isEqualTo(Standing.COPY);
        assertThat(rig.disk.list("data")).doesNotContain("disputed");
    }

    @Test
    void runningMemberNoticesWhenBothFoldersAreRemoved() throws IOException {
        StorageRig rig = install(withOldHistory(naming(1)), 3);
        for (String root : List.of("data", "log")) {
            assertThat(rig.storage.standing()).isEqualTo(Standing.QUARANTINE);
            new DataDirLayout(rig.disk, root + "/disputed", root + "/disputed").delete(1);
            rig.storage.checkFreeSpace();
            rig.run();
        }
        assertThat(rig.storage.standing()).isEqualTo(Standing.COPY);
    }

    @Test
    void openFileOnNfsPostponesTheRemovalOfAnOldHistory() {
        StorageRig rig = withOldHistory(DigestVerdict.NONE);
        rig.disk.keepOpenFile("data/history-1");
        assertThat(install(rig, 3).failures).isEmpty();
        assertThat(restart(rig).load().snapshot()).isEqualTo("new");
        assertThat(rig.disk.list("data/history-1")).singleElement().asString().startsWith(".nfs");

        rig.disk.closeOpenFiles();
        assertThat(restart(rig).disk.files()).noneMatch(file -> file.contains("history-1"));
    }

    @Test
    void folderThatNfsHasKeptIsNotMistakenForTheLostHistory() throws IOException {
        StorageRig rig = withOldHistory(DigestVerdict.NONE);
        rig.disk.keepOpenFile("data/history-1");
        install(rig, 3).disk.delete("data/epoch.0");
        rig.disk.delete("data/epoch.1");
        rig = restart(rig);
        rig.storage.saveVerdict(naming(1));
        assertThat(install(rig, 4).disk.files()).anyMatch(file -> file.startsWith("data/disputed/history-2/snapshot"));
    }
}
