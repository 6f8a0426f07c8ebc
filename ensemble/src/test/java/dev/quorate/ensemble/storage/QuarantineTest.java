package dev.quorate.ensemble.storage;

import dev.quorate.ensemble.storage.meta.PeerWatermarkFile;
import dev.quorate.ensemble.storage.io.StorageSettings;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.member.port.DiskWatermark;
import dev.quorate.ensemble.member.port.QuarantinedData;
import dev.quorate.ensemble.zab.InitialMember;
import dev.quorate.ensemble.zab.Zxid;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.List;
import java.util.Random;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** Data under another claim is set aside at the start; people may have it put back. */
class QuarantineTest {
    private static final List<InitialMember> FOUNDING = List.of(new InitialMember(1, 11), new InitialMember(2, 22));
    private static final long LAST = Zxid.of(3, 4);

    @Test
    void whatWasSetAsideIsToldAndPutBackWithoutItsVote() {
        FakeDisk disk = written();
        long voted = open(disk, "claim-1").storage.identity().incarnation();
        disk.restart();
        for (int start = 0; start < 2; start++) {
            StorageRig anew = open(disk, "claim-2");
            assertThat(anew.recovered().lastZxid()).isZero();
            QuarantinedData told = setAside(anew);
            assertThat(told.reason()).contains("claim-1", "claim-2");
            assertThat(told).isEqualTo(new QuarantinedData(told.reason(), 3, LAST, null));
            disk.restart();
        }
        putBack(disk);
        StorageRig back = open(disk, "claim-2");
        assertWhole(back);
        assertThat(back.storage.identity().incarnation()).isNotEqualTo(voted);
        assertThat(back.lost()).contains("claim-1");
        assertThat(setAside(back).lastZxid()).as("so that people see whom to ask again").isEqualTo(LAST);
        back.append(StorageRig.entries(4, 1, 1)).storage.saveEpochs(1, 4, 4);
        assertThat(back.run().storage.quarantinedData()).isNull();
        disk.restart();
        StorageRig later = open(disk, "claim-2");
        assertThat(later.storage.quarantinedData()).isNull();
        assertThat(later.recovered().lastZxid()).isEqualTo(Zxid.of(4, 1));
    }

    @Test
    void aCrashAtAnyMomentLeavesWhatCanBePutBackOrWasPutBack() {
        Random random = new Random(8);
        boolean crashed = true;
        for (long crashAt = 0; crashed; crashAt++) {
            FakeDisk disk = written();
            disk.crashAfter(crashAt);
            try {
                open(disk, "claim-2").close();
                putBack(disk);
                crashed = false;
            } catch (FakeDisk.Crash e) {
                crashed = true;
            }
            disk.loseVolatile(random);
            StorageRig next = open(disk, "claim-2");
            assertThat(setAside(next)).as("crash at step " + crashAt)
                    .isEqualTo(new QuarantinedData(setAside(next).reason(), 3, LAST, null));
            disk.restart();
            putBack(disk);
            assertWhole(open(disk, "claim-2"));
        }
    }

    @Test
    void whatOthersKnowToBeOldIsSetAsideAltogetherOrNotAtAll() throws IOException {
        Random random = new Random(9);
        var sameClaim = new StorageSettings("data", "log", 1, "cluster", "claim-1", true, StorageRig.SMALL, () -> 77);
        boolean crashed = true;
        for (long crashAt = 0; crashed; crashAt++) {
            FakeDisk disk = written();
            disk.crashAfter(crashAt);
            try {
                FileStorage.quarantineOutdated(disk, sameClaim, "it is old");
                crashed = false;
            } catch (FakeDisk.Crash e) {
                crashed = true;
            }
            disk.loseVolatile(random);
            StorageRig next = open(disk, "claim-1");
            if (next.storage.identity().incarnation() == 77) {
                assertThat(next.recovered().lastZxid()).isZero();
                assertThat(setAside(next)).isEqualTo(new QuarantinedData("it is old", 3, LAST, null));
            } else {
                assertThat(crashed).isTrue();
                assertWhole(next);
            }
        }
    }

    @Test
    void whoBeginsAnewHoldsNothingAgainstTheOthers() throws IOException {
        FakeDisk disk = written();
        PeerWatermarkFile lives = new PeerWatermarkFile(disk, "data");
        lives.write(List.of(new DiskWatermark(2, 22, 1, 1, LAST)));
        open(disk, "claim-1").close();
        assertThat(lives.read()).hasSize(1);
        open(disk, "claim-2");
        assertThat(lives.read()).isEmpty();
    }

    @Test
    void whoHasALeadersHistoryKeepsThat() {
        FakeDisk disk = written();
        StorageRig anew = open(disk, "claim-2").append(StorageRig.entries(5, 1, 2));
        anew.storage.saveEpochs(1, 5, 5);
        assertThat(anew.run().storage.quarantinedData()).isNull();
        disk.restart();
        putBack(disk);
        StorageRig next = open(disk, "claim-2");
        assertThat(next.recovered().lastZxid()).isEqualTo(Zxid.of(5, 2));
        assertThat(next.storage.quarantinedData()).isNull();
    }

    /** A backup of a member that was waiting with such data. */
    @Test
    void whatWasSetAsideTwiceIsStillThere() {
        FakeDisk disk = written();
        open(disk, "claim-2");
        disk.restart();
        assertThat(setAside(open(disk, "claim-3")).lastZxid()).isEqualTo(LAST);
        disk.restart();
        putBack(disk);
        assertWhole(open(disk, "claim-3"));
    }

    @Test
    void promisesThatWereMadeSinceAreKept() {
        FakeDisk disk = written();
        StorageRig anew = open(disk, "claim-2");
        anew.storage.saveEpochs(1, 9, 0);
        anew.run();
        disk.restart();
        putBack(disk);
        assertThat(open(disk, "claim-2").recovered().acceptedEpoch()).isEqualTo(9);
    }

    @Test
    void damagedDataIsToldAsDamaged() throws IOException {
        FakeDisk disk = written();
        for (String name : disk.list("log/history-1")) {
            disk.delete("log/history-1/" + name);
        }
        disk.syncDir("log/history-1");
        assertThat(setAside(open(disk, "claim-2")).damage()).contains("damaged");
    }

    @Test
    void nothingIsPutBackUnderAMemberThatRuns() {
        FakeDisk disk = written();
        open(disk, "claim-2");
        assertThatThrownBy(() -> FileStorage.restoreQuarantined(disk, settings("claim-2")))
                .isInstanceOf(UnusableDataDirException.class);
    }

    /** Three entries of one epoch and four of a later one, under the first claim. */
    private static FakeDisk written() {
        FakeDisk disk = new FakeDisk();
        StorageRig rig = open(disk, "claim-1");
        rig.storage.saveInitialMembers("cluster", FOUNDING);
        rig.appendEach(StorageRig.entries(2, 1, 3)).appendEach(StorageRig.entries(3, 1, 4));
        rig.storage.saveEpochs(1, 3, 3);
        rig.idle();
        disk.restart();
        return disk;
    }

    private static StorageRig open(FakeDisk disk, String claim) {
        return new StorageRig(disk, settings(claim));
    }

    /** Each claim's first start draws other random numbers; the first one is that which founds. */
    private static StorageSettings settings(String claim) {
        return new StorageSettings("data", "log", 1, "cluster", claim, !claim.equals("claim-1"), StorageRig.SMALL,
                new Random(claim.hashCode())::nextLong);
    }

    private static void putBack(FakeDisk disk) {
        try {
            FileStorage.restoreQuarantined(disk, settings("claim-2"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static QuarantinedData setAside(StorageRig rig) {
        @Nullable
        QuarantinedData told = rig.storage.quarantinedData();
        assertThat(told).isNotNull();
        return told;
    }

    private static void assertWhole(StorageRig rig) {
        assertThat(rig.recovered().lastZxid()).isEqualTo(LAST);
        assertThat(rig.recovered().currentEpoch()).isEqualTo(3);
        assertThat(rig.recovered().initialMembers()).isEqualTo(FOUNDING);
        assertThat(rig.holes()).isEmpty();
        assertThat(rig.load().loaded).hasSize(7);
    }
}
