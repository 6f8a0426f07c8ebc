package dev.quorate.ensemble.member.leader;

import static org.assertj.core.api.Assertions.assertThat;

import org.junit.jupiter.api.Test;

/** Tests the deduplication of writes on the leader. */
class OriginSequencerTest {
    private static final long DISK = 7;

    private final OriginSequencer fresh = new OriginSequencer(origin -> OriginSequencer.Last.NONE);

    @Test
    void admitsEachOriginsWritesInSequence() {
        assertThat(fresh.admit(1, DISK, 1, 1)).isTrue();
        assertThat(fresh.admit(1, DISK, 1, 2)).isTrue();
        assertThat(fresh.admit(2, DISK, 1, 1)).isTrue();
    }

    @Test
    void dropsDuplicates() {
        fresh.admit(1, DISK, 1, 1);
        fresh.admit(1, DISK, 1, 2);
        assertThat(fresh.admit(1, DISK, 1, 1)).isFalse();
        assertThat(fresh.admit(1, DISK, 1, 2)).isFalse();
        assertThat(fresh.admit(1, DISK, 1, 3)).isTrue();
    }

    @Test
    void dropsWritesAfterAGap() {
        fresh.admit(1, DISK, 1, 1);
        assertThat(fresh.admit(1, DISK, 1, 3)).isFalse();
        assertThat(fresh.admit(1, DISK, 1, 2)).isTrue();
    }

    @Test
    void continuesAfterTheLastAppliedWrite() {
        OriginSequencer sequencer = new OriginSequencer(origin -> new OriginSequencer.Last(DISK, 4, 10));
        assertThat(sequencer.admit(1, DISK, 4, 10)).isFalse();
        assertThat(sequencer.admit(1, DISK, 4, 12)).isFalse();
        assertThat(sequencer.admit(1, DISK, 4, 11)).isTrue();
    }

    @Test
    void laterBootStartsAtOneAndSupersedesTheEarlierBoot() {
        OriginSequencer sequencer = new OriginSequencer(origin -> new OriginSequencer.Last(DISK, 4, 10));
        assertThat(sequencer.admit(1, DISK, 5, 2)).isFalse();
        assertThat(sequencer.admit(1, DISK, 5, 1)).isTrue();
        assertThat(sequencer.admit(1, DISK, 4, 11)).isFalse();
    }

    @Test
    void newDiskStartsANewSequence() {
        OriginSequencer sequencer = new OriginSequencer(origin -> new OriginSequencer.Last(DISK, 4, 10));
        assertThat(sequencer.admit(1, DISK + 1, 1, 1)).isTrue();
    }
}
