package dev.quorate.ensemble.storage;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.quorate.ensemble.zab.Entry;
import dev.quorate.ensemble.zab.Hole;
import dev.quorate.ensemble.zab.RecoveredState;
import dev.quorate.ensemble.zab.Zxid;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests recovery from bit flips, truncation and lost files. Recovery must never return a wrong record or silently lose
 * an acknowledged one.
 */
class DamageTest {
    private static final boolean FULL = Boolean.getBoolean("quorate.full");
    static final int ENTRIES = 20;

    /** Writes batches of one or two entries over several segments, and marks the last batch. */
    private static FakeDisk written() {
        FakeDisk disk = new FakeDisk();
        StorageRig rig = StorageRig.open(disk);
        List<Entry> entries = StorageRig.entries(1, 1, ENTRIES);
        for (int i = 0; i < ENTRIES; ) {
            int count = Math.min(i % 4 == 3 ? 2 : 1, ENTRIES - i);
            rig.append(entries.subList(i, i + count));
            i += count;
        }
        rig.idle();
        assertThat(rig.failures).isEmpty();
        disk.restart();
        return disk;
    }

    static List<String> segments(FakeDisk disk) {
        return disk.files().stream()
                .filter(each -> each.startsWith("log/history-1/log-"))
                .toList();
    }

    /** The result of recovering a damaged disk. */
    private enum Outcome {
        INTACT,
        REPAIRED,
        LOST
    }

    static final List<Entry> WRITTEN = StorageRig.entries(1, 1, ENTRIES);

    /**
     * Opens and loads the disk, and checks that the result is a prefix of what was written and that the rest is
     * reported missing. Then repairs the holes and checks that the log is complete, also after a restart.
     */
    private static Outcome recovered(FakeDisk disk, String what) {
        StorageRig rig = StorageRig.open(disk).load();
        assertThat(rig.failures).as(what).isEmpty();
        assertThat(rig.loaded).as(what).isEqualTo(WRITTEN.subList(0, rig.loaded.size()));
        assertThat(rig.loadedZxid).as(what).isEqualTo(rig.recovered().intactZxid());
        if (rig.lost() != null) {
            assertThat(rig.recovered().lastZxid()).as(what).isZero();
            return Outcome.LOST;
        }
        if (rig.holes().isEmpty()) {
            assertThat(rig.loaded).as(what).hasSize(ENTRIES);
            return Outcome.INTACT;
        }
        List<Hole> holes = rig.holes();
        while (!holes.isEmpty()) {
            Hole hole = holes.getFirst();
            assertThat(rig.fill(between(hole.afterZxid(), hole.toZxid())).failures)
                    .as(what)
                    .isEmpty();
            assertThat(rig.holes).as(what).hasSizeLessThan(holes.size());
            holes = rig.holes;
        }
        assertThat(rig.load().loaded).as(what).isEqualTo(WRITTEN);
        RecoveredState whole = rig.whole;
        assertThat(whole).as(what).isNotNull();
        assertThat(rig.loadedZxid).as(what).isEqualTo(whole.lastZxid());
        disk.restart();
        StorageRig again = StorageRig.open(disk).load();
        assertThat(again.recovered()).as(what).isEqualTo(whole);
        assertThat(again.loaded).as(what).isEqualTo(rig.loaded);
        assertThat(again.append(StorageRig.entries(2, 1, 1)).failures).as(what).isEmpty();
        return Outcome.REPAIRED;
    }

    static List<Entry> between(long afterZxid, long toZxid) {
        return between(WRITTEN, new Hole(afterZxid, toZxid));
    }

    static List<Entry> between(List<Entry> written, Hole hole) {
        return written.stream()
                .filter(each -> each.zxid() > hole.afterZxid() && each.zxid() <= hole.toZxid())
                .toList();
    }

    @Test
    @Tag("integration")
    void everyBitFlipIsHarmlessOrLeavesARepairableHole() {
        FakeDisk disk = written();
        assertThat(segments(disk)).hasSizeGreaterThan(2);
        int repaired = 0;
        for (String path : segments(disk)) {
            byte[] bytes = disk.bytes(path);
            for (int bit = 0; bit < 8 * bytes.length; bit += bytes[bit / 8] == 0 ? 53 : FULL ? 1 : 5) {
                FakeDisk damaged = disk.copy();
                byte[] flipped = bytes.clone();
                flipped[bit / 8] ^= (byte) (1 << bit % 8);
                damaged.damage(path, flipped);
                Outcome outcome = recovered(damaged, path + " flipped at bit " + bit);
                // A member that still has the rest of its log and its epoch file keeps its vote.
                assertThat(outcome).as(path + " flipped at bit " + bit).isIn(Outcome.INTACT, Outcome.REPAIRED);
                repaired += outcome == Outcome.REPAIRED ? 1 : 0;
            }
        }
        assertThat(repaired).isGreaterThan(ENTRIES * 30);
    }

    @Test
    @Tag("integration")
    void everyFileTruncationIsHarmlessOrDetected() {
        FakeDisk disk = written();
        for (String path : segments(disk)) {
            boolean newest = path.equals(segments(disk).getLast());
            byte[] bytes = disk.bytes(path);
            for (int length = 0; length < bytes.length; length += bytes[length] == 0 ? 7 : FULL ? 1 : 3) {
                for (boolean zeros : new boolean[] {true, false}) {
                    FakeDisk damaged = disk.copy();
                    byte[] cut = Arrays.copyOf(bytes, length);
                    damaged.damage(path, zeros ? Arrays.copyOf(cut, bytes.length) : cut);
                    Outcome outcome = recovered(damaged, path + " cut at " + length);
                    // A tail that is lost together with its marks leaves no proof in its segment.
                    assertThat(newest || outcome != Outcome.LOST)
                            .as(path + " cut at " + length)
                            .isTrue();
                }
            }
        }
    }

    @Test
    void lostSegmentIsAHoleAndLostNewestSegmentResetsTheDisk() {
        FakeDisk disk = written();
        for (String path : segments(disk)) {
            FakeDisk damaged = disk.copy();
            damaged.lose(path);
            boolean newest = path.equals(segments(disk).getLast());
            assertThat(recovered(damaged, path + " lost")).isEqualTo(newest ? Outcome.LOST : Outcome.REPAIRED);
        }
    }

    @Test
    void truncationSurvivesLossOrHeaderDamageOfTheTruncatingSegment() {
        FakeDisk disk = new FakeDisk();
        StorageRig rig = StorageRig.open(disk).appendEach(StorageRig.entries(1, 1, 6));
        rig.storage.truncate(1, Zxid.of(1, 5));
        List<Entry> later = StorageRig.entries(2, 1, 12);
        rig.appendEach(later).idle();
        disk.restart();
        String cut = segments(disk).get(1);
        FakeDisk lost = disk.copy();
        lost.lose(cut);
        StorageRig again = StorageRig.open(lost).load();
        assertThat(again.loaded).isEqualTo(StorageRig.entries(1, 1, 5));
        assertThat(again.holes()).singleElement().matches(hole -> hole.afterZxid() == Zxid.of(1, 5));
        byte[] bytes = disk.bytes(cut).clone();
        bytes[20] ^= 1;
        disk.damage(cut, bytes);
        StorageRig whole = StorageRig.open(disk).load();
        assertThat(whole.holes()).isEmpty();
        assertThat(whole.loaded.subList(5, whole.loaded.size())).isEqualTo(later);
    }

    @Test
    void segmentOverwrittenByAnotherIsAHole() {
        FakeDisk disk = written();
        List<String> segments = segments(disk);
        for (String path : segments) {
            for (String other : segments) {
                FakeDisk damaged = disk.copy();
                damaged.damage(path, disk.bytes(other));
                boolean newest = path.equals(segments.getLast());
                assertThat(recovered(damaged, other + " instead of " + path))
                        .isEqualTo(path.equals(other) ? Outcome.INTACT : newest ? Outcome.LOST : Outcome.REPAIRED);
            }
        }
    }

    @Test
    void recordsOnBothSidesOfDamageAreServedForRepairs() {
        FakeDisk disk = written();
        String path = segments(disk).get(1);
        byte[] flipped = disk.bytes(path).clone();
        flipped[512 + 40] ^= 1;
        disk.damage(path, flipped);
        List<String> before = disk.files();
        StorageRig rig = StorageRig.open(disk);
        assertThat(rig.holes()).hasSize(1);
        Hole hole = rig.holes().getFirst();
        assertThat(rig.readRecords(1, Zxid.NONE, hole.afterZxid())).isEqualTo(between(Zxid.NONE, hole.afterZxid()));
        assertThat(rig.readRecords(2, hole.toZxid(), Zxid.of(1, ENTRIES)))
                .isEqualTo(between(hole.toZxid(), Zxid.of(1, ENTRIES)));
        assertThat(rig.readRecords(3, hole.afterZxid(), hole.toZxid())).isEmpty();
        assertThat(rig.readRecords(4, Zxid.of(1, 7), Zxid.of(2, 1)))
                .as("maybe another branch")
                .isEmpty();
        // The damaged log is not modified until it is repaired.
        disk.restart();
        assertThat(disk.files()).isEqualTo(before);
        assertThat(disk.bytes(path)).isEqualTo(flipped);
        assertThat(StorageRig.open(disk).holes()).containsExactly(hole);
    }

    @Test
    void damageWhileRunningFailsTheReadAndNamesTheSegment() {
        FakeDisk disk = written();
        StorageRig rig = StorageRig.open(disk).load();
        flip(disk, WRITTEN.get(1));
        rig.storage.readHistory(1, 0, WRITTEN.getLast().zxid(), 1 << 20);
        assertThat(rig.run().failures)
                .singleElement()
                .asString()
                .contains(": Log segment " + segments(disk).getFirst() + " is damaged at byte ");
    }

    @Test
    void repairThatBreaksTheChecksumChainIsRejected() {
        FakeDisk disk = written();
        String path = segments(disk).get(1);
        byte[] flipped = disk.bytes(path).clone();
        flipped[512 + 40] ^= 1;
        disk.damage(path, flipped);
        StorageRig rig = StorageRig.open(disk);
        Hole hole = rig.holes().getFirst();
        List<Entry> wrong = new ArrayList<>(between(hole.afterZxid(), hole.toZxid()));
        wrong.set(0, new Entry(wrong.getFirst().zxid(), 1, StorageRig.payload("another value")));
        assertThat(rig.fill(wrong).holes).containsExactly(hole);
        assertThat(rig.whole).isNull();
        assertThat(rig.fill(between(hole.afterZxid(), hole.toZxid())).holes).isEmpty();
        assertThat(rig.load().loaded).isEqualTo(WRITTEN);
    }

    @Test
    void resyncTakesEffectOnlyWhenTheEpochsAreSaved() {
        for (boolean saved : new boolean[] {true, false}) {
            FakeDisk disk = written();
            String path = segments(disk).get(1);
            byte[] flipped = disk.bytes(path).clone();
            flipped[512 + 40] ^= 1;
            disk.damage(path, flipped);
            StorageRig rig = StorageRig.open(disk);
            RecoveredState damaged = rig.recovered();
            long from = damaged.intactZxid();
            rig.storage.beginLogResync(1, from);
            // The new entries may belong to a different branch of the history.
            Entry next = new Entry(Zxid.of(2, 1), 5, StorageRig.payload("another epoch"));
            rig.append(List.of(next));
            if (saved) {
                rig.storage.saveEpochs(1, 2, 2);
            } else {
                rig.storage.fence(1);
            }
            rig.run();
            assertThat(rig.failures).isEmpty();
            disk.restart();
            StorageRig again = StorageRig.open(disk).load();
            if (saved) {
                List<Entry> expected = new ArrayList<>(between(Zxid.NONE, from));
                expected.add(next);
                assertThat(again.holes()).isEmpty();
                assertThat(again.loaded).isEqualTo(expected);
                assertThat(again.recovered().epochEnds()).containsExactly(from, next.zxid());
            } else {
                assertThat(again.recovered()).isEqualTo(damaged);
            }
        }
    }

    @Test
    void crashDuringRepairLeavesTheDamagedOrTheRepairedLog() {
        Random random = new Random(11);
        boolean crashed = true;
        for (long crashAt = 0; crashed; crashAt++) {
            FakeDisk disk = written();
            String path = segments(disk).get(1);
            byte[] flipped = disk.bytes(path).clone();
            flipped[512 + 40] ^= 1;
            disk.damage(path, flipped);
            StorageRig rig = StorageRig.open(disk);
            Hole hole = rig.holes().getFirst();
            disk.crashAfter(crashAt);
            try {
                rig.fill(between(hole.afterZxid(), hole.toZxid()));
                crashed = false;
            } catch (FakeDisk.Crash e) {
                crashed = true;
            }
            disk.loseVolatile(random);
            assertThat(recovered(disk, "crash after " + crashAt)).isIn(Outcome.INTACT, Outcome.REPAIRED);
            disk.restart();
            assertThat(StorageRig.open(disk).load().loaded.subList(0, ENTRIES)).isEqualTo(WRITTEN);
        }
    }

    /** Otherwise each attempt could leave a copy of the log behind and eventually fill the disk. */
    @Test
    void interruptedRepairLeavesNoFiles() {
        FakeDisk disk = written();
        flip(disk, WRITTEN.get(3));
        flip(disk, WRITTEN.get(12));
        int before = segments(disk).size();
        for (int start = 0; start < 3; start++) {
            StorageRig rig = StorageRig.open(disk);
            assertThat(segments(disk)).hasSize(before);
            Hole first = rig.holes().getFirst();
            rig.fill(between(first.afterZxid(), first.toZxid()));
            assertThat(rig.holes).hasSize(1);
            assertThat(segments(disk)).hasSizeGreaterThan(before);
            disk.restart();
        }
        assertThat(recovered(disk, "after the interrupted repairs")).isEqualTo(Outcome.REPAIRED);
    }

    /** Flips a bit in the payload of this entry. */
    static void flip(FakeDisk disk, Entry entry) {
        flip(disk, entry, 0);
    }

    /** Flips a bit at {@code offset} bytes from the start of the entry's payload. The offset may be negative. */
    static void flip(FakeDisk disk, Entry entry, int offset) {
        byte[] payload = entry.payload().bytes();
        for (String path : segments(disk)) {
            byte[] bytes = disk.bytes(path).clone();
            for (int at = 0; at + payload.length <= bytes.length; at++) {
                if (Arrays.equals(bytes, at, at + payload.length, payload, 0, payload.length)) {
                    bytes[at + offset] ^= 1;
                    disk.damage(path, bytes);
                    return;
                }
            }
        }
        throw new AssertionError("not in the log: " + entry);
    }

    @Test
    void damageBeforeASnapshotIsHarmlessAndAfterItIsRepaired() {
        FakeDisk disk = new FakeDisk();
        StorageRig rig = StorageRig.open(disk).appendEach(WRITTEN).idle();
        rig.takeSnapshot(Zxid.of(1, 5), "five");
        disk.restart();
        flip(disk, WRITTEN.get(1));
        FakeDisk below = disk.copy();
        flip(disk, WRITTEN.get(7));
        for (int start = 0; start < 2; start++) {
            StorageRig again = StorageRig.open(below).load();
            assertThat(again.holes()).isEmpty();
            assertThat(again.snapshot()).isEqualTo("five");
            assertThat(again.loaded).isEqualTo(WRITTEN.subList(5, ENTRIES));
            assertThat(again.recovered().floorZxid()).isEqualTo(Zxid.of(1, 2));
            assertThat(again.readHistory(1, Zxid.of(1, 3), Zxid.of(1, 9), 1 << 20))
                    .isEqualTo(WRITTEN.subList(3, 9));
            below.restart();
        }
        StorageRig above = StorageRig.open(disk).load();
        assertThat(above.holes()).containsExactly(new Hole(Zxid.of(1, 7), Zxid.of(1, 8)));
        assertThat(above.loaded).isEqualTo(WRITTEN.subList(5, 7));
        assertThat(above.fill(WRITTEN.subList(7, 8)).holes).isEmpty();
        assertThat(above.load().loaded).isEqualTo(WRITTEN.subList(5, ENTRIES));
        disk.restart();
        assertThat(StorageRig.open(disk).load().loaded).isEqualTo(WRITTEN.subList(5, ENTRIES));
    }

    @Test
    void holeDirectlyAfterASnapshotIsRepaired() {
        FakeDisk disk = new FakeDisk();
        StorageRig rig = StorageRig.open(disk).appendEach(WRITTEN).idle();
        rig.takeSnapshot(Zxid.of(1, 5), "five");
        disk.restart();
        flip(disk, WRITTEN.get(3));
        flip(disk, WRITTEN.get(4));
        flip(disk, WRITTEN.get(5));
        StorageRig again = StorageRig.open(disk).load();
        assertThat(again.holes()).containsExactly(new Hole(Zxid.of(1, 5), Zxid.of(1, 6)));
        assertThat(again.fill(WRITTEN.subList(5, 6)).holes).isEmpty();
        assertThat(again.load().loaded).isEqualTo(WRITTEN.subList(5, ENTRIES));
        disk.restart();
        StorageRig last = StorageRig.open(disk).load();
        assertThat(last.snapshot()).isEqualTo("five");
        assertThat(last.append(StorageRig.entries(1, ENTRIES + 1, ENTRIES + 1)).failures)
                .isEmpty();
    }

    @Test
    void bitFlipInTheLastBatchIsDetectedOnceItIsMarked() {
        FakeDisk disk = new FakeDisk();
        StorageRig rig = StorageRig.open(disk).appendEach(StorageRig.entries(1, 1, 3));
        FakeDisk unmarked = disk.copy();
        rig.idle();
        FakeDisk marked = disk.copy();
        for (FakeDisk each : List.of(unmarked, marked)) {
            String path = segments(each).getLast();
            byte[] flipped = each.bytes(path).clone();
            flipped[3 * 512 + 60] ^= 1;
            each.damage(path, flipped);
        }
        assertThat(StorageRig.open(marked).holes()).containsExactly(new Hole(Zxid.of(1, 2), Zxid.of(1, 3)));
        assertThat(StorageRig.open(unmarked).load().loaded).hasSize(2);
    }

    @Test
    void epochFileDetectsATailLostWithItsMarks() {
        FakeDisk disk = new FakeDisk();
        StorageRig rig = StorageRig.open(disk).append(StorageRig.entries(1, 1, 3));
        FakeDisk older = disk.copy();
        rig.append(StorageRig.entries(1, 4, 5));
        rig.storage.saveEpochs(1, 2, 2);
        rig.run();
        String path = segments(disk).getLast();
        FakeDisk flipped = disk.copy();
        byte[] bytes = disk.bytes(path).clone();
        bytes[2 * 512 + 40] ^= 1;
        flipped.damage(path, bytes);
        assertThat(StorageRig.open(flipped).holes()).containsExactly(new Hole(Zxid.of(1, 3), Zxid.of(1, 4)));
        disk.damage(path, older.bytes(path));
        disk.restart();
        assertThat(StorageRig.open(disk).lost()).contains("how much");
    }

    @Test
    void logOfAnotherHistoryIsDetected() {
        FakeDisk disk = new FakeDisk();
        FakeDisk other = new FakeDisk();
        StorageRig.open(other).append(List.of(new Entry(Zxid.of(1, 1), 1, StorageRig.payload("another value"))));
        StorageRig rig = StorageRig.open(disk).append(StorageRig.entries(1, 1, 1));
        rig.storage.saveEpochs(1, 2, 2);
        rig.run();
        String path = segments(disk).getLast();
        disk.damage(path, other.bytes(path));
        disk.restart();
        assertThat(StorageRig.open(disk).lost()).isNotNull();
    }

    @SeededTest(fixed = 50)
    void writesOfAKilledProcessAreMadeDurableOnRecovery(Seeds seeds) {
        seeds.run(seed -> {
            FakeDisk disk = new FakeDisk();
            StorageRig rig = StorageRig.open(disk).append(StorageRig.entries(1, 1, 2));
            disk.crashAfter(1);
            assertThatThrownBy(() -> rig.append(StorageRig.entries(1, 3, 5))).isInstanceOf(FakeDisk.Crash.class);
            disk.restart();
            long counted = StorageRig.open(disk).recovered().lastZxid();
            disk.loseVolatile(new Random(seed));
            assertThat(StorageRig.open(disk).recovered().lastZxid()).isEqualTo(counted);
            assertThat(counted).isEqualTo(Zxid.of(1, 5));
        });
    }

    @Test
    void crashAtAnyStepLosesNoAcknowledgedEntry() {
        Random random = new Random(42);
        int rounds = Boolean.getBoolean("quorate.full") ? 40 : 4;
        for (int round = 0; round < rounds; round++) {
            long steps = Long.MAX_VALUE;
            for (long crashAt = 0; crashAt < steps; crashAt++) {
                steps = crashAndRecover(random, crashAt) ? Long.MAX_VALUE : 0;
            }
        }
    }

    /** Returns true if the crash happened before the workload finished. */
    private static boolean crashAndRecover(Random random, long crashAt) {
        FakeDisk disk = new FakeDisk();
        disk.crashAfter(crashAt);
        List<Entry> entries = StorageRig.entries(1, 1, ENTRIES);
        long acknowledged = 0;
        boolean crashed = false;
        for (int starts = 0; starts < 2 && !crashed; starts++) {
            StorageRig rig = null;
            try {
                rig = StorageRig.open(disk);
                for (int i = starts * 10; i < starts * 10 + 10; i += 2) {
                    rig.append(entries.subList(i, i + 2));
                }
                rig.idle();
                rig.storage.saveEpochs(1, starts + 1, starts + 1);
                rig.close();
            } catch (FakeDisk.Crash e) {
                crashed = true;
            }
            acknowledged = rig == null ? acknowledged : Math.max(acknowledged, rig.appendedZxid);
        }
        List<Entry> expected = new ArrayList<>(entries);
        for (int again = 0; again < 3; again++) {
            disk.loseVolatile(random);
            StorageRig rig = StorageRig.openAlone(disk).load();
            String what = "crash after " + crashAt + " steps, start " + again;
            assertThat(rig.lost()).as(what).isNull();
            assertThat(rig.holes()).as(what).isEmpty();
            assertThat(rig.recovered().lastZxid()).as(what).isGreaterThanOrEqualTo(acknowledged);
            assertThat(rig.loaded).as(what).isEqualTo(expected.subList(0, rig.loaded.size()));
            assertThat(rig.loadedZxid).as(what).isEqualTo(rig.recovered().lastZxid());
            // The member may have voted with the recovered entries, so they must survive.
            acknowledged = rig.recovered().lastZxid();
            int next = rig.loaded.size();
            if (next < ENTRIES) {
                rig.append(expected.subList(next, next + 1));
                acknowledged = rig.appendedZxid;
            }
        }
        return crashed;
    }
}
