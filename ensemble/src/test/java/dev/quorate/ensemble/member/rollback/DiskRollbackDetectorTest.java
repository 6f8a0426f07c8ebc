package dev.quorate.ensemble.member.rollback;

import static org.assertj.core.api.Assertions.assertThat;

import dev.quorate.ensemble.zab.MemberIds;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.Test;

/**
 * Tests the detection of a member's disk that was reverted to an earlier state. Members exchange watermarks, which
 * record each disk's boot number and the zxid that its log has reached.
 */
class DiskRollbackDetectorTest {
    private static final long DISK = 22;
    private static final DiskWatermark SEEN = new DiskWatermark(2, DISK, 7, 70, 0x50);
    private static final DiskWatermark OWN = new DiskWatermark(1, 11, 1, 10, 0);

    private final FakeRollbackPorts ports = new FakeRollbackPorts();
    private final DiskRollbackDetector detector = ports.newDetector(OWN, List.of(SEEN));

    @Test
    void laterBootWithTheWholeLogIsAccepted() {
        assertThat(detector.evidenceAgainst(new DiskWatermark(2, DISK, 8, 80, 0x50)))
                .isNull();
    }

    @Test
    void sameBootMayHaveStartedBelowItsWatermark() {
        assertThat(detector.evidenceAgainst(SEEN.at(0x10))).isNull();
    }

    @Test
    void newIncarnationIsAccepted() {
        assertThat(detector.evidenceAgainst(new DiskWatermark(2, 23, 1, 80, 0))).isNull();
    }

    @Test
    void shorterLogIsDetectedAtAnyBootNumber() {
        assertThat(detector.evidenceAgainst(new DiskWatermark(2, DISK, 99, 80, 0x4f)))
                .contains("0x50", "0x4f");
    }

    @Test
    void reusedBootNumberIsDetected() {
        assertThat(detector.evidenceAgainst(new DiskWatermark(2, DISK, 7, 80, 0x50)))
                .contains("boot number 7", "as number 7");
        assertThat(detector.evidenceAgainst(new DiskWatermark(2, DISK, 6, 80, 0x50)))
                .contains("boot number 7", "as number 6");
    }

    @Test
    void restartDoesNotLowerTheZxid() {
        receive(new DiskWatermark(2, DISK, 8, 80, 0));
        assertThat(persisted()).containsExactly(new DiskWatermark(2, DISK, 8, 80, 0x50));
    }

    @Test
    void delayedWatermarkOfAnEarlierBootIsIgnored() {
        receive(new DiskWatermark(2, DISK, 6, 60, 0x10));
        assertThat(persisted()).containsExactly(SEEN);
    }

    /** The old incarnation keeps its vote until the new one is readmitted. */
    @Test
    void oldIncarnationIsKeptAlongsideTheNewOne() {
        receive(new DiskWatermark(2, 23, 1, 80, 0));
        assertThat(detector.evidenceAgainst(new DiskWatermark(2, DISK, 8, 90, 0x10)))
                .isNotNull();
    }

    @Test
    void leastRecentlyUpdatedDiskIsEvicted() {
        for (int disk = 1; disk <= PeerWatermarks.MAX_DISKS; disk++) {
            receive(SEEN);
            receive(new DiskWatermark(3, disk, 1, 1, 0));
        }
        assertThat(persisted())
                .hasSize(PeerWatermarks.MAX_DISKS)
                .contains(SEEN)
                .doesNotContain(new DiskWatermark(3, 1, 1, 1, 0));
    }

    @Test
    void watermarkIsBroadcastOnlyWhenItAdvances() {
        List<Long> sent = new ArrayList<>();
        for (long zxid : List.of(0L, 5L, 5L, 0L, 7L)) {
            ports.durableCommittedZxid = zxid;
            detector.announce(sent::add);
        }
        assertThat(sent).containsExactly(5L, 7L);
        assertThat(detector.announcedZxid()).isEqualTo(7);
    }

    @Test
    void evidenceCountsUnlessItComesFromARemovedMember() {
        ports.removed = Set.of(2);
        detector.onEvidence(2, "evidence");
        detector.onEvidence(3, "evidence");
        assertThat(ports.rollbacks).containsExactly("the data is an older state than member 3 has seen (evidence)");
    }

    @Test
    void evidenceNamesServerZeroByItsNumber() {
        detector.onEvidence(MemberIds.SERVER_ZERO, "evidence");
        assertThat(ports.rollbacks).containsExactly("the data is an older state than member 0 has seen (evidence)");
    }

    @Test
    void detectionContinuesInMemoryWhileTheStoreFails() {
        ports.storeFails = true;
        DiskRollbackDetector restarted = ports.newDetector(OWN, List.of());
        restarted.onPeerWatermark(SEEN, SEEN.zxid());
        restarted.persist();
        assertThat(restarted.evidenceAgainst(new DiskWatermark(2, DISK, 8, 80, 0x4f)))
                .isNotNull();
        ports.storeFails = false;
        restarted.persist();
        assertThat(ports.stored).containsExactly(SEEN);
    }

    private void receive(DiskWatermark watermark) {
        detector.onPeerWatermark(watermark, watermark.zxid());
    }

    private List<DiskWatermark> persisted() {
        detector.persist();
        return ports.stored;
    }
}
