package dev.quorate.ensemble.net.peer;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.member.port.DiskWatermark;
import java.util.List;
import org.junit.jupiter.api.Test;

class PeerWatermarksTest {
    private static final long DISK = 22;
    private static final DiskWatermark SEEN = new DiskWatermark(2, DISK, 7, 70, 0x50);

    private final PeerWatermarks lives = new PeerWatermarks(new DiskWatermark(1, 11, 1, 10, 0), List.of(SEEN),
            (witness, evidence) -> {});

    @Test
    void aLaterStartThatHasAllIsWelcome() {
        assertThat(lives.evidenceAgainst(new DiskWatermark(2, DISK, 8, 80, 0x50))).isNull();
    }

    @Test
    void theSameLifeHadLessWhenItStarted() {
        assertThat(lives.evidenceAgainst(SEEN.at(0x10))).isNull();
    }

    @Test
    void anotherDiskOwesNothing() {
        assertThat(lives.evidenceAgainst(new DiskWatermark(2, 23, 1, 80, 0))).isNull();
    }

    @Test
    void aShorterLogShowsHoweverOftenItIsStarted() {
        assertThat(lives.evidenceAgainst(new DiskWatermark(2, DISK, 99, 80, 0x4f))).contains("0x50", "0x4f");
    }

    @Test
    void aBootNumberShowsThatWasGivenBefore() {
        assertThat(lives.evidenceAgainst(new DiskWatermark(2, DISK, 7, 80, 0x50))).contains("start 7", "as 7");
        assertThat(lives.evidenceAgainst(new DiskWatermark(2, DISK, 6, 80, 0x50))).contains("start 7", "as 6");
    }

    @Test
    void whoKnowsOfNoCommitYetStillOwesWhatItHad() {
        lives.seen(new DiskWatermark(2, DISK, 8, 80, 0));
        assertThat(lives.all()).containsExactly(new DiskWatermark(2, DISK, 8, 80, 0x50));
    }

    @Test
    void theLateWordOfAnEarlierLifeChangesNothing() {
        lives.seen(new DiskWatermark(2, DISK, 6, 60, 0x10));
        assertThat(lives.all()).containsExactly(SEEN);
    }

    /** It has its vote until the next one is readmitted. */
    @Test
    void aDiskIsRememberedBesideItsSuccessor() {
        lives.seen(new DiskWatermark(2, 23, 1, 80, 0));
        assertThat(lives.evidenceAgainst(new DiskWatermark(2, DISK, 8, 90, 0x10))).isNotNull();
    }

    @Test
    void thoseNotHeardOfForLongestAreForgotten() {
        for (int disk = 1; disk <= PeerWatermarks.MAX_DISKS; disk++) {
            lives.seen(SEEN);
            lives.seen(new DiskWatermark(3, disk, 1, 1, 0));
        }
        assertThat(lives.all()).hasSize(PeerWatermarks.MAX_DISKS).contains(SEEN)
                .doesNotContain(new DiskWatermark(3, 1, 1, 1, 0));
    }
}
