package dev.quorate.ensemble.tree;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.sun.management.ThreadMXBean;
import dev.quorate.ensemble.tree.model.Acl;
import dev.quorate.ensemble.tree.model.Bytes;
import dev.quorate.ensemble.tree.model.Command;
import dev.quorate.ensemble.tree.model.CreateMode;
import dev.quorate.ensemble.tree.model.Membership;
import dev.quorate.ensemble.tree.model.Outcome;
import dev.quorate.ensemble.tree.model.Session;
import dev.quorate.ensemble.tree.model.SnapshotRecord;
import dev.quorate.ensemble.tree.model.Txn;
import dev.quorate.ensemble.zab.ConfigMember;
import dev.quorate.ensemble.zab.Configuration;
import dev.quorate.testkit.SeededTest;
import dev.quorate.testkit.Seeds;
import java.lang.management.ManagementFactory;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import org.junit.jupiter.api.Test;

/** Tests that a snapshot is exactly the tree at its starting zxid, despite concurrent changes. */
class TreeSnapshotTest {
    private static final int WARM_UP = 400;

    @SeededTest(fixed = 10, from = 1)
    void snapshotTakenDuringChangesEqualsTheTreeAtItsStart(Seeds seeds) {
        seeds.run(seed -> {
            TestTree tree = new TestTree();
            RandomCommands commands = new RandomCommands(seed, tree);
            commands.run(WARM_UP);
            long digest = tree.tree.digest();
            long zxid = tree.tree.lastZxid();
            int znodes = tree.tree.znodeCount();
            List<Session> sessions = tree.tree.sessions();
            List<SnapshotRecord> records = new ArrayList<>();
            tree.tree.startSnapshot(records::add);
            do {
                commands.run(3);
            } while (!tree.tree.continueSnapshot(5));
            assertThat(tree.tree.digest()).isNotEqualTo(digest);

            DataTree loaded = load(records);
            assertThat(loaded.digest()).isEqualTo(digest);
            assertThat(loaded.lastZxid()).isEqualTo(zxid);
            assertThat(loaded.znodeCount()).isEqualTo(znodes);
            assertThat(loaded.sessions()).isEqualTo(sessions);
        });
    }

    @SeededTest(fixed = 3, from = 11)
    void loadedTreeBehavesLikeTheOriginal(Seeds seeds) {
        seeds.run(seed -> {
            TestTree tree = new TestTree();
            RandomCommands commands = new RandomCommands(seed, tree);
            commands.run(WARM_UP);
            List<SnapshotRecord> records = new ArrayList<>();
            tree.tree.startSnapshot(records::add);
            assertThat(tree.tree.continueSnapshot(Integer.MAX_VALUE)).isTrue();
            DataTree loaded = load(records);
            Random random = new Random(seed);
            for (int i = 0; i < WARM_UP; i++) {
                Txn txn = new Txn(TestTree.ORIGIN, ++tree.seq, tree.caller, commands.next(random));
                tree.zxid++;
                tree.timeMs++;
                assertThat(loaded.apply(tree.zxid, tree.timeMs, txn))
                        .isEqualTo(tree.tree.apply(tree.zxid, tree.timeMs, txn));
                assertThat(loaded.digest()).isEqualTo(tree.tree.digest());
            }
            assertThat(loaded.approximateDataSize()).isEqualTo(tree.tree.approximateDataSize());
            assertThat(loaded.ephemeralCount()).isEqualTo(tree.tree.ephemeralCount());
        });
    }

    @SeededTest(fixed = 2, from = 21)
    void incrementalDigestEqualsTheRecomputedDigest(Seeds seeds) {
        seeds.run(seed -> {
            TestTree tree = new TestTree();
            RandomCommands commands = new RandomCommands(seed, tree);
            for (int i = 0; i < 40; i++) {
                commands.run(25);
                List<SnapshotRecord> records = new ArrayList<>();
                tree.tree.startSnapshot(records::add);
                tree.tree.continueSnapshot(Integer.MAX_VALUE);
                // Loading recomputes the digest and rejects a mismatch.
                assertThat(load(records).digest()).isEqualTo(tree.tree.digest());
            }
        });
    }

    /** Replaces the tree with an equal one whose ids are multiplied, as if most of a huge tree had been deleted. */
    private static void spreadIds(TestTree tree, int highestId) {
        List<SnapshotRecord> records = new ArrayList<>();
        tree.tree.startSnapshot(records::add);
        tree.tree.continueSnapshot(Integer.MAX_VALUE);
        int factor = highestId
                / records.stream()
                        .mapToInt(record -> record instanceof SnapshotRecord.Znode znode ? znode.id() : 0)
                        .max()
                        .orElseThrow();
        records.replaceAll(record -> record instanceof SnapshotRecord.Znode znode
                ? new SnapshotRecord.Znode(
                        znode.id() * factor,
                        znode.parent() == ZnodeTable.NONE ? ZnodeTable.NONE : znode.parent() * factor,
                        znode.name(),
                        znode.state())
                : record);
        tree.tree = load(records);
    }

    @Test
    void snapshotOfFewZnodesWithHugeIdsIsCheap() {
        TestTree tree = new TestTree();
        tree.create("/a");
        spreadIds(tree, 1 << 30);
        List<SnapshotRecord> records = new ArrayList<>();
        var threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long beforeBytes = threads.getCurrentThreadAllocatedBytes();

        tree.tree.startSnapshot(records::add);
        assertThat(threads.getCurrentThreadAllocatedBytes() - beforeBytes).isLessThan(8 << 20);
        assertThat(tree.tree.continueSnapshot(1 << 20)).isTrue();
        assertThat(load(records).digest()).isEqualTo(tree.tree.digest());
    }

    @SeededTest(fixed = 3, from = 31)
    void snapshotOfSparseIdsIsExactWhileNewZnodesFillTheGaps(Seeds seeds) {
        seeds.run(seed -> {
            TestTree tree = new TestTree();
            RandomCommands commands = new RandomCommands(seed, tree);
            commands.run(WARM_UP);
            spreadIds(tree, 1 << 20);
            long digest = tree.tree.digest();
            List<SnapshotRecord> records = new ArrayList<>();
            tree.tree.startSnapshot(records::add);
            // More znodes than the allocated pages have free ids.
            for (int i = (tree.tree.znodeCount() + 2) * ZnodeTable.PAGE_SIZE; i > 0; i--) {
                tree.create("/new" + i);
            }
            do {
                commands.run(3);
            } while (!tree.tree.continueSnapshot(ZnodeTable.PAGE_SIZE - 1));
            assertThat(load(records).digest()).isEqualTo(digest);
        });
    }

    @Test
    void failedTransactionLeavesTheZnodeDigestUnchanged() {
        TestTree tree = new TestTree();
        tree.create("/a");
        Outcome failed = tree.apply(new Command.Multi(List.of(
                new Command.Create("/a/b", null, Acl.READ_ONLY, CreateMode.EPHEMERAL),
                new Command.SetData("/a", Bytes.EMPTY, -1),
                new Command.Check("/x", 0))));
        assertThat(failed).isInstanceOf(Outcome.MultiFailed.class);
        long undone = tree.tree.digest();
        TestTree other = new TestTree();
        other.create("/a");
        other.apply(new Command.Check("/x", 0));
        assertThat(other.tree.digest()).isEqualTo(undone);
    }

    @Test
    void snapshotWithAMissingRecordIsRejected() {
        TestTree tree = new TestTree();
        tree.create("/a");
        tree.create("/a/b");
        List<SnapshotRecord> records = new ArrayList<>();
        tree.tree.startSnapshot(records::add);
        tree.tree.continueSnapshot(Integer.MAX_VALUE);
        for (int i = 0; i < records.size(); i++) {
            List<SnapshotRecord> damaged = new ArrayList<>(records);
            damaged.remove(i);
            assertThatThrownBy(() -> load(damaged)).isInstanceOf(IllegalArgumentException.class);
        }
    }

    @Test
    void abandonedSnapshotEmitsNothingMoreAndANewOneCanStart() {
        TestTree tree = new TestTree();
        List<SnapshotRecord> records = new ArrayList<>();
        tree.tree.startSnapshot(records::add);
        tree.tree.abandonSnapshot();
        int emitted = records.size();
        tree.create("/a");
        assertThat(records).hasSize(emitted);
        tree.tree.startSnapshot(records::add);
        assertThatThrownBy(() -> tree.tree.startSnapshot(records::add)).isInstanceOf(IllegalStateException.class);
    }

    static DataTree load(List<SnapshotRecord> records) {
        SnapshotLoader loader = new SnapshotLoader(event -> {}, FeatureLevels.SUPPORTED);
        records.forEach(loader::load);
        while (!loader.link(3)) {
            // Link in small slices, as the event loop does.
        }
        return loader.finish();
    }

    @Test
    void snapshotHeaderWithAnUnsupportedFeatureLevelIsRejected() {
        ConfigMember member = new ConfigMember(1, 1, true, "a:2888:3888;2181");
        int unsupported = FeatureLevels.SUPPORTED.highest() + 1;
        Membership membership = new Membership(new Configuration(7, unsupported, 1, List.of(member), null), 0, null);
        SnapshotRecord.Header header = new SnapshotRecord.Header(9, 1, 0, "test", new Bytes(new byte[32]), membership);
        assertThatThrownBy(() -> new SnapshotLoader(event -> {}, FeatureLevels.SUPPORTED).load(header))
                .isInstanceOf(IllegalStateException.class)
                .hasMessageContaining("level " + unsupported);
    }
}
